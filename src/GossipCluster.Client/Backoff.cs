using System.Net;

namespace GossipCluster.Client;

/// <summary>Random pauses that double after each failed attempt, so that competing clients take turns.</summary>
internal static class Backoff
{
    private const int PauseMillisecondsMax = 1000;

    /// <summary>Attempts count from 1, and the first does not wait.</summary>
    public static Task BeforeAsync(int attempt, CancellationToken cancel)
    {
        var longest = attempt == 1 ? 0 : (int)Math.Min(Math.Pow(2, attempt + 1), PauseMillisecondsMax);
        return Task.Delay(Random.Shared.Next(longest), cancel);
    }

    /// <summary>The error after the last conflict.</summary>
    public static GossipClusterException GiveUp(string what, int attempts) =>
        new(Failure.Refused, $"{what} has written nothing. In each of {attempts} attempts, another write changed what it had read.")
        {
            Status = HttpStatusCode.PreconditionFailed,
            Title = Problem.ConditionFailed,
        };
}
