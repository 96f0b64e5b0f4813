using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace GossipCluster.Client;

/// <summary>Which steps and pointers an edit may have.</summary>
internal enum StepForm
{
    Current,

    /// <summary>Only what version 0.5 knows, for its nodes and for the rules of its endpoints.</summary>
    Older,
}

/// <summary>Sends the steps of version 0.5 while a cluster has a node of that version.</summary>
internal static class OlderNodes
{
    // Older steps check less, so the client should soon notice that the upgrade is complete. A try costs one refused request.
    private static readonly TimeSpan MemoryMax = TimeSpan.FromSeconds(2);

    private static readonly ConditionalWeakTable<IGossipCluster, StrongBox<long>> RefusedAt = [];

    /// <summary>Sends the current form, and the older one if the cluster refuses that or has just done so.</summary>
    /// <remarks>Such a cluster has refused every attempt, including one whose answer was lost. So at most one form takes effect.</remarks>
    public static async Task<TResult> SendAsync<TResult>(IGossipCluster client, Func<StepForm, Task<TResult>> send)
    {
        if (RefusedAt.TryGetValue(client, out var at) && Stopwatch.GetElapsedTime(at.Value) < MemoryMax) return await send(StepForm.Older);

        try
        {
            return await send(StepForm.Current);
        }
        catch (GossipClusterException refused) when (refused.Title is Problem.OlderNodes or "bad-operation" or "bad-pointer")
        {
            // If this fails too, the first refusal may have had another cause.
            var result = await send(StepForm.Older);
            RefusedAt.AddOrUpdate(client, new StrongBox<long>(Stopwatch.GetTimestamp()));
            return result;
        }
    }
}
