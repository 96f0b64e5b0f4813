using System.Runtime.CompilerServices;
using System.Text.Json;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using GossipCluster.Commands.Nodes;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Cli.Transfer;

/// <summary>Reads all keys of an atomic bucket as they are at one moment, so that an export has only whole transactions.</summary>
internal sealed class Snapshots(GossipClusterClient node)
{
    // A node may need this long to catch up before its first line.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private MemberRoute[]? _routes;

    /// <exception cref="GossipClusterException">No primary of the bucket has sent all keys.</exception>
    public async IAsyncEnumerable<FileKey> ReadAsync(
        StoredType type, string bucket, string prefix, [EnumeratorCancellation] CancellationToken cancel)
    {
        var path = $"/types/{Uri.EscapeDataString(type.Name)}/buckets/{Uri.EscapeDataString(bucket)}";
        using var source = await OpenAsync(path, cancel);
        using var lines = new StreamReader(await source.Response.Content.ReadAsStreamAsync(cancel));
        while (await NextAsync(lines, cancel) is var line && !line.TryGetProperty("end", out _))
        {
            var key = line.TextOf("key");
            if (!key.StartsWith(prefix, StringComparison.Ordinal)) continue;
            if (type.Datatype == "map" && IsTooLarge(line)) throw TooLarge(type, bucket, key);

            yield return Batches.KeyOf(type, bucket, key, line) with { IsAtomic = true };
        }
    }

    /// <summary>The error of an export for a key that cannot be read whole.</summary>
    public static CommandException TooLarge(StoredType type, string bucket, string key) =>
        new($"{type.Name}/{bucket}/{key} is too large for a line of an export. Copy it with gossip backup.");

    private static bool IsTooLarge(JsonElement line) =>
        line.GetProperty("value") is { ValueKind: JsonValueKind.Object } map && map.TryGetProperty($"{Placeholder.FlagName}_flag", out _);

    /// <summary>Asks the given node, and if that is no primary or cannot answer, each primary.</summary>
    private async Task<Source> OpenAsync(string path, CancellationToken cancel)
    {
        GossipClusterException? failure = null;
        await foreach (var url in AddressesAsync(path, cancel))
        {
            var client = node.ForOther(url, Timeout);
            try
            {
                var response =
                    await client.SendAsync(HttpMethod.Get, $"{path}/snapshot", null, HttpCompletionOption.ResponseHeadersRead, cancel);
                return new Source(client, response);
            }
            catch (GossipClusterException failed)
            {
                client.Dispose();
                if (failed.Failure == Failure.Refused) throw;

                // A node that has answered knows more about the cause than a refused connection, direct or through another node.
                var hasAnswered = failed is { Status: not null, Title: not "member-unreachable" };
                if (hasAnswered || failure?.Status is null) failure = failed;
            }
        }

        throw failure!;
    }

    private async IAsyncEnumerable<Uri> AddressesAsync(string path, [EnumeratorCancellation] CancellationToken cancel)
    {
        yield return node.Nodes[0];

        var replicas = (await node.GetAsync($"{path}/keys/any/replicas", cancel)).GetProperty("replicas").EnumerateArray();
        var primaries = replicas.Select(replica => replica.TextOf("node")).ToHashSet(StringComparer.Ordinal);

        // Finding routes can take seconds, so it is not repeated for each bucket.
        if (_routes is null || !primaries.IsSubsetOf(_routes.Select(route => route.Node)))
            _routes = await MemberRoutes.FindAllAsync(node, cancel);
        foreach (var route in _routes)
        {
            if (primaries.Contains(route.Node)) yield return route.Address;
        }
    }

    private static async Task<JsonElement> NextAsync(StreamReader lines, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(Timeout);
        try
        {
            var line = await lines.ReadLineAsync(deadline.Token) ?? throw new EndOfStreamException();
            return JsonSerializer.Deserialize<JsonElement>(line, KeyContent.Json);
        }
        catch (Exception lost) when (lost is IOException or HttpRequestException or JsonException or OperationCanceledException
            && !cancel.IsCancellationRequested)
        {
            throw new GossipClusterException(Failure.Unavailable, "The node stopped in the middle of an answer.", lost);
        }
    }

    private sealed record Source(GossipClusterClient Client, HttpResponseMessage Response) : IDisposable
    {
        public void Dispose()
        {
            Response.Dispose();
            Client.Dispose();
        }
    }
}
