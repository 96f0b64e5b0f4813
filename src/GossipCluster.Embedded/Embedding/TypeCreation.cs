using GossipCluster.Actors.Metadata;
using GossipCluster.Node.Http.Messages;
using Microsoft.AspNetCore.Http.Features;

namespace GossipCluster.Node.Embedding;

/// <summary>Creates the declared bucket types as soon as the node knows its cluster, however long after the start that is.</summary>
internal sealed class TypeCreation : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(2);

    // A node that is cut off gets no metadata from its peers, and must still create its types.
    private static readonly TimeSpan CatchUpTimeMax = TimeSpan.FromSeconds(4);

    // Long enough for the wait above, and short enough for a client to get the answer.
    private static readonly TimeSpan RequestWaitMax = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _tried = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ClusterDirectory _directory;
    private readonly Task _running;

    public TypeCreation(DeclaredTypes types, ClusterDirectory directory)
    {
        Types = types;
        _directory = directory;
        _running = RunAsync(_stopping.Token);
    }

    public DeclaredTypes Types { get; }

    /// <summary>True once each type exists, or its first attempt has failed.</summary>
    public bool HasTried => _tried.Task.IsCompleted;

    /// <summary>Lets a request wait for a type that is about to be created. Returns null if the node can take the request.</summary>
    public async ValueTask<Refusal?> AdmitAsync(HttpContext http)
    {
        // Without a ring, the node forwards the request or says what it waits for.
        if (_running.IsCompleted || !_directory.View.IsRingKnown) return null;
        var target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        _ = RequestPath.Split(target, out var names, out _);
        var mayNeedType = names is null ? target.StartsWith("/batch", StringComparison.Ordinal) : Types.WhyMissing(names.Type) is not null;
        if (!mayNeedType) return null;

        await _tried.Task.WaitAsync(RequestWaitMax, TimeProvider.System, http.RequestAborted)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // An operator may create the type with another definition.
        var isForData = names is not null && (http.Request.Method != HttpMethods.Put || names.Bucket.Length > 0);
        return isForData && Types.WhyMissing(names!.Type) is { } cause ? Refusal.Unavailable(cause) : null;
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
    }

    private async Task RunAsync(CancellationToken cancel)
    {
        while (!_directory.View.IsRingKnown && !_directory.View.HasLeft) await Task.Delay(PollInterval, cancel);
        await CatchUpAsync(cancel);
        await AttemptAsync(cancel);
        Types.ReportDifferences();
        _tried.SetResult();
        while (!Types.Exist)
        {
            await Task.Delay(RetryInterval, cancel);
            await AttemptAsync(cancel);
        }
    }

    private async Task AttemptAsync(CancellationToken cancel)
    {
        await Types.CreateMissingAsync(cancel);

        // New indexes rewrite the whole type. With an outdated copy, that would undo the changes of an operator.
        if (_directory.HasCaughtUp || _directory.View.Peers.IsEmpty) await Types.AddIndexesAsync(cancel);
    }

    /// <summary>The cluster may have got a type of the same name while this node was down. A second definition could replace it.</summary>
    private async Task CatchUpAsync(CancellationToken cancel)
    {
        var since = TimeProvider.System.GetTimestamp();
        while (!Types.Exist && !_directory.HasCaughtUp && !_directory.View.Peers.IsEmpty)
        {
            if (TimeProvider.System.GetElapsedTime(since) >= CatchUpTimeMax) return;
            await Task.Delay(PollInterval, cancel);
        }
    }
}
