using System.Globalization;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Node.Redis.Notifications;

/// <summary>Publishes the events of all nodes to those subscribers of this node that may read their keys. Thread-safe.</summary>
internal sealed class EventPublisher
{
    // The memory of subscribers is checked only at the end of a delivery.
    private const int DeliveryCountMax = 1024;

    private readonly EventSetting _setting;
    private readonly Channels _channels;
    private readonly RedisMemory _memory;
    private readonly NotificationQueue _queue;
    private readonly RecentEnds _ends = new();

    public EventPublisher(EventSetting setting, Channels channels, RedisMemory memory)
    {
        _setting = setting;
        _channels = channels;
        _memory = memory;
        _queue = new NotificationQueue(RedisLimits.QueuedEventBytesMax, PublishAsync);
    }

    /// <summary>Call it for each new ActorSystem of the node.</summary>
    public void Attach(Broadcasts broadcasts) => broadcasts.Listen(BroadcastTopic.KeyEvents, bytes =>
    {
        if (Notification.ListForm.TryRead(bytes.Span, out var batch, out _)) Add(batch);
    });

    public void Add(IEnumerable<Notification> batch)
    {
        foreach (var notification in batch) _queue.Add(notification);
    }

    public bool HasPublished(Notification end) => _ends.Contains(end);

    private Task PublishAsync(List<Notification> batch)
    {
        var hasSubscribers = _channels.CountOf(TopicKind.Channel) + _channels.CountOf(TopicKind.Pattern) > 0;
        var delivery = new Delivery(_memory);
        foreach (var notification in batch)
        {
            var isNew = notification.Moment == 0 || _ends.TryAdd(notification);
            if (!isNew || !hasSubscribers) continue;

            AddForPort(delivery, notification, firstDatabase: 0);
            if (notification.Database >= RedisLimits.Databases) AddForPort(delivery, notification, RedisLimits.Databases);
            if (delivery.Count < DeliveryCountMax) continue;

            delivery.End();
            delivery = new Delivery(_memory);
        }

        delivery.End();
        return Task.CompletedTask;
    }

    /// <summary>The clients of each port have their own numbers for the databases.</summary>
    private void AddForPort(Delivery delivery, Notification notification, int firstDatabase)
    {
        var classes = _setting.Classes;
        var number = notification.Database - firstDatabase;
        var bucket = notification.Database.ToString(CultureInfo.InvariantCulture);
        if (classes.OnKeyspace) _channels.AddTo(delivery, notification.OnKeyspace(number), IsFor);
        if (classes.OnKeyevent) _channels.AddTo(delivery, notification.OnKeyevent(number), IsFor);

        bool IsFor(RedisConnection client) =>
            client.FirstDatabase == firstDatabase && client.Caller?.May(Access.Read, BucketType.Redis.Name, bucket) == true;
    }
}
