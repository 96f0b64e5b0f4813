using System.Text.Json;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Cli.Backup;

/// <summary>A restore writes every document, whatever unique indexes say. Afterwards it names those that share a value.</summary>
internal sealed class RestoredDuplicates(GossipClusterClient node, Action<string> progress)
{
    /// <summary>True for the properties of a type that has a unique index.</summary>
    public static bool ArePossibleIn(JsonElement props) => IndexWait.IndexesIn(props).Any(IndexDefinition.IsUnique);

    /// <summary>Looks in one bucket, or without one in all buckets of the type.</summary>
    public async Task ReportAsync(string type, string? bucket, CancellationToken cancel)
    {
        var inBucket = bucket is null ? null : $"/buckets/{Uri.EscapeDataString(bucket)}";
        var path = $"/types/{Uri.EscapeDataString(type)}{inBucket}/duplicates";
        try
        {
            var found = (await node.GetAsync(path, cancel)).GetProperty("duplicates").EnumerateArray().ToList();
            foreach (var one in found)
            {
                var fault = one.TextOf("other") is [_, ..] other ? $"the same value as '{other}'" : "too many or too long values";
                progress($"Warning: '{one.TextOf("key")}' in {type}/{one.TextOf("bucket")} has {fault} in {one.TextOf("index")}.");
            }

            if (found.Count > 0) progress($"Change or delete these documents. To see whether there are more, send: GET {path}");
        }
        catch (GossipClusterException failed)
        {
            progress($"Warning: the keys are written, but the search for duplicates has failed. Send GET {path}. {failed.Message}");
        }
    }
}
