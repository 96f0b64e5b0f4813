using System.Diagnostics;
using System.Globalization;
using Xunit;
using Xunit.v3;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>The permits with which a test runs nodes. All test processes on a machine share them, which limits the load.</summary>
/// <remarks>
/// A permit is a <see cref="FileLock"/>. Only one test at a time collects permits, so small tests cannot starve a large one.
/// A test that has a turn never waits for another, which prevents deadlocks: it gets what is free.
/// Nodes mostly wait, but work hard as they start and under load. So a turn also waits while other turns keep the processors busy.
/// </remarks>
public sealed class ClusterTurn : IDisposable
{
    /// <summary>The permits of a node in the process of the tests.</summary>
    public const int ForHostedNode = 1;

    /// <summary>The permits of a node with its own process, which must compile its code again.</summary>
    public const int ForProcess = 3;

    private const int PermitsOfProcessor = 12;
    private const double BusyShare = 0.85;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan WatchTime = TimeSpan.FromMilliseconds(400);
    private static readonly List<string> Holders = [];

    private readonly List<FileStream> _permits = [];
    private readonly string _folder;
    private readonly string _holder;
    private readonly Func<bool> _isMachineBusy;
    private bool _isDisposed;

    private ClusterTurn(string folder, string holder, Func<bool> isMachineBusy)
    {
        _folder = folder;
        _holder = holder;
        _isMachineBusy = isMachineBusy;
    }

    /// <summary>The number of permits.</summary>
    public static int All => PermitsOfProcessor * Environment.ProcessorCount;

    /// <summary>How long the test waited for this turn.</summary>
    public TimeSpan Waited { get; private set; }

    /// <summary>The number of permits that this turn has.</summary>
    public int Count => _permits.Count;

    /// <summary>Waits for the permits of nodes that the test starts as processes. End them before you dispose the turn.</summary>
    public static ClusterTurn ForProcesses(int count) => Take(count * ForProcess);

    /// <summary>Waits for the permits of a compiler or an emulator, which keeps a processor busy.</summary>
    public static ClusterTurn ForCompiler() => Take(PermitsOfProcessor);

    /// <summary>Waits for permits. A test that needs more than there are gets all.</summary>
    /// <remarks>So does a test with <c>DisableParallelization</c>, which then also runs alone among the tests of other projects.</remarks>
    public static ClusterTurn Take(int permits)
    {
        LongTests.RequireUnlessQuick();
        var context = TestContext.Current;
        var holder = context.Test?.UniqueID ?? context.TestCollection?.UniqueID ?? string.Empty;
        var wanted = context.TestCase is ICoreTestCase { DisableParallelization: true } ? All : permits;
        return Take(wanted, Path.Combine(Path.GetTempPath(), "gossip-test-permits"), holder, IsMachineBusy, context.CancellationToken);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (Holders)
        {
            if (_isDisposed) return;
            _isDisposed = true;
            Holders.Remove(_holder);
        }

        foreach (var permit in _permits) permit.Dispose();
    }

    internal static ClusterTurn Take(int permits, string folder, string holder, Func<bool> isMachineBusy, CancellationToken cancel)
    {
        var turn = new ClusterTurn(folder, holder, isMachineBusy);
        var wanted = Math.Min(permits, All);
        bool hasTurn;
        lock (Holders)
        {
            hasTurn = Holders.Contains(holder);
            Holders.Add(holder);
        }

        try
        {
            if (hasTurn) turn.Collect(wanted);
            else PoolThreads.Block(() => turn.WaitFor(wanted, cancel));
            return turn;
        }
        catch
        {
            turn.Dispose();
            throw;
        }
    }

    private void WaitFor(int wanted, CancellationToken cancel)
    {
        var start = Stopwatch.GetTimestamp();
        FileStream? collecting;
        while ((collecting = TryLock("collecting")) is null) Pause(cancel);
        using (collecting)
        {
            while (!Collect(wanted)) Pause(cancel);
            while (!IsOnlyTurn() && _isMachineBusy()) cancel.ThrowIfCancellationRequested();
        }

        Waited = Stopwatch.GetElapsedTime(start);
    }

    /// <summary>Takes free permits. Returns true if the turn has enough.</summary>
    private bool Collect(int wanted)
    {
        foreach (var name in OtherPermits())
        {
            if (_permits.Count == wanted) break;
            if (TryLock(name) is { } permit) _permits.Add(permit);
        }

        return _permits.Count == wanted;
    }

    /// <summary>Such a turn does not wait for the processors, because whatever keeps them busy may never end.</summary>
    private bool IsOnlyTurn() => OtherPermits().All(name =>
    {
        using var free = TryLock(name);
        return free is not null;
    });

    private string[] OtherPermits() =>
    [
        .. Enumerable.Range(0, All)
            .Select(number => number.ToString(CultureInfo.InvariantCulture))
            .Except(_permits.Select(own => Path.GetFileName(own.Name)), StringComparer.Ordinal),
    ];

    /// <summary>Watches the processors for a moment. Returns false where their time is unknown.</summary>
    private static bool IsMachineBusy()
    {
        if (Platform.BusyTimeOfMachine() is not { } before) return false;

        var start = Stopwatch.GetTimestamp();
        Thread.Sleep(WatchTime);
        var available = Stopwatch.GetElapsedTime(start) * Environment.ProcessorCount;
        return Platform.BusyTimeOfMachine() - before > BusyShare * available;
    }

    private static void Pause(CancellationToken cancel)
    {
        cancel.WaitHandle.WaitOne(CheckInterval);
        cancel.ThrowIfCancellationRequested();
    }

    private FileStream? TryLock(string name) => FileLock.TryTake(_folder, name);
}
