using System.Collections.Immutable;
using System.Diagnostics;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>Synchronizes the metadata tables of two nodes: computes the answers to a message and the entries that it brings.</summary>
public static class MetadataExchange
{
    /// <summary>The result of a received message.</summary>
    /// <param name="Answers">The messages to send to the sender.</param>
    /// <param name="Learned">The entries that replace entries known here. Add them to the table only when they are on disk.</param>
    public readonly record struct Outcome(ImmutableArray<MetadataMessage> Answers, ImmutableArray<MetadataEntry> Learned);

    /// <summary>Handles a message on a node that has <paramref name="table"/>.</summary>
    public static Outcome Receive(MetadataTable table, MetadataMessage message)
    {
        ArgumentNullException.ThrowIfNull(table);
        return message switch
        {
            MetadataMessage.Digest digest when digest.Table != table.Digest => new Outcome([.. VersionsOf(table)], []),
            MetadataMessage.Digest { WantsAnswer: true } => new Outcome([new MetadataMessage.Digest(table.Digest, WantsAnswer: false)], []),
            MetadataMessage.Digest => new Outcome([], []),
            MetadataMessage.Versions versions => new Outcome([.. Compare(table, versions)], []),
            MetadataMessage.Request request => new Outcome([.. EntriesIn(request.Names.Select(table.Find).OfType<MetadataEntry>())], []),
            MetadataMessage.Entries entries => new Outcome([.. AnswerTo(table, entries)], [.. entries.Known.Where(entry => !ReferenceEquals(table.Merge(entry), table))]),
            MetadataMessage.Has or MetadataMessage.Refused or MetadataMessage.NameInUse => new Outcome([], []),
            _ => throw new UnreachableException($"No answer to message {message.GetType().Name}."),
        };
    }

    /// <summary>Splits entries into messages of about <see cref="MetadataEnvelope.BytesMax"/> bytes.</summary>
    public static IEnumerable<MetadataMessage.Entries> EntriesIn(IEnumerable<MetadataEntry> entries) =>
        InChunks(entries, entry => entry.WrittenLength).Select(chunk => new MetadataMessage.Entries(chunk));

    /// <summary>Splits all versions of a table into messages of about <see cref="MetadataEnvelope.BytesMax"/> bytes. Their ranges of names have no gaps.</summary>
    public static IEnumerable<MetadataMessage.Versions> VersionsOf(MetadataTable table)
    {
        ArgumentNullException.ThrowIfNull(table);
        var chunks = InChunks(table.Entries.Select(entry => entry.Version), version => (3 * version.Name.Length) + 96).ToList();
        if (chunks.Count == 0) yield return new MetadataMessage.Versions(string.Empty, string.Empty, []);
        for (var index = 0; index < chunks.Count; index++)
        {
            var after = index == 0 ? string.Empty : chunks[index - 1][^1].Name;
            var upTo = index == chunks.Count - 1 ? string.Empty : chunks[index][^1].Name;
            yield return new MetadataMessage.Versions(after, upTo, chunks[index]);
        }
    }

    /// <summary>Confirms the entries that are here already, and sends those that are newer here. New entries are confirmed later, when they are on disk.</summary>
    private static IEnumerable<MetadataMessage> AnswerTo(MetadataTable table, MetadataMessage.Entries theirs)
    {
        var same = theirs.Known.Where(entry => entry.Equals(table.Find(entry.Name))).Select(entry => entry.Version).ToImmutableArray();
        var newer = theirs.Known.Select(entry => table.Find(entry.Name) is { } own && own.Beats(entry) ? own : null).OfType<MetadataEntry>();
        return same.IsEmpty ? EntriesIn(newer) : EntriesIn(newer).Prepend<MetadataMessage>(new MetadataMessage.Has(same));
    }

    private static IEnumerable<MetadataMessage> Compare(MetadataTable table, MetadataMessage.Versions theirs)
    {
        var known = new Dictionary<string, EntryVersion>(StringComparer.Ordinal);
        foreach (var version in theirs.Known) known[version.Name] = version;

        var newerHere = table.Entries.Where(entry =>
            IsIn(theirs, entry.Name)
            && (!known.TryGetValue(entry.Name, out var version) || (version.Hash != entry.Hash && entry.Version.Against(version) >= 0)));
        var newerThere = theirs.Known.Where(version =>
            table.Find(version.Name) is not { } entry || (version.Hash != entry.Hash && version.Against(entry.Version) >= 0));

        return EntriesIn(newerHere)
            .Concat<MetadataMessage>(InChunks(newerThere.Select(version => version.Name), name => (3 * name.Length) + 4).Select(names => new MetadataMessage.Request(names)));
    }

    private static bool IsIn(MetadataMessage.Versions range, string name) =>
        string.CompareOrdinal(name, range.After) > 0 && (range.UpTo.Length == 0 || string.CompareOrdinal(name, range.UpTo) <= 0);

    private static IEnumerable<ImmutableArray<T>> InChunks<T>(IEnumerable<T> all, Func<T, int> bytesOf)
    {
        var chunk = ImmutableArray.CreateBuilder<T>();
        var bytes = 0;
        foreach (var one in all)
        {
            if (chunk.Count > 0 && bytes + bytesOf(one) > MetadataEnvelope.BytesMax)
            {
                yield return chunk.ToImmutable();
                chunk.Clear();
                bytes = 0;
            }

            chunk.Add(one);
            bytes += bytesOf(one);
        }

        if (chunk.Count > 0) yield return chunk.ToImmutable();
    }
}
