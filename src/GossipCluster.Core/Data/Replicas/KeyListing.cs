using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Finds the names of the keys that exist.</summary>
internal static class KeyListing
{
    /// <summary>Reports each key with a prefix that exists throughout the walk, perhaps twice.</summary>
    /// <remarks>Calls <paramref name="goesOn"/> before each table of keys, and stops if it returns false.</remarks>
    /// <returns>False if the disk has not delivered a row. The list is then incomplete.</returns>
    public static async Sliced<bool> FindKeys(this Replica replica, byte[] prefix, Action<Key> found, Func<bool> goesOn, Slicer slicer)
    {
        var durable = replica.Durable;
        List<Key> mayHaveExpired = [];
        for (var position = 0UL; position < KeyTable.WalkEnd && goesOn();)
        {
            var keys = durable.Keys.Walk(position, out _, out position);
            var now = replica.Now();
            foreach (var entry in keys.Where(entry => entry.Key.Flat.StartsWith(prefix) && !entry.Key.IsHidden))
            {
                var home = Aliases.NameOf(entry.Key, entry.InMemory) == entry.Key ? entry : durable.EntryOf(durable.HomeOf(entry.Key));
                if (home.Stub?.FirstEnd <= now) mayHaveExpired.Add(entry.Key);
                else if (home.Stub?.HasValue ?? ValueReader.Exists(home.Value, durable.Table, now)) found(entry.Key);
            }

            await slicer.Visit(keys.Count * Slicer.LookupBytes);
            foreach (var name in mayHaveExpired)
            {
                if (await durable.Load(durable.HomeOf(name), slicer) is not { } items) return false;
                if (ValueReader.Exists(items, durable.Table, now)) found(name);
            }

            mayHaveExpired.Clear();
        }

        return true;
    }
}
