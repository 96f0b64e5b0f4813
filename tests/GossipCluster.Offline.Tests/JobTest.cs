using GossipCluster.Extensions;

namespace GossipCluster.Offline.Tests;

/// <summary>Two laptops that have downloaded the document <c>job</c>.</summary>
public abstract class JobTest : DeviceTest
{
    protected OfflineBucket Ann { get; set; } = null!;

    protected OfflineBucket Bob { get; set; } = null!;

    /// <summary>The steps that the rule has seen.</summary>
    protected List<string> Seen { get; } = [];

    protected IEnumerable<string> ErrorsOfBob => Bob.FailedChanges().Select(failed => failed.Error);

    protected static async Task EditAsync(OfflineBucket laptop, params Action<Job>[] edits)
    {
        foreach (var edit in edits) await laptop.EditAsync("job", edit, cancel: Cancel);
    }

    protected async Task BeginAsync(OfflineStepSet? rule = null, string? stored = null)
    {
        if (rule is { } steps) UseRule(steps);
        if (stored is null) await Cluster.PutAsync("shop", "job", new Job(), cancel: Cancel);
        else await StoreAsync("job", stored);
        Ann = await StartSyncedAsync("ann");
        Bob = await StartSyncedAsync("bob");
    }

    /// <summary>The rule refuses each value with the word "rude".</summary>
    protected void UseRule(OfflineStepSet steps) => Access = OfflineAccess.Write.Refusing(steps, change =>
    {
        Assert.NotEmpty(change.Steps);
        Seen.AddRange(change.Steps.Select(step => step.ToString()));
        return change.Steps.Any(step => step.Value.ToString().Contains("rude", StringComparison.Ordinal)) ? "Be polite." : null;
    });

    /// <summary>Ann syncs first. Returns what Bob has afterwards.</summary>
    protected async Task<Job> SyncAsync()
    {
        await Ann.SyncAsync(Cancel);
        await Bob.SyncAsync(Cancel);
        Assert.Empty(Ann.FailedChanges());
        return (await Bob.ReadAsync<Job>("job", Cancel))!;
    }
}
