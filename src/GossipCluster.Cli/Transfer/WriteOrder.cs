namespace GossipCluster.Cli.Transfer;

/// <summary>Orders the documents that take unique values from each other, so that no write makes a duplicate.</summary>
internal static class WriteOrder
{
    /// <summary>Groups of keys. Each group must be written at once, and after the groups before it.</summary>
    /// <param name="holders">For each key, the keys that must give up its values. Keys without holders are written already.</param>
    public static IEnumerable<List<Guid>> Of(ILookup<Guid, Guid> holders)
    {
        var waits = holders.SelectMany(key => key.Where(holders.Contains), (key, holder) => (Key: key.Key, Holder: holder)).ToList();
        var takers = waits.ToLookup(wait => wait.Holder, wait => wait.Key);
        var open = holders.ToDictionary(one => one.Key, one => one.Count(holders.Contains));
        var ready = new Queue<Guid>(open.Where(one => one.Value == 0).Select(one => one.Key));
        while (ready.TryDequeue(out var key))
        {
            open.Remove(key);
            yield return [key];
            foreach (var taker in takers[key])
            {
                open[taker]--;
                if (open[taker] == 0) ready.Enqueue(taker);
            }
        }

        // The rest waits in cycles, such as two documents that swap their values.
        foreach (var start in open.Keys.ToList().Where(open.Remove))
        {
            List<Guid> group = [start];
            for (var i = 0; i < group.Count; i++) group.AddRange(holders[group[i]].Concat(takers[group[i]]).Where(open.Remove));
            yield return group;
        }
    }
}
