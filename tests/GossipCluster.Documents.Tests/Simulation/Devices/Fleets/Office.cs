using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Documents.Devices;
using static GossipCluster.Simulation.Tests.Devices.Fleets.FleetPromises;

namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>The web application: it grants selections, passes requests on, and writes documents itself.</summary>
internal sealed class Office
{
    private static readonly ChangeRefusal Forbidden = new("forbidden", "The application refuses this change.");
    private static readonly string[] Owners = ["a", "b", "c", "ab"];

    private readonly IFleetStore _store;
    private readonly Random _random;
    private readonly Dictionary<string, Grant> _grants = [];
    private readonly HashSet<(string User, ulong Sum)> _toldSums = [];
    private int _lastLabel = 100;

    public Office(IFleetStore store, Random random, FleetPlan plan)
    {
        _store = store;
        _random = random;
        Plan = plan;
        Ledger = new Ledger(World);
        Cluster = new ClusterLine(store, random, plan, Ledger);
    }

    public Simulation World => _store.World;

    public FleetPlan Plan { get; }

    public Ledger Ledger { get; }

    public ClusterLine Cluster { get; }

    public int NextLabel() => ++_lastLabel;

    public string AnyOwners() => _random.Pick(Owners);

    public string AnyJob() => $"job-{_random.Next(3)}";

    public string AnyTotals() => $"{Grant.TotalsPrefix}-{_random.Next(2)}";

    public Grant GrantOf(string user) => _grants[user];

    public void ChangeGrant(string user)
    {
        var reads = _random.Pick(user, user, "ab");
        _grants[user] = new Grant(reads, _random.Pick(reads, "abc"), MayHandOver: _random.OneIn(2));
        World.Trace($"{user} is granted {_grants[user]}");
    }

    public void Forget(Till till)
    {
        World.Trace($"{till} is forgotten");
        _store.Send(Cluster.Bucket, new ForgetDevice(new DeviceName(till.User, till.Name)));
    }

    public void Write()
    {
        var label = NextLabel();
        var key = _random.OneIn(3) ? AnyTotals() : AnyJob();
        var deed = _random.Next(6) switch
        {
            0 => new Deed(Verb.Delete, key, label, Given: null),
            1 when Cluster.Lost?.JobOf(key) is { } rescued => new Deed(Verb.Create, key, label, rescued with { Born = label }),
            1 or 2 => new Deed(Verb.Create, AnyJob(), label, new Job(label, [], AnyOwners())),
            _ => new Deed(Verb.Add, AnyJob(), label, Given: null) { NewOwners = AnyOwners() },
        };
        var sale = new Sale(deed);
        World.Trace($"the office sends {sale} {deed.Given?.Text}");
        _store.Send(Cluster.Bucket, new AtomicBatch(DataType.Document, Ledger.Noted(sale, grant: null, [deed.ToStep()])));
    }

    /// <summary>The answer is null for an error. It comes with the number of its cluster.</summary>
    public void Sync(TillRequest sent, Action<DeviceReply?, int> answered)
    {
        var cluster = Cluster.Number;
        if (Cluster.IsRestoring && Plan.Mutant != FleetMutant.ServedDuringRestore)
        {
            answered(null, cluster);
            return;
        }

        var grant = GrantOf(sent.User);
        var access = Plan.Mutant == FleetMutant.SelectionIgnored ? DeviceAccess.Whole : grant.Access;
        var sync = Translation.ToCore(sent.Request, sent.User, change => Admit(change, sent, grant));
        _store.Send(Cluster.Bucket, sync with { Access = access, History = Cluster.History }, (_, result) =>
        {
            if (result is DeviceReply reply) CheckReply(reply, sent, grant);
            answered(cluster == Cluster.Number ? result as DeviceReply : null, cluster);
        });
    }

    private DeviceChange Admit(Offline.Protocol.SentChange change, TillRequest sent, Grant grant)
    {
        var refusal = Plan.HasConflicts && _random.OneIn(12) ? Forbidden : null;
        if (change.Refusal is { } own) refusal = new ChangeRefusal(own.Error, own.Message);
        if (refusal is not null && Plan.Mutant == FleetMutant.IdOfContent) change = change with { Id = ~change.Id };

        var steps = refusal is null ? Ledger.Noted(sent.Sales[(change.Run, change.Number)], grant, change.Steps) : [];
        return Translation.ToCore(change, steps, refusal);
    }

    /// <summary>Sums come from an index, which is compared with a scan of its selection.</summary>
    private void CheckReply(DeviceReply reply, TillRequest sent, Grant grant)
    {
        foreach (var answer in reply.Ranges)
        {
            var full = answer.Documents.Select(document => (Key: document.Name, Text: Encoding.UTF8.GetString(document.Json.Span)));
            var kept = answer.Kept.Select(position => sent.Request.Have[position]).Select(had => (had.Key, Text: had.Json!));
            foreach (var (key, text) in full.Concat(kept))
                World.Require(NothingForeign, grant.Reads(key, Job.Parse(text)!), $"{sent.User} gets {key} {text} with {grant}");

            // A device that catches up asks for the changes since a state of its own selection, whose sum it was told.
            if (answer is { Range.Digits: 0, Sums: { } sums }) _toldSums.Add((sent.User, sums.Aggregate((sum, part) => sum + part)));
            var catchesUp = sent.Request.Ranges is [{ Prefix: "" } root] && _toldSums.Contains((sent.User, root.Sum));
            World.Require(NothingForeign, catchesUp || answer.Gone.All(sent.Tags.Contains), $"{sent.User} gets a tag that it did not have");
        }
    }
}
