using GossipCluster.Documents.Devices;
using GossipCluster.Offline;

namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>The connection of a till. It loses, delays and repeats messages, also from one cluster to the next.</summary>
internal sealed class TillLink(Office office, Random random, Till till)
{
    private readonly Simulation _world = office.World;
    private readonly List<TillRequest> _sent = [];
    private TillRequest? _open;

    public Till Till { get; set; } = till;

    public double Loss { get; set; } = office.Plan.Loss;

    public bool IsOffline { get; set; }

    public bool IsIdle => _open is null;

    public bool HasSucceeded { get; private set; }

    public int ReplyCount { get; private set; }

    public void Send(int waitSeconds = 0, bool uploads = true)
    {
        var sent = Till.NextRequest(waitSeconds, uploads);
        _open = sent;
        HasSucceeded = false;
        if (sent.Request is { Changes.Count: > 0 } or { Mark: null }) _sent.Add(sent);
        Carry(sent, () => Deliver(sent));
    }

    public void RepeatOldRequest()
    {
        if (_sent.Count == 0) return;

        var old = random.Pick(_sent);
        _world.Trace($"a request of {Till.Name} at revision {old.Request.Revision} arrives again");
        Deliver(old);
    }

    private void Deliver(TillRequest sent) => office.Sync(sent, (reply, cluster) => Carry(sent, () => Receive(sent, reply, cluster)));

    private void Receive(TillRequest sent, DeviceReply? reply, int cluster)
    {
        if (!ReferenceEquals(sent, _open)) return;

        _open = null;
        HasSucceeded = reply?.Status == DeviceStatus.Ok;
        if (reply is not null) ReplyCount++;
        if (HasSucceeded) Till.Receive(sent.Request, Translation.ToDevice(reply!, sent.Request.Version), cluster);
        else if (reply?.Status == DeviceStatus.MarkLost) Till.Copy.ReceiveReset(sent.Request, ResetCause.MarkLost);
    }

    private void Carry(TillRequest sent, Action arrived)
    {
        if (_world.Chance(Loss)) Receive(sent, reply: null, cluster: 0);
        else _world.After(_world.Delay(_world.Chance(Loss) ? 150 : 2), arrived);
    }
}
