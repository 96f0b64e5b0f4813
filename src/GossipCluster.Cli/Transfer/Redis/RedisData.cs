using GossipCluster.Redis.Streams;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>The value of a Redis key, or a part of a collection.</summary>
internal abstract record RedisData
{
    // The limits of a node: see docs/develop/moving-from-redis.md.
    public const int ValueBytesMax = 4 << 20;
    private const int MemberBytesMax = 64 << 10;

    // One command. Both are far below the limits of a node, so that other keys do not wait long.
    public const int PartBytesMax = 1 << 20;
    public const int PartItemsMax = 2000;

    private RedisData()
    {
    }

    /// <summary>The number of fields, elements or members; 1 for other values.</summary>
    public abstract int Count { get; }

    public abstract long ByteCount { get; }

    /// <summary>Null, or why the cluster cannot hold one of the items.</summary>
    public abstract string? Problem { get; }

    /// <summary>Divides the value, so that each part fits into one command.</summary>
    public virtual IEnumerable<RedisData> Split() => [this];

    public static string? TooLarge(string what, long bytes, long max) =>
        bytes <= max ? null : $"{what} has {bytes:N0} bytes; at most {max:N0} are allowed.";

    private static string? TooLarge(string what, IEnumerable<byte[]> items, int max) =>
        TooLarge(what, items.Max(item => (long?)item.Length) ?? 0, max);

    private static IEnumerable<List<T>> PartsOf<T>(IEnumerable<T> items, Func<T, int> sizeOf)
    {
        var (part, bytes) = (new List<T>(), 0L);
        foreach (var item in items)
        {
            if (part.Count == PartItemsMax || (part.Count > 0 && bytes + sizeOf(item) > PartBytesMax))
            {
                yield return part;
                (part, bytes) = ([], 0);
            }

            part.Add(item);
            bytes += sizeOf(item);
        }

        if (part.Count > 0) yield return part;
    }

    /// <summary>A string. Increments are added to it if it is a number.</summary>
    public sealed record Text(byte[] Bytes) : RedisData
    {
        public override int Count => 1;

        public override long ByteCount => Bytes.Length;

        public override string? Problem => TooLarge("The value", Bytes.Length, ValueBytesMax);
    }

    public sealed record Hash(IReadOnlyList<(byte[] Name, byte[] Value)> Fields) : RedisData
    {
        public override int Count => Fields.Count;

        public override long ByteCount => Fields.Sum(pair => (long)pair.Name.Length + pair.Value.Length);

        public override string? Problem =>
            Fields.Select(pair => RedisName.ProblemOf("The name of a field", pair.Name)).FirstOrDefault(problem => problem is not null)
            ?? TooLarge("The value of a field", Fields.Select(pair => pair.Value), ValueBytesMax);

        public override IEnumerable<RedisData> Split() =>
            PartsOf(Fields, pair => pair.Name.Length + pair.Value.Length).Select(part => new Hash(part));
    }

    public sealed record List(IReadOnlyList<byte[]> Elements) : RedisData
    {
        public override int Count => Elements.Count;

        public override long ByteCount => Elements.Sum(element => (long)element.Length);

        public override string? Problem => TooLarge("An element", Elements, ValueBytesMax);

        public override IEnumerable<RedisData> Split() => PartsOf(Elements, element => element.Length).Select(part => new List(part));
    }

    public sealed record Set(IReadOnlyList<byte[]> Members) : RedisData
    {
        public override int Count => Members.Count;

        public override long ByteCount => Members.Sum(member => (long)member.Length);

        public override string? Problem => TooLarge("A member", Members, MemberBytesMax);

        public override IEnumerable<RedisData> Split() => PartsOf(Members, member => member.Length).Select(part => new Set(part));
    }

    /// <summary>A sorted set. Scores may be infinite.</summary>
    public sealed record SortedSet(IReadOnlyList<(byte[] Name, double Score)> Members) : RedisData
    {
        public override int Count => Members.Count;

        public override long ByteCount => Members.Sum(member => (long)member.Name.Length + sizeof(double));

        public override string? Problem => Members.Any(member => double.IsNaN(member.Score))
            ? "A score is not a number."
            : TooLarge("A member", Members.Select(member => member.Name), MemberBytesMax);

        public override IEnumerable<RedisData> Split() =>
            PartsOf(Members, member => member.Name.Length).Select(part => new SortedSet(part));
    }

    /// <summary>A stream. Each part has its last id, and it exists even without entries.</summary>
    public sealed record Entries(StreamId LastId, IReadOnlyList<StreamEntry> Items) : RedisData
    {
        public StreamRemovals Removals { get; init; }

        /// <summary>A part has none: they become <see cref="GroupRows"/>.</summary>
        public IReadOnlyList<ConsumerGroup> Groups { get; init; } = [];

        public override int Count => Items.Count;

        public override long ByteCount => Items.Sum(entry => (long)SizeOf(entry)) + Rows.Sum(row => (long)row.Length);

        public override string? Problem =>
            Items.Any(entry => entry.Words.Count == 0 || entry.Words.Count % 2 != 0) ? "An entry needs fields, each with a value."
            : !AreIdsInOrder ? "The ids of a stream must increase from 0-1 up to its last id."
            : TooLarge("An entry", Items.Select(entry => entry.ToBytes()), ValueBytesMax) ?? StreamGroups.ProblemOf(Groups);

        private IEnumerable<byte[]> Rows => Groups.SelectMany(group => group.ToRows());

        private bool AreIdsInOrder => Items is [] || (Items[0].Id != default && Items[^1].Id.Number <= LastId.Number
            && Items.Zip(Items.Skip(1)).All(pair => pair.First.Id.Number < pair.Second.Id.Number));

        public override IEnumerable<RedisData> Split() =>
            PartsOf(Items, SizeOf).DefaultIfEmpty([]).Select(part => this with { Items = part, Groups = [] })
                .Concat<RedisData>(PartsOf(Rows, row => row.Length).Select(part => new GroupRows(part)));

        private static int SizeOf(StreamEntry entry) => entry.Words.Sum(word => word.Length);
    }

    /// <summary>A part of the consumer groups of a stream, in their stored form.</summary>
    public sealed record GroupRows(IReadOnlyList<byte[]> Rows) : RedisData
    {
        public override int Count => Rows.Count;

        public override long ByteCount => Rows.Sum(row => (long)row.Length);

        public override string? Problem => null;
    }

    /// <param name="Registers">In the form of the cluster, as in backups.</param>
    /// <param name="HashFunction">With which the elements were counted: <see cref="OwnHash"/>, <c>redis</c> or <c>garnet</c>.</param>
    public sealed record HyperLogLog(byte[] Registers, string HashFunction) : RedisData
    {
        public const string OwnHash = "gossip";
        public const string RedisHash = "redis";
        public const string GarnetHash = "garnet";

        public override int Count => 1;

        public override long ByteCount => Registers.Length;

        public override string? Problem => HashFunction is OwnHash or RedisHash or GarnetHash
            ? null
            : $"The hash function must be {OwnHash}, {RedisHash} or {GarnetHash}.";
    }
}
