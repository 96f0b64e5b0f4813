using System.Net;
using System.Text.Json;
using GossipCluster.Client;

namespace GossipCluster.Cli.Kubernetes;

/// <summary>Tells the cluster that backups are scheduled. The backup's own pod cannot do that if it never starts.</summary>
internal static class BackupAnnouncement
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    public static async Task SendAsync(CommandRun run, long overdueHours, CancellationToken cancel)
    {
        var body = JsonSerializer.Serialize(new { overdue_hours = overdueHours });
        while (true)
        {
            try
            {
                var self = await run.Node.GetAsync("/cluster/self", cancel);
                var hasBackup = self.TryGetProperty("last_backup", out var last);
                if (hasBackup && last.GetProperty("overdue_hours").GetInt64() == overdueHours) return;

                using var answer = await run.Node.SendAsync(HttpMethod.Post, "/cluster/backup/expected", body, cancel: cancel);
                return;
            }
            catch (GossipClusterException failed) when (failed.Status != HttpStatusCode.BadRequest)
            {
                // The same upgrade may still be replacing nodes that do not have this route.
                run.Output.Progress($"Waiting for a node that records the schedule of backups. {failed.Sentence}");
                await Task.Delay(RetryInterval, cancel);
            }
        }
    }
}
