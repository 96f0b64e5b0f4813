using GossipCluster.Client;

namespace GossipCluster.Offline.Tests.Laws;

/// <content>The queries.</content>
internal sealed partial class History<T, TOlder>
{
    private async Task QueryAsync()
    {
        var (trait, conditionFor) = Pick(_class.Conditions);
        var number = NextNumber();
        var condition = conditionFor(number);
        var holds = condition.Compile(preferInterpretation: true);
        var onDevice = _type == Stage.Atomic && _random.Next(2) == 0;
        Note($"A query of {trait} {(onDevice ? "on a device" : "in the cluster")} with v = {number}");
        var options = new QueryOptions { Index = number % 2 == 0 ? IndexQuery.KeyIndex : null };
        var query = onDevice ? (await SyncedDeviceAsync()).Query<T>() : _documents.Query<T>(_bucket).With(options);

        IReadOnlyList<Found<T>> found = [];
        if (await RefusalOfAsync(async () => found = await query.Where(condition).ToListAsync(Cancel)) is { } refusal)
        {
            _stage.Refusals.Add(refusal.Message);
            return;
        }

        var readsAsStored = _blueprint.Traits.Single(one => one.Name == trait) is { Converts: false, IsComputed: false };
        foreach (var key in Keys)
        {
            var isFound = found.Any(one => one.Key == key);
            var meets = holds(await ReadAsync(key));
            var isKnown = _sources[key] == Source.Own || (_sources[key] == Source.Older && readsAsStored);
            if (isFound && !meets) throw new BrokenLawException($"A query of {trait} returns {key}, which does not meet its condition.");
            if (!isFound && meets && isKnown) throw new BrokenLawException($"A query of {trait} misses {key}.");
        }
    }
}
