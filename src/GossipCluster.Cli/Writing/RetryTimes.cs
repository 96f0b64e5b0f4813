using System.Diagnostics;
using GossipCluster.Client;

namespace GossipCluster.Cli.Writing;

/// <summary>When a request or a Redis command is repeated.</summary>
/// <param name="Patience">For how long.</param>
/// <param name="Pause">The wait after a refusal.</param>
/// <param name="PauseWhenUncertain">The wait if a Redis command may still take effect. A node gives it up after 5 s.</param>
internal sealed record RetryTimes(TimeSpan Patience, TimeSpan Pause, TimeSpan PauseWhenUncertain)
{
    public static RetryTimes Default { get; } = new(TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(6));

    /// <summary>Runs requests again from their beginning while nodes are away or busy.</summary>
    /// <exception cref="GossipClusterException">The cluster refuses for another reason.</exception>
    /// <exception cref="CommandException">The trouble does not end.</exception>
    public async Task<T> RepeatAsync<T>(Func<Task<T>> requests, CancellationToken cancel)
    {
        for (long? failedAt = null; ; failedAt ??= Stopwatch.GetTimestamp())
        {
            try
            {
                return await requests();
            }
            catch (GossipClusterException failed) when (failed.Failure != Failure.Refused)
            {
                if (failedAt is { } first && Stopwatch.GetElapsedTime(first) >= Patience)
                {
                    var sentence = $"{failed.Sentence.TrimEnd().TrimEnd('.')}. To find the cause: gossip doctor";
                    throw new CommandException(sentence) { RefusalTitle = failed.Title };
                }

                await Task.Delay(Pause, cancel);
            }
        }
    }
}
