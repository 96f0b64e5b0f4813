using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Devices;

namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>An action of the operator that devices must be told of.</summary>
/// <param name="LosesMark">False for a restore into the living cluster.</param>
/// <param name="Device">Null if it concerns all devices.</param>
/// <param name="Start">When it was sent.</param>
internal sealed record Intervention(bool LosesMark, string? Device, TimeSpan Start)
{
    /// <summary>When it was acknowledged. Until then, it may or may not have taken effect.</summary>
    public TimeSpan? End { get; set; }
}

/// <summary>Ordinary clients of the bucket, and its operator.</summary>
internal sealed class Headquarters(SimEndpoint endpoint)
{
    private readonly Simulation _world = endpoint.World;
    private readonly BucketHistory _history = endpoint.History;
    private readonly List<Intervention> _interventions = [];
    private bool _hasOffered;

    public SimEndpoint Endpoint => endpoint;

    public IEnumerable<Intervention> InterventionsOn(string device) => _interventions.Where(each => (each.Device ?? device) == device);

    public WriteCommand BatchOf(params Intent[] intents)
    {
        var steps = _history.Traced(new ModelChange(intents), intents.Select(Translation.ToCore));
        return endpoint.CommandOf(new AtomicBatch(DataType.Document, steps));
    }

    /// <summary>A put or delete of one key, which takes another way through the proposer than a batch.</summary>
    public WriteCommand SingleWriteOf(Verb verb, string name)
    {
        var intent = new Intent(verb, name, endpoint.NextLabel());
        _history.Allow(intent);
        return endpoint.CommandOf(Translation.ToCore(intent).Operation.Inner!, _history.Bucket.AtomicSibling(Encoding.UTF8.GetBytes(name)));
    }

    public void OfferForOneDay()
    {
        if (_hasOffered) return;

        _hasOffered = true;
        var day = TimeSpan.FromDays(1);
        endpoint.Send(SingleWriteOf(Verb.Overwrite, BucketHistory.Offer) with { TimeToLive = new TimeToLive(day, day) });
    }

    public void PassWeeks()
    {
        _world.Trace("three weeks pass");
        _history.Allow(new Intent(Verb.Delete, BucketHistory.Offer, Label: 0));
        _history.Week += 3;
        _world.SkipTime(TimeSpan.FromDays(21));
    }

    public void AllowLostMarks() => _interventions.Add(new Intervention(LosesMark: true, Device: null, _world.Now));

    public void Forget(string device) => Intervene(new ForgetDevice(new DeviceName("user", device)), device);

    /// <summary>Writes the documents of an earlier moment into the living cluster, as <c>gossip restore</c> does.</summary>
    public void Restore(int moment, IEnumerable<string> keys)
    {
        var backup = BackupOf(moment, keys, Verb.Overwrite);
        if (backup.Length > 0) NoteRestore(then: () => endpoint.Send(BatchOf(backup), _ => NoteRestore(then: null)));
    }

    /// <summary>The cluster is destroyed, and a new one gets a backup. Backups have no marks.</summary>
    public void ReplaceCluster(int moment, IEnumerable<string> keys)
    {
        _world.Trace($"a new cluster gets the backup of moment {moment}");
        _history.BeginEmpty();
        _interventions.Add(new Intervention(LosesMark: true, Device: null, _world.Now) { End = _world.Now });
        var backup = BackupOf(moment, keys, Verb.Create);
        if (backup.Length > 0) endpoint.Send(BatchOf(backup));
    }

    private Intent[] BackupOf(int moment, IEnumerable<string> keys, Verb verb) =>
    [
        .. from key in keys
           let document = _history.At(moment, key)
           where document is not null
           select new Intent(verb, key, Label: 0) { Document = document },
    ];

    private void NoteRestore(Action? then) => Intervene(new NoteRestore(), device: null, then);

    private void Intervene(Operation operation, string? device, Action? then = null)
    {
        _world.Trace($"the operator sends {operation.GetType().Name} {device}");
        var intervention = new Intervention(LosesMark: operation is ForgetDevice, device, _world.Now);
        _interventions.Add(intervention);
        endpoint.Send(endpoint.CommandOf(operation), reply =>
        {
            if (reply is not WriteReply.Written) return;

            intervention.End = _world.Now;
            then?.Invoke();
        });
    }
}
