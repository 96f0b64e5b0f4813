using System.Text.Json.Nodes;
using GossipCluster.Core.Wire;
using GossipCluster.Json.Devices;

namespace GossipCluster.Documents.Devices;

/// <summary>The versions of a document for which a change is meant.</summary>
/// <param name="Name">The document.</param>
/// <param name="Member">The name of its version.</param>
/// <param name="From">The least version; null if there is none.</param>
/// <param name="Below">The least version that is too new; null if there is none.</param>
public sealed record ExpectedVersion(string Name, string Member, long? From, long? Below)
{
    private static readonly Form<long?> Bound = Forms.OptionalValue(Forms.Fixed64.As(bits => (long)bits, number => (ulong)number));
    private static readonly Form<string> Text = Forms.Text(2 * DeviceLimits.UploadBytesMax);

    internal static Form<ExpectedVersion> Form { get; } = Forms.Fields(
        Text, Text, Bound, Bound,
        (name, member, from, below) => new ExpectedVersion(name, member, from, below), one => (one.Name, one.Member, one.From, one.Below));

    internal bool Admits(JsonObject? document) => new VersionRange(Name, Member, From, Below).Admits(document);
}
