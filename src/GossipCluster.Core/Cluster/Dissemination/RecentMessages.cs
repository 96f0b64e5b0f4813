namespace GossipCluster.Core.Cluster.Dissemination;

/// <summary>The messages that a node has seen recently: ids, so that no message is delivered twice, and payloads, so that other nodes can get what they lack.</summary>
/// <remarks>
/// A message carries the time for which nodes have held it. It therefore expires everywhere at about the same moment, without synchronized clocks,
/// and cannot circulate forever. Ids are kept for twice as long, so that a late copy is recognized. Both are limited in number or bytes; the first
/// to arrive are removed first.
/// </remarks>
internal sealed class RecentMessages(DisseminationCounters counters)
{
    /// <summary>How long a message is disseminated, counted as the time that nodes have held it. Its id is remembered for twice as long.</summary>
    public static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(60);

    /// <summary>The most payload bytes kept. Beyond it, the payloads that arrived first are removed.</summary>
    public const int PayloadBytesMax = 4 << 20;

    /// <summary>The most ids remembered, about 2 MB. Beyond it, the ids that arrived first are removed, and their messages could be delivered twice.</summary>
    public const int IdsMax = 16_384;

    private readonly Dictionary<MessageId, Entry> _entries = [];
    private readonly Queue<Entry> _arrivals = new();
    private readonly Queue<Entry> _payloads = new();
    private long _payloadBytes;

    /// <summary>The number of payload bytes kept.</summary>
    public long PayloadBytes => _payloadBytes;

    /// <summary>The number of ids remembered.</summary>
    public int Count => _entries.Count;

    /// <summary>Returns true if the id is remembered.</summary>
    public bool Has(MessageId id) => _entries.ContainsKey(id);

    /// <summary>Adds a message. Returns false if it was seen before or is too old to be disseminated.</summary>
    public bool TryAdd(DisseminationMessage.Gossip gossip, TimeSpan now)
    {
        Expire(now);
        if (gossip.Age >= AgeMax) return false;
        var entry = new Entry(gossip, now);
        if (!_entries.TryAdd(gossip.Id, entry))
        {
            counters.Duplicates++;
            return false;
        }

        _arrivals.Enqueue(entry);
        _payloads.Enqueue(entry);
        _payloadBytes += gossip.Payload.Length;
        while (_entries.Count > IdsMax)
        {
            counters.Dropped++;
            ForgetFirst();
        }

        while (_payloadBytes > PayloadBytesMax && EvictFirst()) counters.Dropped++;
        return true;
    }

    /// <summary>The message as it must be sent now, with a higher age. Null if it is no longer kept.</summary>
    public DisseminationMessage.Gossip? ToSend(MessageId id, TimeSpan now) =>
        _entries.TryGetValue(id, out var entry) ? ToSend(entry, isFromDigest: false, now) : null;

    /// <summary>Lists the ids of messages that are still disseminated, sorted: the newest <paramref name="idsMax"/>, and the greatest age that the list covers.</summary>
    public (List<MessageId> Seen, TimeSpan Horizon) Digest(int idsMax, TimeSpan now)
    {
        var horizon = AgeMax;
        var living = _arrivals.Where(entry => entry.AgeAt(now) < AgeMax).ToList();
        if (living.Count > idsMax)
        {
            counters.Dropped++;
            living.Sort((left, right) => left.AgeAt(now).CompareTo(right.AgeAt(now)));
            horizon = living[idsMax].AgeAt(now);
            living.RemoveRange(idsMax, living.Count - idsMax);
        }

        var seen = living.ConvertAll(entry => entry.Gossip.Id);
        seen.Sort();
        return (seen, horizon);
    }

    /// <summary>Lists, in order of arrival, the messages that were held for at least <paramref name="heldMin"/>, are younger than the horizon and are
    /// not in <paramref name="seen"/>.</summary>
    public IEnumerable<DisseminationMessage.Gossip> Lacking(HashSet<MessageId> seen, TimeSpan horizon, TimeSpan heldMin, TimeSpan now)
    {
        foreach (var entry in _payloads)
        {
            if (now - entry.At < heldMin || entry.AgeAt(now) >= horizon || seen.Contains(entry.Gossip.Id)) continue;
            if (ToSend(entry, isFromDigest: true, now) is { } gossip) yield return gossip;
        }
    }

    private static DisseminationMessage.Gossip? ToSend(Entry entry, bool isFromDigest, TimeSpan now)
    {
        var age = entry.AgeAt(now);
        if (!entry.HasPayload || age >= AgeMax) return null;
        return entry.Gossip with { Age = age, IsFromDigest = isFromDigest };
    }

    // Messages do not arrive exactly in order of age. One that arrived after a younger one is kept a little longer.
    private void Expire(TimeSpan now)
    {
        while (_payloads.TryPeek(out var entry) && entry.AgeAt(now) >= AgeMax) EvictFirst();
        while (_arrivals.TryPeek(out var entry) && entry.AgeAt(now) >= 2 * AgeMax) ForgetFirst();
    }

    private void ForgetFirst()
    {
        var entry = _arrivals.Dequeue();
        _entries.Remove(entry.Gossip.Id);
        while (entry.HasPayload && EvictFirst())
        {
        }
    }

    private bool EvictFirst()
    {
        if (!_payloads.TryDequeue(out var entry)) return false;
        _payloadBytes -= entry.Gossip.Payload.Length;
        entry.Evict();
        return true;
    }

    private sealed class Entry(DisseminationMessage.Gossip gossip, TimeSpan at)
    {
        public DisseminationMessage.Gossip Gossip { get; private set; } = gossip;

        public TimeSpan At => at;

        public bool HasPayload { get; private set; } = true;

        public TimeSpan AgeAt(TimeSpan now) => Gossip.Age + (now - at);

        public void Evict()
        {
            Gossip = Gossip with { Payload = default };
            HasPayload = false;
        }
    }
}
