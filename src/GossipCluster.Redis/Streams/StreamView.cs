using System.Collections.Immutable;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis.Streams;

/// <summary>Reads the entries of a stream by rank or id, as they were when this was created.</summary>
internal readonly struct StreamView(KeyView view, ImmutableSortedSet<ScoredMember> members)
{
    /// <summary>The work of finding an id, for a <see cref="Slicer"/>.</summary>
    public const int SearchBytes = 16 * Slicer.LookupBytes;

    /// <summary>The positions of the entries in their list.</summary>
    public ImmutableSortedSet<ScoredMember> Members => members;

    public int Length => members.Count;

    public static async Sliced<StreamView> Of(KeyDraft key)
    {
        var members = await key.Members(DataType.List);
        return new StreamView(key.View, members);
    }

    public static StreamId LastIdOf(KeyView key) => key.LastStreamId is { } text ? StreamId.Parse(text.Span) : default;

    /// <summary>True if the stream has no entry after an id. It needs no index, so polls of many idle streams build none.</summary>
    public static bool EndsBy(KeyView stream, StreamId id)
    {
        var list = KeyView.PathOf(DataType.List);
        var last = stream.Tree.PathBefore([.. list, ItemPath.Element + 1]);
        if (!last.StartsWith([.. list, ItemPath.Element])) return true;

        var items = stream.Tree.At(last);
        return items.MoveNext() && StreamEntry.IdOf(ListBuilder.ValueOf(items.Current).Span).Number <= id.Number;
    }

    /// <summary>The fields of a stream that have content, apart from its list.</summary>
    public static IEnumerable<FieldName> UsedFields(KeyView stream)
    {
        yield return KeyView.StreamField;
        if (stream.HasContent(StreamRemovals.Path)) yield return StreamRemovals.Field;
        if (stream.HasContent(GroupTable.Path)) yield return GroupTable.Field;
    }

    public StreamCounts ReadCounts() => new(Length, Length > 0 ? IdAt(0) : default, LastIdOf(view), StreamRemovals.Of(view));

    public StreamId IdAt(int rank) => StreamEntry.IdOf(ElementOf(members[rank]).Span);

    public StreamEntry EntryAt(int rank) => EntryOf(members[rank]);

    public RedisReply ReplyOf(ScoredMember member) => EntryOf(member).ToReply();

    /// <summary>The rank of an entry; null if it is missing.</summary>
    public int? Find(StreamId id) => RankOf(id.Number) is var rank && rank < Length && IdAt(rank) == id ? rank : null;

    /// <summary>The number of entries whose ids are less.</summary>
    public int RankOf(UInt128 id)
    {
        var low = 0;
        for (var high = Length; low < high;)
        {
            var middle = (low + high) / 2;
            if (IdAt(middle).Number < id) low = middle + 1;
            else high = middle;
        }

        return low;
    }

    /// <summary>The number of entries up to an id. A right guess saves the search.</summary>
    public int RankAfter(UInt128 id, long? guess = null)
    {
        if (guess > 0 && guess <= Length && IdAt((int)guess - 1).Number == id) return (int)guess;
        return id == UInt128.MaxValue ? Length : RankOf(id + 1);
    }

    private StreamEntry EntryOf(ScoredMember member) => StreamEntry.TryRead(ElementOf(member))
        ?? throw new RedisCommandException("ERR The stream has an element that is not a stream entry. Was it changed over HTTP?");

    private ReadOnlyMemory<byte> ElementOf(ScoredMember member) =>
        ((DataValue.Elements)view.ReadMember(DataType.List, member.Name)!).Items[0];
}
