using System.Collections.Concurrent;
using Akka.Actor;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Scripts;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Node.Redis;

/// <summary>The scripts that clients can call by their SHA-1. If it is full, those that were not used lately go. Thread-safe.</summary>
internal sealed class ScriptCache
{
    public const int ScriptBytesMax = 64 << 10;

    private const int BytesMax = 8 << 20;
    private const int EntryBytes = 256;
    private const string ActorName = "gossip-scripts";

    // The first byte of a message to another node.
    private const byte Flush = 0;
    private const byte Load = 1;

    private static readonly TimeSpan PeerPatience = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<string, Entry> _entries = new(StringComparer.OrdinalIgnoreCase);
    private readonly Queue<Entry> _oldestFirst = [];
    private volatile Peers? _peers;
    private int _bytes;

    public int Count => _entries.Count;

    /// <summary>Call it for each new ActorSystem. A node without Redis clients has no cache, but answers so that nobody waits.</summary>
    public static void Attach(ActorSystem system, NodeParts parts, ScriptCache? cache)
    {
        system.ActorOf(Props.Create(() => new Receiver(cache)), ActorName);
        if (cache is null) return;
        parts.Broadcasts.Listen(BroadcastTopic.Scripts, change => cache.Apply(change.Span));
        cache._peers = new Peers(system, parts);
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
        if (_peers is not var (system, parts)) return;
        parts.Broadcasts.Send(BroadcastTopic.Scripts, change);
        var older = parts.Directory.View.AddressesWithout(Capability.Broadcasts).Select(SendAsync);
        await Task.WhenAll([parts.Broadcasts.WaitForPeersAsync(PeerPatience), .. older])
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task SendAsync(Address peer) =>
            await system.ActorSelection(new RootActorPath(peer) / "user" / ActorName).Ask(new ChannelBroadcast(change), PeerPatience);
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

    private sealed record Peers(ActorSystem System, NodeParts Parts);

    /// <summary>Receives the changes of older nodes.</summary>
    private sealed class Receiver : ReceiveActor
    {
        public Receiver(ScriptCache? cache) => Receive<ChannelBroadcast>(change =>
        {
            cache?.Apply(change.Bytes);
            Sender.Tell(new ChannelBroadcast([]));
        });
    }
}
