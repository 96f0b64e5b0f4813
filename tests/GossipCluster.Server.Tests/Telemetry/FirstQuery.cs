using System.Text;

namespace GossipCluster.Node.Tests.Telemetry;

/// <summary>Runs a query, because a histogram is exported only after its first measurement.</summary>
internal static class FirstQuery
{
    public static async Task RunAsync(Uri node, CancellationToken cancel)
    {
        using var http = new HttpClient();
        using var type = new StringContent("""{"props":{"datatype":"set","indexes":["$key"]}}""", Encoding.UTF8, "application/json");
        using var created = await http.PutAsync(new Uri(node, "/types/measured"), type, cancel);
        created.EnsureSuccessStatusCode();
        await http.GetStringAsync(new Uri(node, "/types/measured/buckets/b/query?index=$key&timeout=0"), cancel);
    }
}
