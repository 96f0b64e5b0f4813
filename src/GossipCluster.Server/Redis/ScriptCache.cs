using System.Collections.Concurrent;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Scripts;

namespace GossipCluster.Node.Redis;

/// <summary>The scripts that clients can call by their SHA-1. If it is full, those that were not used lately go. Thread-safe.</summary>
internal sealed class ScriptCache
{
    public const int ScriptBytesMax = 64 << 10;

    private const int BytesMax = 8 << 20;
    private const int EntryBytes = 256;

    // The first byte of a message to another node.
    private const byte Flush = 0;
    private const byte Load = 1;

    private static readonly TimeSpan PeerPatience = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<string, Entry> _entries = new(StringComparer.OrdinalIgnoreCase);
    private readonly Queue<Entry> _oldestFirst = [];
    private volatile Broadcasts? _broadcasts;
    private int _bytes;

    public int Count => _entries.Count;

    /// <summary>Call it for each new ActorSystem of the node.</summary>
    public void Attach(Broadcasts broadcasts)
    {
        broadcasts.Listen(BroadcastTopic.Scripts, change => Apply(change.Span));
        _broadcasts = broadcasts;
    }

    public byte[]? Find(string sha1)
    {
        if (!_entries.TryGetValue(sha1, out var entry)) return null;
        entry.WasUsed = true;
        return entry.Script;
    }

    /// <summary>Keeps a script on this node.</summary>
    public void Add(ReadOnlySpan<byte> script)
    {
        var sha1 = LuaEngine.Sha1Of(script);
        if (Find(sha1) is not null) return;
        var entry = new Entry(sha1, script.ToArray());
        lock (_gate)
        {
            if (!_entries.TryAdd(sha1, entry)) return;
            for (_bytes += EntryBytes + script.Length; _bytes > BytesMax;)
            {
                var oldest = _oldestFirst.Dequeue();
                if (oldest.WasUsed) _oldestFirst.Enqueue(oldest);
                else if (_entries.TryRemove(oldest.Sha1, out _)) _bytes -= EntryBytes + oldest.Script.Length;
                oldest.WasUsed = false;
            }

            _oldestFirst.Enqueue(entry);
        }
    }

    /// <summary>Keeps a script on all reachable nodes. Behind a load balancer, a client loads on one node and calls on another.</summary>
    public Task LoadAsync(ReadOnlySpan<byte> script) => ApplyEverywhereAsync([Load, .. script]);

    public Task FlushAsync() => ApplyEverywhereAsync([Flush]);

    private async Task ApplyEverywhereAsync(byte[] change)
    {
        Apply(change);
        if (_broadcasts is not { } broadcasts) return;
        broadcasts.Send(BroadcastTopic.Scripts, change);
        await broadcasts.WaitForPeersAsync(PeerPatience);
    }

    private void Apply(ReadOnlySpan<byte> change)
    {
        if (change is [Load, .. { Length: <= ScriptBytesMax } script]) Add(script);
        if (change is not [Flush]) return;
        lock (_gate)
        {
            _entries.Clear();
            _oldestFirst.Clear();
            _bytes = 0;
        }
    }

    private sealed record Entry(string Sha1, byte[] Script)
    {
        public bool WasUsed { get; set; }
    }
}
