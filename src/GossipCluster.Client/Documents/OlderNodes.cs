using System.Diagnostics;
using System.Runtime.CompilerServices;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>Which steps and pointers an edit may have.</summary>
internal enum StepForm
{
    Current,

    /// <summary>Only what version 0.5 knows, for its nodes and for the rules of its endpoints.</summary>
    Older,
}

/// <summary>Sends older forms of an edit while a cluster has a node that refuses the current one.</summary>
internal static class OlderNodes
{
    // A document is no array, so this guard always holds. Like all guards, it brings an edit to the first primary.
    private const string NoElement = "/~=null";

    // Older steps check less, so the client should soon notice that the upgrade is complete. A try costs one refused request.
    private static readonly TimeSpan MemoryMax = TimeSpan.FromSeconds(2);

    private static readonly Refusals OfSteps = new();
    private static readonly Refusals OfFirstPrimary = new();
    private static readonly Refusals OfAdditions = new();

    /// <summary>Sends the current steps, or those of version 0.5.</summary>
    public static Task<TResult> SendAsync<TResult>(IGossipCluster client, Func<StepForm, Task<TResult>> send) =>
        OfSteps.SendAsync(client, () => send(StepForm.Current), () => send(StepForm.Older));

    /// <summary>Sends steps that may ask for the first primary. Version 0.6 needs a guard for that, which 0.5 refuses too.</summary>
    public static Task<TResult> SendAsync<TResult>(IGossipCluster client, DocumentSteps steps, Func<DocumentSteps, Task<TResult>> send) =>
        steps.WantsFirstPrimary ? OfFirstPrimary.SendAsync(client, () => send(steps), () => send(WithGuard(steps))) : send(steps);

    /// <summary>Sends edits with their limits and receipts, which version 0.6 refuses. The callback gets the form of each edit.</summary>
    public static Task<TResult> SendAsync<TResult>(
        IGossipCluster client, IEnumerable<DocumentSteps?> edits, Func<Func<DocumentSteps, DocumentSteps>, Task<TResult>> send) =>
        edits.Any(steps => steps is { HasAdditions: true })
            ? OfAdditions.SendAsync(client, () => send(steps => steps.WithAdditions()), () => send(steps => steps))
            : send(steps => steps);

    private static DocumentSteps WithGuard(DocumentSteps steps)
    {
        steps.WantsFirstPrimary = false;
        steps.ExpectMissing(NoElement);
        return steps;
    }

    /// <summary>Remembers when the cluster of each client has last refused one form.</summary>
    private sealed class Refusals
    {
        private readonly ConditionalWeakTable<IGossipCluster, StrongBox<long>> _refusedAt = [];

        /// <summary>Sends the current form, and the older one if the cluster refuses that or has just done so.</summary>
        /// <remarks>Such a cluster has refused every attempt, also one whose answer was lost. So at most one form takes effect.</remarks>
        public async Task<TResult> SendAsync<TResult>(IGossipCluster client, Func<Task<TResult>> sendCurrent, Func<Task<TResult>> sendOlder)
        {
            if (_refusedAt.TryGetValue(client, out var at) && Stopwatch.GetElapsedTime(at.Value) < MemoryMax) return await sendOlder();

            var (isUnderstood, result) = await TrySendAsync(sendCurrent);
            if (isUnderstood) return result!;

            // If this fails too, the first refusal may have had another cause.
            result = await sendOlder();
            _refusedAt.AddOrUpdate(client, new StrongBox<long>(Stopwatch.GetTimestamp()));
            return result;
        }

        /// <summary>A released node does not say which steps it knows. It only refuses the others.</summary>
        private static async Task<(bool IsUnderstood, TResult? Result)> TrySendAsync<TResult>(Func<Task<TResult>> send)
        {
            try
            {
                return (true, await send());
            }
            catch (GossipClusterException refused) when (refused.Title is Problem.OlderNodes or "bad-operation" or "bad-pointer")
            {
                return (false, default);
            }
        }
    }
}
