using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Simulation.Tests;

internal sealed partial class Simulation
{
    private const int RoundsMax = 25;
    private const int WatcherSecondsMax = 60;

    /// <summary>Checks what must be true at the end of every run.</summary>
    public void End()
    {
        Quiesce();
        CheckEnd();
        if (Plan.RetryWindow is { } window) CheckSettled(window);
        ServeTokens();
        ServeReads();
        CheckAnswered();
        CheckWatcher();
        if (Plan.Mutant == Mutant.None) CheckAudit();
    }

    /// <summary>Ends all faults: all nodes are up, reachable, and see the newest ring. Continues until nothing is left to do.</summary>
    public void Quiesce()
    {
        Trace("quiesce");
        _calm = true;
        Net.IsFaulty = false;
        Net.HealAll();
        foreach (var node in _nodes) node.Start();
        Advance(TimeSpan.FromSeconds(4));
        foreach (var node in _nodes) node.See(Rings.Count - 1);
        RoundUntilQuiet();
    }

    private void RoundUntilQuiet()
    {
        for (var round = 0; round < RoundsMax && !IsQuiet(); round++) Round();
        Check.That(IsQuiet(), $"no quiescence after {RoundsMax} rounds: {Differences()}");
    }

    /// <summary>Every node syncs with every other node and offers its data.</summary>
    public void Round()
    {
        foreach (var node in _nodes)
        {
            for (var partition = 0; partition < Plan.Partitions; partition++)
            {
                foreach (var peer in _nodes.Where(peer => peer != node))
                {
                    node.Run(partition, (protocol, effects) =>
                    {
                        protocol.Sync.Start(peer.Name, effects);
                        protocol.Fallback.OfferTo(peer.Name, effects);
                    });
                }
            }

            Advance(TimeSpan.FromMilliseconds(200));
        }
    }

    private bool IsQuiet()
    {
        for (var partition = 0; partition < Plan.Partitions; partition++)
        {
            DotSet? first = null;
            foreach (var node in _nodes)
            {
                var replica = node.Protocols[partition].Replica;
                if (replica.HasPending) return false;
                if (!node.Protocols[partition].IsPrimary)
                {
                    if (!replica.Clock.IsEmpty) return false;
                    continue;
                }

                first ??= replica.Clock;
                if (!first.Equals(replica.Clock) || !node.Protocols[partition].Role.HasSynced) return false;
            }
        }

        return true;
    }

    private string Differences() => string.Join('\n', _nodes.SelectMany(node => node.Protocols.Select((protocol, i) =>
        $"{node.Name}/{i} {(protocol.IsPrimary ? "primary" : "fallback")} synced {protocol.Role.HasSynced} {protocol.Replica.Clock}")));

    private void CheckEnd()
    {
        for (var partition = 0; partition < Plan.Partitions; partition++)
        {
            var primaries = _nodes.Where(node => node.Protocols[partition].IsPrimary).ToList();
            Check.That(primaries.Count == Math.Min(Plan.N, Rings[^1].Members.Length), "the ring has its primaries");
            foreach (var node in _nodes) Oracles[partition].CheckState(node.Protocols[partition].Replica, node.Name.Text);
            var replica = primaries[0].Protocols[partition].Replica;
            foreach (var other in primaries)
            {
                var peer = other.Protocols[partition].Replica;
                Check.That(peer.LogHoles == 0, $"the log of {other.Name} has holes");
                Check.That(peer.HashTree.Root == replica.HashTree.Root, $"equal clocks, different audit roots: {primaries[0].Name} {other.Name}");

                // Nodes do not agree exactly when a key expires.
                foreach (var key in _keys.Where(key => !Expires(key))) Check.That(Render(peer.Read(key)) == Render(replica.Read(key)), $"equal clocks, different values of {key}");
            }

            foreach (var write in Oracles[partition].Writes)
            {
                if (write.IsAcknowledged && !write.IsExcused) Check.That(IsIn(write, replica, partition), $"the acknowledged write {write.Own} (op {write.Op?.Number}) is lost");
            }

            CheckPromises(partition, replica);
            CheckCounters(partition, replica);
            CheckSets(partition, replica);
        }
    }

    /// <summary>Once nothing can be repeated any more, the notes about repeated writes go away, and no value changes.</summary>
    private void CheckSettled(TimeSpan window)
    {
        string Values() => string.Join('\n', _keys.Where(key => !Expires(key)).Select(key => $"{key} is {ValueOf(key)}"));
        var before = Values();

        // No need to simulate the time. Afterwards, the key that can expire has expired.
        _skipped = (2 * window) + (Plan.Expires ? 2 * LongLife : TimeSpan.Zero);
        for (var round = 0; round < 10 && _nodes.Any(HasNotes); round++)
        {
            foreach (var node in _nodes)
            {
                for (var partition = 0; partition < Plan.Partitions; partition++) node.Run(partition, (protocol, effects) =>
                {
                    protocol.Replica.FindExpired(10);
                    protocol.Settling.StartRound(effects);
                });
            }

            Advance(TimeSpan.FromMilliseconds(2 * Plan.DelayMax));
            Round();
        }

        RoundUntilQuiet();
        CheckEnd();
        Check.That(Values() == before, $"values changed when the ids of writes were forgotten:\n{before}\nthen\n{Values()}");
        foreach (var node in _nodes) Check.That(!HasNotes(node), $"{node.Name} keeps notes about settled writes");
    }

    /// <summary>True if a key has notes about writes, except for a register with several versions.</summary>
    private bool HasNotes(SimNode node) => node.Protocols.SelectMany(protocol => protocol.Replica.Trees).Any(key => Expires(key.Key) || (TypeOf(key.Key) is not (DataType.Register or DataType.Map) && HasNotes(key.Value)));

    private static bool HasNotes(ItemTree tree)
    {
        foreach (ref readonly var item in tree)
        {
            if (ItemPath.IsAboutRemoves(item.Path) || ItemPath.IsNote(item.Path, item.Payload)) return true;
        }

        return false;
    }

    /// <summary>Checks removes: if a remove was applied, everything that the client had seen of the element is gone.</summary>
    private void CheckPromises(int partition, Core.Data.Replicas.Replica replica)
    {
        var live = Oracles[partition].StateAt(replica.Clock);
        foreach (var write in Oracles[partition].Writes)
        {
            if (write.Attempt is not { Op.RemovedPath: { } path, Observed: { } observed } || !IsIn(write, replica, partition) || !(write.IsAcknowledged || DiskLosses == 0)) continue;

            // If all nodes that acknowledged the remove have lost disks, an earlier remove may be lost. This one then answers only for the items that it found.
            var hasLostPast = write.IsAcknowledged && write.Attempt.Copies.All(name => Node(name).EverLostDisk)
                && Oracles[partition].WritesOf(write.Attempt.Op.Key, write.Attempt.Before).Any(past => past.IsExcused && !IsIn(past, replica, partition));
            var found = hasLostPast ? Oracles[partition].StateAt(write.Attempt.Before) : live;
            CheckRemoved(write.Attempt.Op, path, observed, hasLostPast ? live.Where(item => item.Value.IsNote || found.ContainsKey(item.Key)).ToDictionary() : live);
        }

        foreach (var attempt in _nothingToDo)
        {
            if (attempt is not { Op.RemovedPath: { } path, Observed: { } observed } || attempt.Op.Partition != partition) continue;
            if (Oracles[partition].WritesOf(attempt.Op.Key, attempt.Found).All(past => !past.IsExcused)) CheckRemoved(attempt.Op, path, observed, live);
        }
    }

    private void CheckRemoved(ClientOp op, byte[] path, DotSet observed, Dictionary<Dot, Oracle.LiveItem> live)
    {
        var seen = Oracles[op.Partition].PresentInContext(observed);
        var left = live.Values.FirstOrDefault(item => item.Key == op.Key && item.Path.AsSpan().StartsWith(path) && seen.Contains(Oracles[op.Partition].Present(item.Dot)) && !item.IsNote && !IsHidden(item));
        Check.That(left is null, $"{left?.Dot} of {op.Key} was observed and removed by op {op.Number}, but still exists");

        // If a note hides an item, it also hides what the same write did on other nodes.
        bool IsHidden(Oracle.LiveItem item) => live.Values.Any(note => live.Values.Any(same =>
            (same == item || same.IsOfSameWrite(item)) && note.Removes(same, Oracles[op.Partition]) && note.Removes(item with { Dot = same.Dot }, Oracles[op.Partition])));
    }

    private void CheckCounters(int partition, Core.Data.Replicas.Replica replica)
    {
        foreach (var (key, type) in _keys.Zip(Types))
        {
            if (type != DataType.Counter || PartitionOf(key) != partition || DiskLosses > 0) continue;
            var writes = Oracles[partition].Writes.Where(write => write.Key == key && IsIn(write, replica, partition)).ToList();
            if (writes.Exists(write => write.Op?.Operation is Operation.Delete || write.Op is null)) continue;
            Int128 sum = writes.DistinctBy(write => write.Op!.Repeats ?? write.Op).Sum(write => ((Operation.Increment)write.Op!.Operation).By);
            var value = replica.Read(key) is DataValue.Counter counter ? counter.Sum : 0;
            Check.That(value == sum, $"{key} is {value}, but the sum of the increments is {sum}");
        }
    }

    /// <summary>
    /// Checks the elements of sets: one that is there was added by a write that no client removed, whichever of its copies the client had seen. One that was added after
    /// the last remove is there.
    /// </summary>
    private void CheckSets(int partition, Core.Data.Replicas.Replica replica)
    {
        if (DiskLosses > 0) return;
        var now = Clock(Node(replica.Self.Node)).ToUnixTimeMilliseconds();
        foreach (var key in _keys.Where((key, i) => Types[i] == DataType.Set && PartitionOf(key) == partition))
        {
            var writes = Oracles[partition].WritesOf(key).Where(write => IsIn(write, replica, partition)).ToList();
            var elements = replica.Read(key) is DataValue.Elements set ? set.Texts.ToHashSet() : [];
            foreach (var element in (string[])["p", "q", "r"])
            {
                var path = PathOf(DataType.Set, element, Expires(key));
                var adds = writes.SelectMany(write => write.Items.Where(item => item.Path.AsSpan().SequenceEqual(path)).Select(item => (Write: write, Item: item)))
                    .GroupBy(add => (object?)add.Write.Op?.Repeats ?? add.Write.Op ?? (object)add.Write).ToList();
                var isThere = adds.Exists(attempts => !attempts.Any(add => Oracles[partition].KillersOf(add.Item.Dot, replica.Clock).Any(killer => killer.Op is { Operation.Removes: true })));
                Check.That(isThere || !elements.Contains(element), $"'{element}' of {key} was removed, but is still there");
                Check.That(adds.Exists(attempts => attempts.Any(add => MayExist(key, add.Item, now))) || !elements.Contains(element), $"'{element}' of {key} has expired, but is still there");
                var lastRemove = Attempts.Values.Where(attempt => attempt.Op.Key == key && attempt.Op.Operation.Removes && attempt.IsStaged).Select(attempt => attempt.StagedAt).DefaultIfEmpty().Max();
                var isAddedAfter = adds.Exists(attempts => attempts.Any(add => add.Write.IsAcknowledged && !add.Write.IsExcused && add.Write.Op!.SentAt > lastRemove && MustExist(key, add.Item, replica, now)));
                Check.That(!isAddedAfter || elements.Contains(element), $"'{element}' of {key} was added after the last remove, but is not there");
            }
        }
    }

    /// <summary>Every context token that any reader received can still be used at any node. A key that expires would begin again.</summary>
    private void ServeTokens()
    {
        foreach (var (key, type, clock) in _tokens.Where(token => token.Type == DataType.Set && !Expires(token.Key)).ToList())
        {
            var partition = PartitionOf(key);
            var node = Pick(_nodes.Where(n => n.Protocols[partition].IsPrimary).ToList());
            var op = Write(node, key, type, Operation.RemoveFromSet("p"), clock);
            Advance(TimeSpan.FromSeconds(3));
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
            Advance(TimeSpan.FromMilliseconds(500));
            var isWhole = read.Outcome is ReadOutcome.Found { Short: false } or ReadOutcome.NotFound { Short: false };
            Check.That(isWhole || Rings[^1].Members.Length < Plan.N, $"there are no faults, but a read of {key} at {read.At.Name} ends with {read.Outcome}");
            if (Expires(key)) continue;
            var value = _nodes.First(node => node.Protocols[partition].IsPrimary).Protocols[partition].Replica.Read(key);
            Check.That(Render(read.Joined!.Value) == Render(value), $"{read.At.Name} reads {Render(read.Joined.Value)} of {key}, but the primaries have {Render(value)}");
        }
    }

    /// <summary>Checks that the watcher has received the last value of every key, whichever nodes it used.</summary>
    private void CheckWatcher()
    {
        // The only copy of a value that the watcher received may have been on a lost disk.
        if (Watcher is null || DiskLosses > 0) return;
        Watcher.Follow(_nodes[0]);
        Key? Stale() => _keys.Where((_, i) => Types[i] == DataType.Set).Cast<Key?>().FirstOrDefault(key => Watcher[key!.Value] != ValueOf(key.Value));
        for (var wait = 0; wait < WatcherSecondsMax && Stale() is not null; wait++) Advance(TimeSpan.FromSeconds(1));
        Check.That(Stale() is null, $"{Stale()} is {ValueOf(Stale() ?? default)}, but the watcher received {Watcher[Stale() ?? default]}");
    }

    private string ValueOf(Key key) => Render(_nodes.First(node => node.Protocols[PartitionOf(key)].IsPrimary).Protocols[PartitionOf(key)].Replica.Read(key));

    /// <summary>Checks that reachable primaries have everything that a node reports as handed off before it stops.</summary>
    public void CheckDrained(SimNode stopping, IReadOnlyList<DotSet> clocks, IReadOnlySet<NodeName> suspected)
    {
        for (var partition = 0; partition < clocks.Count; partition++)
        {
            foreach (var primary in stopping.Ring.PreferenceList(partition).Primaries(Plan.N))
            {
                if (primary == stopping.Name || suspected.Contains(primary) || Node(primary).EverLostDisk) continue;

                // It sees a newer ring, in which it is no primary, and has handed its data to those that are.
                if (Node(primary).IsAlive && !Node(primary).Protocols[partition].IsPrimary) continue;

                // Each node may know compactions of ids that the other one does not.
                var (here, there) = (stopping.ReplicaOf(partition), Node(primary).ReplicaOf(partition));
                DotSet Resolve(DotSet clock) => there.Resolve(here.Resolve(clock));
                Check.That(Resolve(there.Clock).Dominates(Resolve(clocks[partition])), $"{stopping.Name} has handed off its data and stops, but {primary} lacks some of it");
            }
        }
    }

    /// <summary>Checks that every request was answered, and that writes which were reported as refused were not applied.</summary>
    private void CheckAnswered()
    {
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
        _ => throw new System.Diagnostics.UnreachableException(),
    };
}
