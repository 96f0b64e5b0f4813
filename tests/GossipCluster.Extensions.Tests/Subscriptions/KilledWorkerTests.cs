using GossipCluster.Client;
using GossipCluster.Extensions.Subscriptions;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Extensions.Tests.Subscriptions;

/// <summary>
/// There is a document for each history of three states, where "-" is a missing document. The first state is handled, the second one is
/// written while no worker runs, and the third one at a chosen step of the next worker.
/// </summary>
public sealed class KilledWorkerTests : ApplicationTest
{
    private const string States = "-ab";

    // A plain bucket keeps a note of each delete for a while. Snapshots show it, so the records would not be needed.
    private const string Type = "atomic";

    private string[] _histories =
        [.. from first in "-a" from second in States from third in States select $"{first}{second}{third}"];

    private readonly List<string> _mistakes = [];
    private SubscriptionRules _rules = SubscriptionRules.Default;
    private bool _areOnlyWatchesSteps;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_worker_misses_nothing_at_whichever_step_the_documents_change(bool isKilledThere)
    {
        LongTests.Require();
        await Node.Client.CreateAtomicTypeAsync(Type, "document", Cancel);

        var step = 1;
        while (await RunAsync(step, isKilledThere)) step++;

        Assert.Empty(_mistakes);
        Assert.True(step > 2 * _histories.Count(history => history[0] != history[1]), $"The worker had only {step} steps.");
    }

    [Theory]
    [InlineData(SubscriptionMutant.RecordOnlyAfterCall, true)]
    [InlineData(SubscriptionMutant.RecordBeforeCall, true)]
    [InlineData(SubscriptionMutant.RecordPresentState, false)]
    [InlineData(SubscriptionMutant.ScanBeforeWatch, false)]
    [InlineData(SubscriptionMutant.ScanOnlyDocuments, true)]
    public async Task A_simpler_design_is_detected(SubscriptionMutant mutant, bool isKilledThere)
    {
        LongTests.Require();
        await Node.Client.CreateAtomicTypeAsync(Type, "document", Cancel);
        _rules = new BrokenSubscriptionRules(mutant, new DocumentType(Node.Client, Type));

        // With a missed creation or delete, its backlog would never end, and only a timeout would show that.
        if (mutant == SubscriptionMutant.ScanBeforeWatch) _histories = ["aab", "aba"];

        // Its second watch runs beside the other steps. Their order varies, so a count of all steps could skip that watch.
        _areOnlyWatchesSteps = mutant == SubscriptionMutant.ScanBeforeWatch;

        var step = 1;
        while (_mistakes.Count == 0 && await RunAsync(step, isKilledThere)) step++;

        Assert.NotEmpty(_mistakes);
    }

    /// <summary>Returns false if the worker has finished before that step.</summary>
    private async Task<bool> RunAsync(int step, bool kills)
    {
        var bucket = $"step{step}";
        var mirror = new Mirror();
        await WriteAsync(bucket, moment: 0);
        await CatchUpAsync(bucket, mirror, moment: 0);
        await WriteAsync(bucket, moment: 1);

        var trap = new Trap(step, kills, () => WriteAsync(bucket, moment: 2));
        using var client = ClientThrough(async request =>
        {
            // The reads of the pages are all alike, so they are no steps.
            var body = request.Content is null ? string.Empty : await request.Content.ReadAsStringAsync(Cancel);
            var isPage = body.StartsWith("""{"operations":[{"key":"page-""", StringComparison.Ordinal);
            var isWatch = request.RequestUri!.AbsolutePath.EndsWith("/watch", StringComparison.Ordinal);
            await trap.PassAsync(isStep: _areOnlyWatchesSteps ? isWatch : !isPage);
            return null;
        });
        await using (var victim = await Subscriber.StartAsync<Note>(client, HandleAsync, Type, bucket, _rules))
        {
            await SoonAsync(true, async () => trap.IsSprung || await victim.HealthAsync() == "Healthy: Backlog: 0.");
            if (!await trap.DisarmAsync()) return false;
            if (!kills)
            {
                await WaitForFeedAsync(bucket, mirror, victim);
                Compare(bucket, mirror, moment: 2);
            }
        }

        Clock.Advance(new SubscriptionOptions().LeaseDuration * 2);
        await CatchUpAsync(bucket, mirror, moment: 2);
        return true;

        async Task HandleAsync(ChangedDocument<Note> changed)
        {
            await trap.PassAsync(isStep: !_areOnlyWatchesSteps);
            await mirror.HandleAsync(changed);
            await trap.PassAsync(isStep: !_areOnlyWatchesSteps);
        }
    }

    private async Task CatchUpAsync(string bucket, Mirror mirror, int moment)
    {
        await using var subscriber = await Subscriber.StartAsync<Note>(Node.Client, mirror.HandleAsync, Type, bucket, _rules);
        await subscriber.WaitIdleAsync();
        Compare(bucket, mirror, moment);
    }

    /// <summary>The bucket has one feed. When the second change of a further document arrives, all earlier changes have arrived.</summary>
    private async Task WaitForFeedAsync(string bucket, Mirror mirror, Subscriber subscriber)
    {
        var documents = new DocumentType(Node.Client, Type);
        await subscriber.WaitIdleAsync();
        await documents.PutAsync(bucket, "last", new Note("x"), cancel: Cancel);
        await SoonAsync(true, HasLastAsync);
        await subscriber.WaitIdleAsync();
        await documents.DeleteAsync(bucket, "last", cancel: Cancel);
        await SoonAsync(false, HasLastAsync);
        await subscriber.WaitIdleAsync();

        Task<bool> HasLastAsync() => Task.FromResult(mirror.Entries.Contains($"{bucket}/last=x", StringComparer.Ordinal));
    }

    private void Compare(string bucket, Mirror mirror, int moment)
    {
        var different = mirror.Entries.ToHashSet(StringComparer.Ordinal);
        different.SymmetricExceptWith(EntriesAt(bucket, moment));
        _mistakes.AddRange(different);
    }

    private IEnumerable<string> EntriesAt(string bucket, int moment) =>
        _histories.Where(history => history[moment] != '-').Select(history => $"{bucket}/{history}={history[moment]}");

    private async Task WriteAsync(string bucket, int moment)
    {
        var transaction = new DocumentType(Node.Client, Type).Transaction(bucket);
        foreach (var history in _histories.Where(history => moment == 0 || history[moment] != history[moment - 1]))
        {
            if (history[moment] == '-') transaction.Delete(history);
            else transaction.Put(history, new Note($"{history[moment]}"));
        }

        await transaction.CommitAsync(cancel: Cancel);
    }

    /// <summary>Holds a worker at one step while an action runs. A killed worker can do nothing from then on.</summary>
    private sealed class Trap(int step, bool kills, Func<Task> action)
    {
        private readonly Lock _gate = new();
        private int _stepsLeft = step;
        private volatile Task? _action;

        public bool IsSprung => _action is not null;

        public async Task PassAsync(bool isStep)
        {
            lock (_gate)
            {
                if (isStep) _stepsLeft--;
                if (_stepsLeft == 0) _action ??= Task.Run(action);
            }

            if (_action is null) return;
            await _action;
            if (kills) throw new InvalidOperationException("The worker is dead.");
        }

        /// <summary>Returns whether the action has run.</summary>
        public async Task<bool> DisarmAsync()
        {
            lock (_gate) _stepsLeft = -1;
            await (_action ?? Task.CompletedTask);
            return IsSprung;
        }
    }
}
