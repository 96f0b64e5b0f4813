using System.Diagnostics;
using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>Decides whether a change that an operator or client asks for is allowed, and which entry makes it.</summary>
/// <remarks>
/// A change of a bucket type takes one step: the node stores the entry, sends it to all members, and answers when the reachable ones use
/// it. Riak's separate activation is unnecessary, because a forwarded write contains all that a replica needs. If two nodes create one type
/// at once, the definition from the node with the greater name wins. A type can be retired but not deleted, because a delete would have to
/// reach nodes that are unreachable.
/// </remarks>
internal static class ChangeDecision
{
    /// <summary>The entry that makes the change, or why it is refused. Neither if nothing would change.</summary>
    /// <param name="table">The table with all changes before this one.</param>
    /// <param name="command">The change.</param>
    /// <param name="self">This node, which is the author.</param>
    public static (MetadataEntry? Entry, MetadataError? Error) Decide(MetadataTable table, MetadataProtocol.ICommand command, NodeName self)
    {
        if (table.Find(MetadataName.Cluster) is null) return (null, new MetadataError.NoRing());

        MetadataEntry? entry;
        MetadataError? error;
        switch (command)
        {
            case MetadataProtocol.SetWeight set:
                table.TrySetWeight(set.Node, set.Weight, self, out entry, out error);
                return (entry, error);
            case MetadataProtocol.RemoveMember remove:
                table.TryRemove(remove.Node, self, out entry, out error);
                return (entry, error);
            case MetadataProtocol.ReturnMember back:
                table.TryReturn(back.Node, self, out entry, out error);
                return (entry, error);
            case MetadataProtocol.MoveHome move:
                return Replace(table, move.EntryName, Encoding.UTF8.GetBytes(move.Region), self);
            case MetadataProtocol.PutType put:
                return DecideType(table, put, self);
            case MetadataProtocol.PutBucket put:
                error = Schema.Of(table).Refuse(put.Type, put.Properties);
                if (error is not null) return (null, error);
                if (put.Properties is null && table.Find(put.EntryName) is null) return (null, null);
                return Replace(table, put.EntryName, SchemaValue.Of(put.Properties), self);
            case MetadataProtocol.PutToken put:
                error = RefuseToken(table, put);
                return error is null ? Replace(table, put.EntryName, put.Token.ToValue(), self) : (null, error);
            case MetadataProtocol.PutSetting put:
                return Replace(table, put.EntryName, Encoding.UTF8.GetBytes(put.Value), self);
            case MetadataProtocol.NoteLoad load:
                return (EntryOf(load, table, self), null);
            case MetadataProtocol.NoteBackup note:
                var backup = LastBackup.After(table, note.Now, note.OverdueHours);
                return Replace(table, note.EntryName, backup.ToValue(), self);
            case MetadataProtocol.ExpectBackups expect:
                var (name, value) = ExpectedBackup.Announce(table, expect.Now, expect.OverdueHours);
                return Replace(table, name, value, self);
            case MetadataProtocol.BeginRestore begin:
                var begun = ClusterHistory.In(table).Begin(begin.Backup, begin.Family, begin.Era, begin.Now);
                return Replace(table, begin.EntryName, begun.ToValue(), self);
            case MetadataProtocol.EndRestore end:
                var history = ClusterHistory.In(table);
                return history.IsRestoring ? Replace(table, end.EntryName, history.End(end.IsComplete).ToValue(), self) : (null, null);
            default:
                throw new UnreachableException($"No decision for command {command.GetType().Name}.");
        }
    }

    /// <summary>The entries to store before that of an allowed change.</summary>
    public static List<MetadataEntry> EntriesBefore(MetadataTable table, MetadataProtocol.ICommand command, NodeName self)
    {
        if (command is not MetadataProtocol.PutType { Change: var change }) return [];
        var schema = Schema.Of(table);
        var type = change.ApplyTo(schema.Types.GetValueOrDefault(change.Type.Name));
        return [.. schema.EntriesFor(type, change.ConfirmedIndex).Select(index => table.Next(index.Name, self, index.ToValue()))];
    }

    private static (MetadataEntry? Entry, MetadataError? Error) DecideType(MetadataTable table, MetadataProtocol.PutType put, NodeName self)
    {
        var schema = Schema.Of(table);
        var type = put.Change.ApplyTo(schema.Types.GetValueOrDefault(put.Change.Type.Name));
        if (schema.Refuse(type) is { } refusal) return (null, refusal);

        var indexes = schema.EntriesFor(type, put.Change.ConfirmedIndex).ToList();
        var newNames = indexes.Count(index => table.Find(index.Name) is null);
        if (newNames > 0 && table.Count + newNames >= MetadataTable.EntriesMax) return (null, new MetadataError.TooManyEntries());

        // The caller waits for the entry of the type. So a change of indexes needs a new one, even if its value stays the same.
        var value = SchemaValue.Of(type);
        var decision = Replace(table, put.EntryName, value, self);
        return decision is (null, null) && indexes.Count > 0 ? (table.Next(put.EntryName, self, value), null) : decision;
    }

    private static MetadataEntry EntryOf(MetadataProtocol.NoteLoad load, MetadataTable table, NodeName author)
    {
        var own = table.Lineage.Own!.Value;
        return Lineage.EntryOf(table, own with { LoadedAt = Math.Max(own.LoadedAt, load.Now.ToUnixTimeMilliseconds()) }, author);
    }

    /// <summary>The entry of a revoked or expired token can be used again, because entries are never deleted. That of another one cannot.</summary>
    private static MetadataError.Token? RefuseToken(MetadataTable table, MetadataProtocol.PutToken put)
    {
        if (table.Find(put.EntryName) is not { } entry)
            return table.Under(MetadataName.TokenPrefix).Count() < AccessToken.CountMax ? null : new MetadataError.Token($"There are already {AccessToken.CountMax} tokens that are valid, which is the maximum.");
        return AccessToken.FromValue(entry.Value.Span) is { IsRevoked: false } known && known.Expires > put.Token.Created && !known.SecretHash.Span.SequenceEqual(put.Token.SecretHash.Span)
            ? new MetadataError.Token($"Another token got the id '{put.Id}' at the same moment. Try again.")
            : null;
    }

    private static (MetadataEntry? Entry, MetadataError? Error) Replace(MetadataTable table, string name, byte[] value, NodeName author)
    {
        var known = table.Find(name);
        if (known is null && table.Count >= MetadataTable.EntriesMax) return (null, new MetadataError.TooManyEntries());
        if (known?.Epoch == MetadataEntry.EpochMax) return (null, new MetadataError.NoEpochLeft(name));
        return known is not null && known.Value.Span.SequenceEqual(value) ? (null, null) : (table.Next(name, author, value), null);
    }
}
