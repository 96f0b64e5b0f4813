using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>The messages that two nodes exchange about metadata. A closed set.</summary>
/// <remarks>
/// <code>
///   Digest ------------->            equal digests: no answer, unless the sender wants one
///          &lt;------------- Versions   all versions of the answering node, by ranges of names, so that missing entries show
///   Entries, Ask ------->            entries that are newer here; a request for entries that are newer there
///          &lt;------------- Entries
///   Entries ------------>            a metadata update, sent without a request
///          &lt;------------- Has        when the entries are on disk; Entries instead if the receiver has newer ones
/// </code>
/// Any message may be lost or arrive twice, and any may arrive without a request. A change is sent at once as <see cref="Entries"/>.
/// </remarks>
public abstract record MetadataMessage
{
    private MetadataMessage()
    {
    }

    /// <summary>The digest of the sender's table.</summary>
    /// <param name="Table">See <see cref="MetadataTable.Digest"/>.</param>
    /// <param name="WantsAnswer">The receiver answers even if the digests are equal, so that the sender knows that it is there.</param>
    public sealed record Digest(ulong Table, bool WantsAnswer) : MetadataMessage;

    /// <summary>All versions that the sender has of names after <paramref name="After"/>, up to and including <paramref name="UpTo"/>.</summary>
    /// <param name="After">Empty for the first range.</param>
    /// <param name="UpTo">Empty for the last range, which has no upper end.</param>
    /// <param name="Known">The versions, sorted by name.</param>
    public sealed record Versions(string After, string UpTo, ImmutableArray<EntryVersion> Known) : MetadataMessage;

    /// <summary>Requests the entries with these names.</summary>
    public sealed record Request(ImmutableArray<string> Names) : MetadataMessage;

    /// <summary>Entries, requested or not.</summary>
    public sealed record Entries(ImmutableArray<MetadataEntry> Known) : MetadataMessage;

    /// <summary>Confirms that these entries are on the sender's disk. The author of a change counts the confirmations to report how many nodes have it.</summary>
    public sealed record Has(ImmutableArray<EntryVersion> Known) : MetadataMessage;

    /// <summary>Tells the receiver that it does not belong to this cluster.</summary>
    /// <param name="Sentence">The reason, for the operator.</param>
    public sealed record Refused(string Sentence) : MetadataMessage;

    /// <summary>Tells the receiver that the sender reaches another process under the receiver's name.</summary>
    /// <param name="Holder">The address of that process.</param>
    public sealed record NameInUse(string Holder) : MetadataMessage;
}

/// <summary>A message together with what every message reports about its sender.</summary>
/// <param name="From">The sender.</param>
/// <param name="Cluster">The cluster that the sender belongs to, or wants to join.</param>
/// <param name="KnowsCluster">True if the sender has joined or formed the cluster.</param>
/// <param name="ClusterSide">The side of the sender in Akka.Cluster.</param>
/// <param name="Message">The message.</param>
public sealed record MetadataEnvelope(NodeName From, ClusterIdentity Cluster, bool KnowsCluster, ClusterSide ClusterSide, MetadataMessage Message)
{
    /// <summary>The size at which a message is ended, in bytes. The last entry may go beyond it. Far below the frame limits of the links and of Akka.Remote.</summary>
    public const int BytesMax = 128 * 1024;

    // The first byte of a message with an origin, which follows. Then comes the message of version 1.
    private const byte WithOrigin = 2;

    private static readonly Form<string> Name = new(MetadataEntry.ReadName, MetadataEntry.WriteText);
    private static readonly Form<long> Epoch = new(MetadataEntry.ReadEpoch, (writer, epoch) => writer.WriteVarint((ulong)epoch));

    private static readonly Form<ImmutableArray<EntryVersion>> Versions = ArrayOf(Fields(
        Name, Epoch, NodeName.Form, Fixed64,
        (name, epoch, author, hash) => new EntryVersion(name, epoch, author, hash), version => (version.Name, version.Epoch, version.Author, version.Hash)));

    private static readonly Form<MetadataEnvelope> Form = Versioned("a metadata message", 1, Fields(
        NodeName.Form,
        new Form<ClusterIdentity>(ClusterIdentity.Read, (writer, cluster) => cluster.Write(writer)),
        Flag,
        new Form<ClusterSide>(ClusterSide.Read, (writer, side) => side.Write(writer)),
        Union<MetadataMessage>(
            "a metadata message",
            (1, Fields(Fixed64, Flag, (table, wantsAnswer) => new MetadataMessage.Digest(table, wantsAnswer), m => (m.Table, m.WantsAnswer))),
            (2, Fields(
                Text(MetadataEntry.NameBytesMax), Text(MetadataEntry.NameBytesMax), Versions,
                (after, upTo, known) => new MetadataMessage.Versions(after, upTo, known), m => (m.After, m.UpTo, m.Known))),
            (3, ArrayOf(Name).As(names => new MetadataMessage.Request(names), m => m.Names)),
            (4, ArrayOf(new Form<MetadataEntry>((ref reader) => MetadataEntry.Read(ref reader)!, (writer, entry) => entry.Write(writer)))
                .As(known => new MetadataMessage.Entries(known), m => m.Known)),
            (5, Text(2_048).As(sentence => new MetadataMessage.Refused(sentence), m => m.Sentence)),
            (6, Versions.As(known => new MetadataMessage.Has(known), m => m.Known)),
            (7, Text(2_048).As(holder => new MetadataMessage.NameInUse(holder), m => m.Holder))),
        (from, cluster, knowsCluster, side, message) => new MetadataEnvelope(from, cluster, knowsCluster, side, message),
        envelope => (envelope.From, envelope.Cluster, envelope.KnowsCluster, envelope.ClusterSide, envelope.Message)));

    private static readonly Form<MetadataEnvelope> FormWithOrigin = Versioned("a metadata message", WithOrigin, Fields(
        ClusterOrigin.Form, Form, (origin, envelope) => envelope with { Origin = origin }, envelope => (envelope.Origin!.Value, envelope)));

    /// <summary>The origin of the sender's cluster. Nodes before 0.4 cannot read a message that has one.</summary>
    public ClusterOrigin? Origin { get; init; }

    /// <summary>Encodes the message.</summary>
    public byte[] ToBytes()
    {
        var writer = new WireWriter();
        (Origin is null ? Form : FormWithOrigin).Write(writer, this);
        return writer.ToArray();
    }

    /// <summary>Reads a message from bytes that may be hostile; on failure returns false and the position of the error.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out MetadataEnvelope? envelope, out WireError error) =>
        (bytes is [WithOrigin, ..] ? FormWithOrigin : Form).TryRead(bytes, out envelope, out error);
}
