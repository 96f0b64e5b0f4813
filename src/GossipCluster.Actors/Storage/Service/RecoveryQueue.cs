using Akka.Actor;
using Akka.Event;
using GossipCluster.Actors.Storage.Recovery;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Actors.Storage.Service;

/// <summary>Reads data back for those who asked for it: everything at the start, one shard's replicas when that shard restarts.</summary>
internal sealed class RecoveryQueue(StorageEngine engine, StorageOptions options, ReplicaOptions replicaOptions, IActorRef storage, ILoggingAdapter log) : IDisposable
{
    private static readonly TimeSpan MemoryPause = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource _stop = new();
    private readonly List<Request> _requests = [];

    /// <summary>While data is read, nothing may be deleted.</summary>
    public bool IsEmpty => _requests.Count == 0;

    public void Add(StorageProtocol.RecoverShard shard, IActorRef requester) => _requests.Add(new Request(shard, requester));

    /// <summary>Starts whatever can start.</summary>
    /// <param name="lastPosition">The end of the log.</param>
    /// <param name="now">Monotonic time.</param>
    public void Start(long lastPosition, TimeSpan now)
    {
        foreach (var request in _requests)
        {
            if (request.IsRunning || now < request.NotBefore) continue;
            request.IsRunning = true;
            var scope = new ReadScope(request.Shard.Shard, request.Shard.ShardCount, lastPosition);
            var reader = new StorageReader(
                engine.Log, engine.Snapshots, options, replicaOptions, scope, RecoveryMemory.OfProcess(),
                progress => request.Requester.Tell(progress, storage), _stop.Token);
            Task.Run(reader.Read).ReportTo(storage, (content, cause) => new Ended(request, scope.To, content, cause));
        }
    }

    /// <summary>A read ended. If it failed, another one follows, unless the data is damaged.</summary>
    public void End(Ended ended, TimeSpan now)
    {
        var request = ended.Request;
        if (ended.Content is { } content)
        {
            _requests.Remove(request);
            log.Info(
                "Read {Replicas} replicas back: {Events} events with {Bytes} bytes, up to position {Position} of the log. {Duplicates} events were there twice",
                content.Replicas.Count, content.Tail.Events, content.Tail.Bytes, ended.Position, content.DuplicateCount);
        }
        else if (ended.Cause!.GetBaseException() is StorageDamagedException damage)
        {
            _requests.Remove(request);
            var sentence = $"{damage.Message} Restore this node's data from a backup, or move the data away and start the node empty: it gets a new identity and its data from the other nodes.";
            log.Error("{Sentence}", sentence);
            request.Requester.Tell(new StorageProtocol.Damaged(sentence));
        }
        else if (ended.Cause.GetBaseException() is TooLittleMemoryException or OutOfMemoryException)
        {
            WaitForMemory(request, ended.Cause.GetBaseException(), now);
        }
        else
        {
            log.Warning("The database cannot be read ({Reason}). The storage tries again, and the node does not serve before it succeeds. Check the disk or the database server", ended.Cause.Reason());
            request.Requester.Tell(new StorageProtocol.Progress(0, $"The database cannot be read: {ended.Cause.Reason()} Trying again."));
            (request.IsRunning, request.NotBefore) = (false, now + options.Backoff(request.Failures++));
        }
    }

    /// <summary>Tells everybody who waits why.</summary>
    public void Report(string problem)
    {
        foreach (var request in _requests) request.Requester.Tell(new StorageProtocol.Progress(0, problem));
    }

    public void Dispose() => _stop.Cancel();

    /// <summary>Tries again later, because an application around the node may free memory.</summary>
    private void WaitForMemory(Request request, Exception cause, TimeSpan now)
    {
        var sentence = cause is TooLittleMemoryException
            ? cause.Message
            : "This node has too little memory to read one change of its data. Raise the limit, and start the node again.";
        log.Error("{Sentence}", sentence);
        request.Requester.Tell(new StorageProtocol.Progress(0, sentence));
        request.IsRunning = false;
        request.NotBefore = now + MemoryPause;
    }

    /// <summary>One request to read.</summary>
    public sealed class Request(StorageProtocol.RecoverShard shard, IActorRef requester)
    {
        public StorageProtocol.RecoverShard Shard { get; } = shard;

        public IActorRef Requester { get; } = requester;

        public bool IsRunning { get; set; }

        public TimeSpan NotBefore { get; set; }

        public int Failures { get; set; }
    }

    /// <summary>To the storage: a read ended. It has content or a cause.</summary>
    public sealed record Ended(Request Request, long Position, StorageContent? Content, Exception? Cause) : INoSerializationVerificationNeeded;
}
