using System.Text;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Devices;
using GossipCluster.Simulation.Tests.Decisions;
using static GossipCluster.Simulation.Tests.Devices.OfflinePromises;

namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>Checks the replicas of the bucket, and that all devices end with the same documents.</summary>
internal sealed class BucketChecks(Headquarters headquarters, IReadOnlyList<DeviceLink> links)
{
    // The list of devices, the epoch, and the ids of forgotten marks.
    private const int SharedHiddenKeysMax = 3;

    // Longer than a test waits, so only a change can end the request in time.
    private const int WaitSeconds = 60;

    private readonly Simulation _world = headquarters.Endpoint.World;
    private readonly BucketHistory _history = headquarters.Endpoint.History;

    public static void CheckTags(Simulation world)
    {
        foreach (var node in world.Nodes.Where(node => node is { IsAlive: true, KnowsTypes: true }))
        {
            var tags = TagIndexes.Of(node.ReplicaOf(0).Durable);
            if (tags.IsEmpty) continue;

            var mismatch = tags.FindMismatch();
            world.Require(TagsMatchScan, mismatch is null, $"on {node.Name}: {mismatch}");
        }
    }

    /// <summary>The faults of the cluster and of the links must have ended.</summary>
    public void CheckEnd()
    {
        SyncUntilNothingChanges();
        CheckWaits();
        if (!links.All(link => link.Device.Copy.IsSettled && IsCurrent(ShownBy(link.Device)))) SyncUntilNothingChanges();
        CheckTags(_world);
        CheckReplica();
        foreach (var device in links.Select(link => link.Device))
            _world.Require(CopiesAreEqual, IsCurrent(ShownBy(device)), $"{device} ends with {string.Join(", ", ShownBy(device))}");
    }

    private static Dictionary<string, string?> ShownBy(SimDevice device) => device.Copy.Keys().ToDictionary(key => key, device.Copy.Read);

    private void SyncUntilNothingChanges()
    {
        int before;
        do
        {
            before = _history.Moment;
            DeviceLink.SyncAll(_world, links);
        }
        while (_history.Moment > before);
    }

    /// <summary>The write may come before the waits, in the same batch, or after them.</summary>
    private void CheckWaits()
    {
        foreach (var link in links) link.Send(WaitSeconds);
        _world.Advance(_world.Delay(20));
        var endsAt = _world.Now + DecidingRun.RecoveryMax;
        while (headquarters.Endpoint.Await(headquarters.SingleWriteOf(Verb.Overwrite, "news")) is not WriteReply.Written)
        {
            Check.That(_world.Now < endsAt, "there are no faults, but a write fails");
            _world.Advance(TimeSpan.FromMilliseconds(50));
        }

        var haveEnded = _world.AdvanceUntil(() => links.All(link => link.IsIdle), TimeSpan.FromSeconds(2));
        _world.Require(WaitsEnd, haveEnded, $"{links.First(link => !link.IsIdle).Device} still waits");

        // An error or an early reply also ends a request, but shows no difference.
        foreach (var copy in links.Select(link => link.Device.Copy)) _world.Reach(Woken, copy.Exists("news") || copy.IsComparing);
    }

    private void CheckReplica()
    {
        _world.Converge();
        var node = _world.Nodes.First(node => node.Protocols[0].IsPrimary);
        var replica = node.ReplicaOf(0);
        var keys = () => replica.Durable.Keys.Select(entry => entry.Key).Where(key => key.Bucket == _history.Bucket.Bucket);
        var countMax = _history.Current.Count + links.DistinctBy(link => link.Device.Name).Count() + SharedHiddenKeysMax;
        var isClean = () => keys().Count() <= countMax && keys().All(key => replica.Read(key) is not null);

        // Any delete of increments leaves a note until the nodes have settled it. No device syncs meanwhile.
        _world.SettleWhile(each => each == node && !isClean(), _world.Plan.RetryWindow!.Value);
        _world.Require(NoTombstones, isClean(), $"it has {string.Join(", ", keys())}");

        var stored = keys().Where(key => !key.IsHidden).ToDictionary(key => key.Name, key => TextOf(replica.Read(key)));
        _world.Require(OnlyOperations, IsCurrent(stored), $"the bucket has {string.Join(", ", stored)}");
    }

    private static string? TextOf(DataValue? value) => value is DocumentValue found ? Encoding.UTF8.GetString(found.Json.Span) : null;

    private bool IsCurrent(Dictionary<string, string?> texts) =>
        texts.Count == _history.Current.Count && _history.Current.All(model => texts.GetValueOrDefault(model.Key) == model.Value.Text);
}
