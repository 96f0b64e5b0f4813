using System.Text;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Indexes;
using GossipCluster.Json;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Devices;

/// <summary>A member that a device cannot turn into an array. With two owners, a document would match the selections of both.</summary>
/// <param name="Part">The position of the part of <see cref="DeviceAccess.Writes"/> whose documents have the member.</param>
/// <param name="Path">Its JSON pointer.</param>
public sealed record ScalarMember(int Part, string Path)
{
    /// <summary>The most such members of an access.</summary>
    public const int CountMax = 1024;

    internal static readonly Form<ScalarMember> Form = Forms.Fields(
        Forms.Number(0, Selection.PartsMax - 1, "a part"), Forms.Text(IndexList.NameBytesMax),
        (part, path) => new ScalarMember(part, path), one => (one.Part, one.Path));

    /// <summary>False if the path is no pointer, or too long.</summary>
    public bool IsValid => JsonPointer.IsValid(Path) && Encoding.UTF8.GetByteCount(Path) <= IndexList.NameBytesMax;

    /// <summary>True if the member has changed, and is now an array or inside one. An array that a server has stored can stay.</summary>
    internal bool GetsArray(ReadOnlyMemory<byte> before, ReadOnlyMemory<byte> after)
    {
        var member = new IndexedMember(Path);
        var texts = member.TextsIn(after);
        if (!member.IsInArray(after) && !texts.Exists(text => JsonText.IsArray(text.Span))) return false;

        var earlier = member.TextsIn(before);
        return texts.Count != earlier.Count || texts.Zip(earlier).Any(pair => !pair.First.Span.SequenceEqual(pair.Second.Span));
    }
}
