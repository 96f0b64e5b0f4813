using GossipCluster.Documents.Devices;
using GossipCluster.Offline;

namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>The connection of a device. It loses, delays and repeats requests and replies.</summary>
internal sealed class DeviceLink(SimEndpoint endpoint, Random random, SimDevice device)
{
    private readonly Simulation _world = endpoint.World;
    private readonly List<SentRequest> _sent = [];
    private SentRequest? _open;

    public SimDevice Device { get; set; } = device;

    public bool IsOffline { get; set; }

    /// <summary>How often a message is lost. As many are slow.</summary>
    public double Loss { get; set; }

    public int ReplyCount { get; private set; }

    public TimeSpan LastReplyAt { get; private set; } = endpoint.World.Now;

    public bool IsIdle => _open is null;

    /// <summary>True if the last request has got an answer from the bucket.</summary>
    public bool HasSucceeded { get; private set; }

    /// <summary>Sends the next request. The device gives up an open one, which may still take effect.</summary>
    public void Send(int waitSeconds = 0, bool uploads = true)
    {
        if (IsOffline) return;

        if (_open is { } abandoned) Device.Copy.Shrink(abandoned.Request);
        var sent = Device.NextRequest(waitSeconds, uploads);
        _open = sent;
        HasSucceeded = false;
        if (sent.Request is { Changes.Count: > 0 } or { Mark: null }) _sent.Add(sent);
        Carry(() => Deliver(sent), lost: () => Close(sent));
    }

    /// <summary>An upload or a registration arrives again, however old it is.</summary>
    public void RepeatOldRequest()
    {
        if (_sent.Count == 0) return;

        var old = _sent[random.Next(_sent.Count)];
        _world.Trace($"the request of {Device.Name} of {old.Time.TotalMilliseconds:0.0} arrives again");
        Deliver(old);
    }

    /// <summary>Syncs devices at the same time, and accepts resets, until each is settled. Fails if that takes too long.</summary>
    public static void SyncAll(Simulation world, IReadOnlyList<DeviceLink> links)
    {
        var endsAt = world.Now + Decisions.DecidingRun.RecoveryMax;
        var open = links.ToList();
        foreach (var link in open) link.Device.Copy.RestartComparison();
        while (open.Count > 0)
        {
            Check.That(world.Now < endsAt, $"there are no faults, but the sync of {open[0].Device} does not end");
            foreach (var link in open)
            {
                if (link.Device.Copy.Reset != ResetCause.None) link.Device.AcceptReset();
                link.Send();
            }

            world.AdvanceUntil(() => open.TrueForAll(link => link.IsIdle));
            if (open.Exists(link => !link.HasSucceeded)) world.Advance(TimeSpan.FromMilliseconds(50));
            open.RemoveAll(link => link.HasSucceeded && link.Device.Copy.IsSettled);
        }
    }

    private void Deliver(SentRequest sent)
    {
        var bucket = endpoint.History.Bucket;
        endpoint.Sync(sent.Request, reply =>
        {
            // A destroyed cluster sends no more replies, but those that it has sent can still arrive.
            if (reply is null || bucket != endpoint.History.Bucket) Close(sent);
            else Carry(() => Receive(sent, reply), lost: () => Close(sent));
        });
    }

    private void Receive(SentRequest sent, DeviceReply reply)
    {
        if (ReferenceEquals(sent, _open)) HasSucceeded = reply.Status != DeviceStatus.NoMemory;
        Close(sent);
        ReplyCount++;
        LastReplyAt = _world.Now;
        Device.Receive(sent, reply);
    }

    private void Close(SentRequest sent)
    {
        if (ReferenceEquals(sent, _open)) _open = null;
    }

    private void Carry(Action arrived, Action lost)
    {
        if (IsOffline || _world.Chance(Loss)) lost();
        else _world.After(_world.Delay(_world.Chance(Loss) ? 150 : 2), arrived);
    }
}
