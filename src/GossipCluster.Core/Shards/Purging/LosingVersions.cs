using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Purging;

/// <summary>Lets the first primary supersede the versions of registers that have lost against a concurrent write.</summary>
internal sealed class LosingVersions(ShardContext shard, HostedReplica hosted, SlicedWork work)
{
    // Bounds the work of one call.
    private const int StagedMax = 2_000;

    private readonly List<Register> _registers = [];
    private DotSet _clock = DotSet.Empty;
    private long _lastMadeAt;

    private Replica Replica => hosted.Replica;

    private bool CanStage => hosted.Protocol is { Ids.HasIdentity: true, Commit.MustDefer: false } && shard.DiskTakesWrites;

    /// <summary>Goes on until the present ones are gone. Without its version, a write that can still be repeated would win again.</summary>
    public IEnumerable<PurgeWait> UntilErased()
    {
        if (hosted.Protocol.Role.Primaries[0] != shard.Self) yield break;

        _clock = Replica.Clock;
        var position = 0UL;
        work.AddWalk(FindAll, endsAt: TimeSpan.MaxValue);
        while (position < KeyTable.WalkEnd) yield return PurgeWait.Work;

        while (Replica.Settled.UpTo < _lastMadeAt)
        {
            hosted.Protocol.Settling.Hasten();
            yield return PurgeWait.RetryWindow;
        }

        foreach (var some in _registers.Chunk(StagedMax))
        {
            while (some.Any(register => LosersOf(register, Replica.Durable.TreeOf(register.Key)).Items.Count > 0))
            {
                if (CanStage) Stage(some);
                yield return PurgeWait.Work;
            }
        }

        async Sliced FindAll(Slicer slicer)
        {
            while (position < KeyTable.WalkEnd)
            {
                var keys = Replica.Durable.Keys.Walk(position, out _, out var next).ToArray();
                foreach (var entry in keys.Where(MayHaveRegisters)) await Find(entry.Key, await Replica.LoadAtLast(entry, slicer), slicer);
                position = next;
            }
        }
    }

    private static bool MayHaveRegisters(KeyEntry entry) =>
        !entry.IsCold || (!entry.Key.IsAtomic && entry.Type is DataType.Register or DataType.Map);

    private static bool IsVersion(ReadOnlySpan<byte> path) =>
        path[ItemPath.LastNodeOf(path, out var type)] == ItemPath.Value && type == DataType.Register;

    private static bool HasRival(in ItemView version, ItemTree tree)
    {
        var versions = tree.At(version.Path);
        return versions.MoveNext() && versions.MoveNext();
    }

    /// <summary>The writes of an atomic bucket are never concurrent.</summary>
    private async Sliced Find(Key key, ItemTree tree, Slicer slicer)
    {
        if (key.IsAtomic) return;

        foreach (var slice in tree.Slices(slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                if (!IsVersion(item.Path) || !HasRival(item, tree)) continue;

                var id = WriteId.Of(item.Path, item.Payload);
                if (!id.IsEmpty) _lastMadeAt = Math.Max(_lastMadeAt, WriteId.MadeAtOf(id));

                var isKnown = _registers is [.., var last] && last.Key == key && item.Path.SequenceEqual(last.Path);
                if (!isKnown) _registers.Add(new Register(key, item.Path.ToArray()));
            }

            await slicer.Visit(Slicer.LookupBytes + slice.ByteCount);
        }
    }

    /// <summary>The winners are found again, because a client may have removed one meanwhile.</summary>
    private void Stage(Register[] registers)
    {
        var losers = Array.ConvertAll(registers, register => LosersOf(register, Replica.Pending.TreeOf(register.Key)));
        var all = Enumerable.Range(0, losers.Sum(named => named.Items.Count)).ToHashSet();
        var commit = hosted.Protocol.Commit;
        commit.Finish(Replica.Removed.Stage(losers, all, commit.StartSlices()));
    }

    private NamedItems LosersOf(Register register, ItemTree tree)
    {
        var notes = KeyNotes.Of(tree, Replica.Table, Replica.Now());
        var value = new RegisterBuilder();
        List<Dot> versions = [];
        var place = register.Path.AsSpan(..^1);
        foreach (ref readonly var item in tree.From(register.Path))
        {
            if (!item.Path.StartsWith(place) || !ItemPath.IsOfValue(item.Path)) break;
            if (notes?.Has(item) == true) continue;

            value.Take(item.Path[place.Length..], item, Replica.Table, notes);
            if (item.Path[place.Length] == ItemPath.Value) versions.Add(new Dot(Replica.Table[item.Slot], item.Counter));
        }

        if (value.HasValue) versions.Remove(((DataValue.Register)value.ToValue()).Versions[0].Dot);

        var earlier = Replica.Resolve(_clock);
        var losers = versions.Where(dot => earlier.Contains(dot.Replica, dot.Counter));
        return new NamedItems(register.Key, [.. losers.Select(dot => ((ReadOnlyMemory<byte>)register.Path, dot))]);
    }

    /// <summary>A register with several versions, and their path.</summary>
    private sealed record Register(Key Key, byte[] Path);
}
