using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Rounds;
using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Cold;

namespace GossipCluster.Simulation.Tests;

internal sealed partial class Simulation
{
    private static readonly TimeSpan RequestsEndWithin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan WatcherPatience = TimeSpan.FromSeconds(60);

    private TimeSpan _faultyLoadsEnd;

    /// <summary>In virtual time. A broken sync ends only after its patience, which the fast schedule hardly shortens.</summary>
    private TimeSpan ConvergenceMax => TimeSpan.FromSeconds(Plan.Shard.Repair.SyncInterval < TimeSpan.FromSeconds(1) ? 15 : 30);

    /// <summary>Checks what must be true at the end of every run.</summary>
    public void End()
    {
        Quiesce();
        CheckEnd();
        if (Plan.RetryWindow is { } window) CheckSettled(window);
        if (Plan.Mutant == Mutant.None) CheckCompacted();
        ServeTokens();
        Converge();
        ServeReads();
        CheckAnswered();
        CheckWatcher();

        // An audit takes long, and does not depend on the data type.
        if (Plan.Mutant == Mutant.None && (_clients is null || Plan.Seed % 8 == 0)) CheckAudit();
        if (_clients is null && Rings[^1].Regions.Length > 1) CheckLocalRequests();
    }

    private void CheckLocalRequests()
    {
        // A region counts as full until the notices of its primaries have ended, at the fourth check (PrimaryRoom).
        if (Plan.FillsMemory) Advance(4 * Plan.Shard.Repair.SyncInterval);
        SimFeature.Current.CheckLocalRequests(this);
    }

    /// <summary>Ends all faults: all nodes are up, reachable, and see the newest ring. Continues until nothing is left to do.</summary>
    public void Quiesce()
    {
        Trace("quiesce");
        _calm = true;
        Net.IsFaulty = false;
        Net.HealAll();
        if (!IsScheduled)
        {
            IsScheduled = true;
            foreach (var node in _nodes) node.FollowSchedule();
        }

        foreach (var node in _nodes) node.Start();
        Advance(TimeSpan.FromMilliseconds(Plan.DelayMax));
        foreach (var node in _nodes) node.See(Rings.Count - 1);

        // A load that began during the faults can still hang or fail.
        if (_faultyLoadsEnd > Now) Advance(_faultyLoadsEnd - Now);
        Converge();
        AdvanceUntil(() => !_nodes.Any(node => node.HasRequests), RequestsEndWithin);
        Converge();
    }

    /// <summary>A load of rows will end after this time, and perhaps fail.</summary>
    public void NoteFaultyLoad(TimeSpan time) => _faultyLoadsEnd = Now + time > _faultyLoadsEnd ? Now + time : _faultyLoadsEnd;

    /// <summary>Waits until the shards' own schedules have made all copies equal. The run starts no sync itself.</summary>
    public void Converge()
    {
        var isQuiet = AdvanceUntil(IsQuiet, ConvergenceMax);
        Checks.That(Promise.Converges, isQuiet, $"no quiescence within {ConvergenceMax}:\n{Differences()}");
    }

    /// <summary>Every node syncs with every other node and offers its data. Only to prepare a run or a scenario.</summary>
    public void Round()
    {
        foreach (var node in _nodes)
        {
            for (var partition = 0; partition < Plan.Partitions; partition++)
            {
                foreach (var peer in _nodes.Where(peer => peer != node))
                {
                    node.Run(partition, protocol =>
                    {
                        protocol.Sync.Start(peer.Name);
                        protocol.Fallback.OfferTo(peer.Name);
                    });
                }
            }

            Advance(TimeSpan.FromMilliseconds(200));
        }
    }

    private bool IsQuiet()
    {
        if (_nodes.Any(node => node.SuspectsAny)) return false;
        for (var partition = 0; partition < Plan.Partitions; partition++)
        {
            DotSet? first = null;
            foreach (var node in _nodes)
            {
                var replica = node.Protocols[partition].Replica;
                if (replica.HasPending) return false;

                // The write of a document takes many slices, and goes on after its timeout.
                if (_clients is not null && node.Protocols[partition].Commit.IsPaused) return false;
                if (!node.Protocols[partition].IsPrimary)
                {
                    if (!replica.Clock.IsEmpty) return false;
                    continue;
                }

                first ??= replica.Clock;
                var isReady = node.Protocols[partition].Role is { HasSynced: true, IsUpToDate: true, IsRingConfirmed: true };
                if (!isReady || !first.Equals(replica.Clock)) return false;
            }
        }

        return true;
    }

    private string Differences() => string.Join('\n', _nodes.SelectMany(node => node.Protocols.Select((protocol, i) =>
        $"{node.Name}/{i} {protocol.Commit.Stamp}")));

    private void CheckEnd()
    {
        for (var partition = 0; partition < Plan.Partitions; partition++)
        {
            var primaries = _nodes.Where(node => node.Protocols[partition].IsPrimary).ToList();
            var places = Rings[^1].Members.CountBy(member => member.Region, StringComparer.Ordinal)
                .Sum(region => Math.Min(Plan.N, region.Value));
            Check.That(primaries.Count == places, "the ring has its primaries");
            foreach (var node in _nodes) Oracles[partition].CheckState(node.Protocols[partition].Replica, node.Name.Text);
            var replica = primaries[0].Protocols[partition].Replica;
            foreach (var other in primaries)
            {
                var peer = other.Protocols[partition].Replica;
                Check.That(peer.Log.Holes == 0, $"the log of {other.Name} has holes");
                Check.That(
                    peer.RootWithColdKeys() == replica.RootWithColdKeys(),
                    $"equal clocks, different audit roots: {primaries[0].Name} {other.Name}");

                // Nodes do not agree exactly when a key expires.
                foreach (var key in _keys.Where(key => !Expires(key))) Check.That(Render(peer.Read(key)) == Render(replica.Read(key)), $"equal clocks, different values of {key}");
            }

            CheckSurvival(partition, replica);
            new RemoveChecks(this, partition, replica).Run();
            foreach (var key in _keys.Where(key => PartitionOf(key) == partition)) CheckValue(key, replica);
        }
    }

    private void CheckSurvival(int partition, Replica replica)
    {
        foreach (var write in Oracles[partition].Writes.Where(write => write.IsAcknowledged))
        {
            if (Checks.Excuses(Promise.WritesSurvive, write.HadNoCopy && Lost.Outnumbers(write, write.Attempt!))) continue;
            var isThere = IsIn(write, replica, partition);
            Checks.That(Promise.WritesSurvive, isThere, $"the acknowledged write {write.Own} (op {write.Op!.Number}) is lost");
        }
    }

    private void CheckValue(Key key, Replica replica)
    {
        var type = TypeOf(key);
        if (type == DataType.Set) CheckSet(key, replica);
        else if (type is DataType.Counter or DataType.Map) new CounterChecks(this, key).Run(replica.Read(key), replica.Clock);
        else if (type == DataType.GSet) new ValueChecks(this, key, replica).CheckGrowOnlySet();
        else if (type == DataType.Hll) new ValueChecks(this, key, replica).CheckHyperLogLog();
    }

    /// <summary>Once nothing can be repeated any more, the notes about repeated writes go away, and no value changes.</summary>
    private void CheckSettled(TimeSpan window)
    {
        string Values() => string.Join('\n', _keys.Where(key => !Expires(key)).Select(key => $"{key} is {ValueOf(key)}"));
        var before = Values();

        // No need to simulate the time. Afterwards, the key that can expire has expired.
        _skipped = Plan.Expires ? 2 * LongLife : TimeSpan.Zero;
        SettleWhile(HasNotes, window);
        CheckEnd();
        Check.That(Values() == before, $"values changed when the ids of writes were forgotten:\n{before}\nthen\n{Values()}");
        foreach (var node in _nodes) Check.That(!HasNotes(node), $"{node.Name} keeps notes about settled writes");
    }

    /// <summary>Skips retry windows and lets all nodes clean up, as long as some node has work left.</summary>
    public void SettleWhile(Func<SimNode, bool> hasWork, TimeSpan window)
    {
        for (var round = 0; round < 10 && _nodes.Any(hasWork); round++)
        {
            _skipped += 2 * window;
            foreach (var node in _nodes)
            {
                node.Do(shard => shard.Parts.Reclaiming.DeleteExpired());
                for (var partition = 0; partition < Plan.Partitions; partition++)
                    node.Run(partition, protocol => protocol.Settling.StartRound());
            }

            Advance(TimeSpan.FromMilliseconds(100 * (round + 1)));
            Converge();
        }
    }

    /// <summary>True if a key has notes about writes, except for a register with several versions.</summary>
    private bool HasNotes(SimNode node) => node.Protocols.Any(protocol => protocol.Replica.Durable.Keys.Any(key => IsTimed(key.Key)
        || HasEnd(key.Value, protocol.Replica.Table)
        || (TypeOf(key.Key) is not (DataType.Register or DataType.Map) && HasNotes(key.Value))));

    /// <summary>True if a key has a record or a cover that ends.</summary>
    private static bool HasEnd(ItemTree tree, ReplicaTable table)
    {
        foreach (ref readonly var item in tree)
        {
            if (ItemPath.IsAboutExpiry(item.Path) && KeyNotes.Of(tree, table, now: 0)!.EndOf(item) != Lifespan.Never) return true;
        }

        return false;
    }

    private static bool HasNotes(ItemTree tree)
    {
        foreach (ref readonly var item in tree)
        {
            if (ResetNote.Is(item.Path, item.Payload) && HasShare(tree, item)) continue;
            if (ItemPath.IsAboutRemoves(item.Path) || ItemPath.IsNote(item.Path, item.Payload)) return true;
        }

        return false;
    }

    /// <summary>A note about a chain stays until the writer of the chain takes it into its share.</summary>
    private static bool HasShare(ItemTree tree, in ItemView note)
    {
        foreach (ref readonly var item in tree.At(ResetNote.SharesOf(note.Path)))
        {
            if (Share.Is(item.Payload) && Share.Of(item.Payload).Chain == ResetNote.ChainOf(note.Payload)?.Chain) return true;
        }

        return false;
    }

    /// <summary>
    /// Checks the elements of sets: one that is there was added by a write that no client removed, whichever of its copies the client had seen. One that was added after
    /// the last remove is there.
    /// </summary>
    private void CheckSet(Key key, Replica replica)
    {
        var (oracle, now) = (Oracles[PartitionOf(key)], Clock(Node(replica.Self.Node)).ToUnixTimeMilliseconds());
        var writes = oracle.WritesOf(key, replica.Clock).ToList();
        var elements = replica.Read(key) is DataValue.Elements set ? set.Texts.ToHashSet() : [];
        var lastRemove = Attempts.Values.Where(attempt => attempt.Op.Key == key && attempt.Op.Operation.Removes && attempt.IsStaged)
            .Select(attempt => attempt.Observed is null ? attempt.RanBy : attempt.StagedAt)
            .Append(Expires(key) ? _evictedAt : default).Max();
        foreach (var element in (string[])["p", "q", "r"])
        {
            var (path, isThere) = (PathOf(DataType.Set, element, IsTimed(key)), elements.Contains(element));
            var adds = writes.SelectMany(write => write.Items, (write, item) => (Write: write, Item: item))
                .Where(add => add.Item.Path.AsSpan().SequenceEqual(path)).ToList();
            var isUnremoved = adds.GroupBy(add => (object?)add.Write.Op?.Repeats ?? add.Write.Op ?? (object)add.Write)
                .Any(attempts => !attempts.Any(add => IsRemoved(add.Item)));
            var isUnexpired = adds.Exists(add => MayExist(key, add.Item, replica, now));
            Checks.That(Promise.SetElements, isUnremoved || !isThere, $"'{element}' of {key} was removed, but is still there");
            Checks.That(Promise.SetElements, isUnexpired || !isThere, $"'{element}' of {key} has expired, but is still there");
            foreach (var (write, item) in adds.Where(add => add.Write.IsAcknowledged && add.Write.Op!.SentAt > lastRemove))
            {
                // An add that has certainly expired must be missing, which is checked above.
                if (!MayExist(key, item, replica, now)) continue;
                if (Checks.Excuses(Promise.LastAddsStay, write.HadNoCopy || !IsAlive(item, adds))) continue;
                Checks.That(Promise.LastAddsStay, isThere, $"'{element}' of {key} was added after the last remove, but is missing");
            }
        }

        bool IsRemoved(Oracle.LiveItem item) =>
            oracle.KillersOf(item.Dot, replica.Clock).Any(killer => killer.Op is { Operation.Removes: true });

        // A repeated add takes effect once, so it expires with its first copy. A cover may name only the add that replaced an item.
        bool IsAlive(Oracle.LiveItem item, List<(Write Write, Oracle.LiveItem Item)> adds)
        {
            var copies = adds.Where(add => add.Item == item || add.Item.IsOfSameWrite(item));
            if (!copies.All(add => MustExist(key, add.Item, replica, now))) return false;
            return IsTimed(key) || adds.Where(add => oracle.KillersOf(item.Dot).Contains(add.Write)).All(add => IsAlive(add.Item, adds));
        }
    }

    /// <summary>
    /// The later checks need a cluster at rest. While a compaction spreads, a write can miss its quorum (see <c>IdCompaction</c>), and
    /// syncs would spread or hide the damage that the audit must find.
    /// </summary>
    private void CheckCompacted()
    {
        var protocols = _nodes.SelectMany(node => node.Protocols).ToList();
        var isCompacted =
            AdvanceUntil(() => protocols.TrueForAll(protocol => protocol.Replica.Compactions.RetiredIds.Count == 0), ConvergenceMax);
        Checks.That(Promise.IdsAreCompacted, isCompacted, $"retired ids remain:\n{Differences()}");
        Converge();

        // A transfer that is no longer needed can still be on its way. While it is written, a short queue drops copies.
        if (!protocols.Exists(protocol => _nodes.Any(node => protocol.Transfers.AcceptsFrom(node.Name)))) return;
        Advance(TimeSpan.FromMilliseconds(200));
        Converge();
    }

    /// <summary>Every context token that any reader received can still be used at any node. A key that expires would begin again.</summary>
    private void ServeTokens()
    {
        foreach (var (key, type, clock, _) in _tokens.Where(token => token.Type == DataType.Set && !Expires(token.Key)).ToList())
        {
            var partition = PartitionOf(key);
            var node = Pick(_nodes.Where(n => n.Protocols[partition].IsPrimary).ToList());
            var op = Write(node, key, type, Operation.RemoveFromSet("p"), clock);
            AdvanceUntil(() => op.Reply is not null, RequestsEndWithin);
            Check.That(op.Outcome is WriteOutcome.Written, $"no node can serve a token for {key}: {clock} ({op.Problem} {op.Outcome} at {node.Name})");
        }
    }

    /// <summary>Every node can read every key with a full quorum and returns the value of the primaries.</summary>
    private void ServeReads()
    {
        foreach (var key in _keys)
        {
            var partition = PartitionOf(key);
            var read = Read(Pick(_nodes), key, new ReadQuorum(Plan.N, Plan.N - Plan.W + 1, 0));
            AdvanceUntil(() => read.Reply is not null, RequestsEndWithin);
            var isWhole = read.Outcome is ReadOutcome.Found { Short: false } or ReadOutcome.NotFound { Short: false };
            Check.That(isWhole || read.Primaries.Length < Plan.N,
                $"there are no faults, but a read of {key} at {read.At.Name} ends with {read.Outcome}");
            if (Expires(key)) continue;
            var value = _nodes.First(node => node.Protocols[partition].IsPrimary).Protocols[partition].Replica.Read(key);
            Check.That(Render(read.Joined!.Value) == Render(value), $"{read.At.Name} reads {Render(read.Joined.Value)} of {key}, but the primaries have {Render(value)}");
        }
    }

    /// <summary>Checks that the watcher has received the last value of every key, whichever nodes it used.</summary>
    private void CheckWatcher()
    {
        if (Watcher is null) return;
        Watcher.Follow(_nodes[0]);
        foreach (var key in _keys.Where(key => TypeOf(key) == WatchedType))
        {
            // The watcher may have received a write whose every copy is lost.
            if (Checks.Excuses(Promise.WatcherIsCurrent, Lost.Of(key, PrimaryOf(key).Clock).Any())) continue;
            var isCurrent = AdvanceUntil(() => Watcher[key] == ValueOf(key), WatcherPatience);
            Checks.That(Promise.WatcherIsCurrent, isCurrent, $"{key} is {ValueOf(key)}, but the watcher received {Watcher[key]}");
        }
    }

    private string ValueOf(Key key) => Render(PrimaryOf(key).Read(key));

    public Replica PrimaryOf(Key key) =>
        _nodes.Select(node => node.Protocols[PartitionOf(key)]).First(protocol => protocol.IsPrimary).Replica;

    /// <summary>Checks that every request was answered, and that writes which were reported as refused were not applied.</summary>
    private void CheckAnswered()
    {
        AdvanceUntil(() => !_nodes.Any(node => node.HasRequests), RequestsEndWithin);
        foreach (var node in _nodes) Check.That(!node.HasRequests, $"{node.Name} has not answered all requests");
        foreach (var op in Attempts.Values.Select(attempt => attempt.Op).Distinct())
        {
            Check.That(!op.IsRefused || op.Write is null, $"op {op.Number} was reported as not applied ({op.Problem} {op.Outcome}), but it was: {op.Write?.Own}");
        }
    }

    public static string Render(DataValue? value) => value switch
    {
        null => "nothing",
        DataValue.Counter counter => counter.Sum.ToString(System.Globalization.CultureInfo.InvariantCulture),
        DataValue.Elements set => "{" + string.Join(' ', set.Texts) + "}",
        DataValue.Register register => string.Join('|', register.Versions.Select(v => System.Text.Encoding.UTF8.GetString(v.Value.Span))),
        DataValue.Scores scores => "{" + string.Join(' ', scores.Members.Select(member => $"{System.Text.Encoding.UTF8.GetString(member.Name.Span)}={member.Score}")) + "}",
        DataValue.Flag flag => flag.Enabled.ToString(),
        DataValue.Limit limit => $"{limit.Remaining}",
        DataValue.Hll hll => $"~{hll.Estimate}",
        DataValue.Map map => "(" + string.Join(' ', map.Fields.Select(f => $"{f.Key}={Render(f.Value)}")) + ")",
        _ => SimFeature.Current.Render(value),
    };
}
