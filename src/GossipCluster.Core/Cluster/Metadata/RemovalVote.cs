using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>A member's vote to remove a dead member: the value of an entry <c>removal-vote/name</c>.</summary>
/// <remarks>
/// A vote is <i>open</i> until the ring entry of the candidate changes: by its removal, or by its refutation. Binary form: version byte,
/// varint(length) name, varint epoch.
/// </remarks>
/// <param name="Candidate">The dead member.</param>
/// <param name="Epoch">The epoch of its ring entry.</param>
public sealed record RemovalVote(NodeName Candidate, long Epoch)
{
    private const byte Version = 1;

    /// <summary>The member for whose removal a voter has an open vote; null if it has none.</summary>
    public static NodeName? OpenOf(MetadataTable table, NodeName voter)
    {
        ArgumentNullException.ThrowIfNull(table);
        if (table.Find(MetadataName.Vote(voter)) is not { } entry || FromValue(entry.Value.Span) is not { } vote) return null;
        return table.Find(MetadataName.Ring(vote.Candidate))?.Epoch == vote.Epoch ? vote.Candidate : null;
    }

    /// <summary>Creates the entry with which a voter votes for the removal of a member.</summary>
    public static MetadataEntry Cast(MetadataTable table, NodeName voter, NodeName candidate)
    {
        ArgumentNullException.ThrowIfNull(table);
        var vote = new RemovalVote(candidate, table.Find(MetadataName.Ring(candidate))!.Epoch);
        return table.Next(MetadataName.Vote(voter), voter, vote.ToValue());
    }

    /// <summary>Creates the ring entry that removes a member for which a majority has voted.</summary>
    public static MetadataEntry Removal(MetadataTable table, NodeName author, NodeName candidate)
    {
        ArgumentNullException.ThrowIfNull(table);
        var removed = table.RingEntryOf(candidate)! with { Standing = RingStanding.Left, WasDead = true };
        return table.Next(MetadataName.Ring(candidate), author, removed.ToValue());
    }

    /// <summary>Creates the ring entry with which a member that is alive closes the votes against it.</summary>
    /// <remarks>It skips an epoch, so that it also replaces a removal that some node has written and could not send yet.</remarks>
    public static MetadataEntry Refutation(MetadataTable table, NodeName member)
    {
        ArgumentNullException.ThrowIfNull(table);
        var known = table.Find(MetadataName.Ring(member))!;
        return MetadataEntry.Of(known.Name, Math.Min(MetadataEntry.EpochMax, known.Epoch + 2), member, known.Value);
    }

    /// <summary>Reads the value of an entry; returns null if it is not a valid one.</summary>
    public static RemovalVote? FromValue(ReadOnlySpan<byte> value)
    {
        var reader = new WireReader(value);
        if (reader.ReadByte() != Version) reader.Fail("a vote of version 1");
        var vote = new RemovalVote(MetadataEntry.ReadNode(ref reader), MetadataEntry.ReadEpoch(ref reader));
        return reader.AtEnd ? vote : null;
    }

    /// <summary>Encodes the value of the entry.</summary>
    public byte[] ToValue()
    {
        var writer = new WireWriter();
        writer.WriteByte(Version);
        MetadataEntry.WriteText(writer, Candidate.Text);
        writer.WriteVarint((ulong)Epoch);
        return writer.ToArray();
    }
}
