using GossipCluster.Actors.Links;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;

namespace GossipCluster.Node.Redis.Notifications;

/// <summary>Sends the events of this node's shards to all nodes. A node without a Redis port has it too. Thread-safe.</summary>
internal sealed class EventSender : IKeyEventSink
{
    private readonly EventSetting _setting;
    private readonly PacedBroadcasts _broadcasts;
    private readonly EventPublisher? _publisher;
    private readonly NotificationQueue _queue;

    public EventSender(EventSetting setting, Broadcasts broadcasts, EventPublisher? publisher)
    {
        _setting = setting;
        _broadcasts = new PacedBroadcasts(broadcasts);
        _publisher = publisher;
        _queue = new NotificationQueue(RedisLimits.QueuedEventBytesMax, SendAsync);
    }

    public bool WantsWrites(Key key) => _setting.Classes.HasWrites && Notification.DatabaseOf(key) is not null;

    public bool WantsEnd(Key key) => _setting.Classes.HasEnds && Notification.DatabaseOf(key) is not null;

    public void Report(IReadOnlyList<KeyEvent> events)
    {
        var classes = _setting.Classes;
        foreach (var one in events)
        {
            if (classes.Includes(one.Name) && Notification.Of(one) is { } notification) _queue.Add(notification);
        }
    }

    /// <summary>A node without a Redis port hears no reports, so it may repeat them.</summary>
    public bool Awaits(KeyEvent expiry) =>
        _setting.Classes.Includes(expiry.Name) && Notification.Of(expiry) is { } end && _publisher?.HasPublished(end) != true;

    public void CountDropped() => RedisLimits.Count(NotificationQueue.Dropped);

    private Task SendAsync(List<Notification> batch)
    {
        _publisher?.Add(batch);
        var writer = new WireWriter();
        Notification.ListForm.Write(writer, batch);
        return _broadcasts.SendAsync(BroadcastTopic.KeyEvents, writer.Written);
    }
}
