using GossipCluster.Core.Data.Transactions;
using GossipCluster.Offline.Protocol;
using static GossipCluster.Simulation.Tests.Devices.Fleets.FleetPromises;

namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>Shows which changes count in a cluster, and in which order, without reading a mark or a reply.</summary>
/// <remarks>Each attempt gets one more step on its way, which appends its number to a document. Backups have that document too.</remarks>
internal sealed class Ledger(Simulation world)
{
    public const string Key = "ledger";

    private readonly List<(Sale Sale, Grant? Grant)> _attempts = [];

    /// <summary>The office has no <paramref name="grant"/>.</summary>
    public BatchStep[] Noted(Sale sale, Grant? grant, IEnumerable<Step> steps)
    {
        var entry = new Deed(Verb.AddOrCreate, Key, _attempts.Count, Given: null);
        _attempts.Add((sale, grant));
        return [.. steps.Append(entry.ToStep()).Select(Translation.ToCore)];
    }

    /// <summary>Runs the noted changes on the model, and compares the result. Returns the sales that count.</summary>
    public HashSet<Sale> Check(BucketImage image)
    {
        HashSet<Sale> counted = [];
        Dictionary<string, Job?> model = [];
        foreach (var (sale, grant) in (image.JobOf(Key)?.Log ?? []).Select(number => _attempts[number]))
        {
            world.Require(CountsOnce, counted.Add(sale), $"{sale} counts twice");
            foreach (var deed in sale.Deeds)
            {
                var before = model.GetValueOrDefault(deed.Key);
                model[deed.Key] = deed.ApplyTo(before);
                world.Reach(Reassigned, deed.NewOwners is not null);
                if (grant is not null) CheckUpload(sale, deed, grant, before);
            }
        }

        foreach (var key in model.Keys.Union(image.Documents.Keys).Where(key => key != Key))
        {
            var expected = model.GetValueOrDefault(key)?.Text;
            world.Require(FollowsLedger, image.TextOf(key) == expected, $"{key} is {image.TextOf(key)} instead of {expected}");
        }

        return counted;
    }

    private void CheckUpload(Sale sale, Deed deed, Grant grant, Job? before)
    {
        world.Require(WritesInside, grant.Allows(deed.Key, before, deed.ApplyTo(before)), $"{sale} has run on {before?.Text} with {grant}");
        if (before is null || deed.Given is null || sale.IsForAnyDocument) return;

        // Totals that another till has started again are as good as the lost ones. Those that were rescued by hand are not.
        var isMeant = deed.Verb == Verb.AddOrCreate ? !before.Log.Contains(deed.Label) : before.Born == deed.Given.Born;
        world.Require(SameDocument, isMeant, $"{sale} was made for {deed.Given.Text}, but has run on {before.Text}");
    }
}
