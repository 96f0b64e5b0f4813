using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Atomic buckets, bitmaps and places in a <see cref="Recording"/>. Reading them all needs a majority.</summary>
internal static class AtomicSample
{
    public const string FileName = "atomic.txt";

    private const string Arrow = " => ";
    private const string Bucket = "/types/accounts/buckets/b";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    // The # stands for the name of the sample. The move that times out leaves its record in the log.
    private static readonly string[] Writes =
    [
        "MULTI; INCRBY #:ann -5; INCRBY #:bob 5; EXEC",
        "RPUSH #:todo a b c; LMOVE #:todo #:doing LEFT RIGHT; LINSERT #:todo BEFORE c x",
        "XADD #:stream 1-1 job a; XADD #:stream 2-1 job b; XADD #:stream 3-1 job c; XDEL #:stream 3-1",
        "BLMOVE #:empty #:doing LEFT RIGHT 0.5",
        "XGROUP CREATE #:jobs idle 0 MKSTREAM; XADD #:jobs 1-1 job a; XADD #:jobs 2-1 job b; XADD #:jobs 3-1 job c; XADD #:jobs 4-1 job d",
        "XGROUP CREATE #:jobs workers 0; XREADGROUP GROUP workers ann COUNT 3 STREAMS #:jobs >; XACK #:jobs workers 1-1; XDEL #:jobs 1-1",
        "XCLAIM #:jobs workers bob 0 3-1; XGROUP CREATECONSUMER #:jobs workers eve",
        "SETBIT #:bits 20000000 1; BITFIELD #:bits INCRBY u16 4090 999",
        "SELECT 3; SET #:bits abc; SETBIT #:bits 6 1; SETBIT #:bits 9000 1",
        "SELECT 3; SETBIT #:cleared 5 1; DEL #:cleared; SETBIT #:cleared 1 1",
        "SELECT 3; GEOADD #:bikes 13.405 52.52 b1 13.45 52.5 b2",
    ];

    private static readonly string[] Reads =
    [
        "MGET #:ann #:bob",
        "LRANGE #:todo 0 -1; LRANGE #:doing 0 -1",
        "XRANGE #:stream - +",
        "XINFO STREAM #:jobs FULL",
        "BITCOUNT #:bits; STRLEN #:bits; BITFIELD_RO #:bits GET u16 4090",
        "SELECT 3; GETRANGE #:bits 0 2; BITPOS #:bits 1 3; GET #:cleared",
        "SELECT 3; GEOSEARCH #:bikes FROMLONLAT 13.4 52.52 BYRADIUS 9 km ASC WITHDIST",
    ];

    public static Task CreateTypeAsync(ClusterNode node) =>
        node.ChangeAsync(HttpMethod.Put, "/types/accounts", """{"props":{"datatype":"counter","atomic":true}}""");

    /// <summary>Writes through all nodes, so that some requests are forwarded.</summary>
    public static async Task WriteAsync(ProcessCluster cluster, string name)
    {
        var batch = $$"""{"operations":[{"key":"{{name}}-ann","op":-5},{"key":"{{name}}-bob","op":5}]}""";
        foreach (var node in cluster) await node.ChangeAsync(HttpMethod.Post, $"{Bucket}/batch", batch, Guid.CreateVersion7());

        await WaitForMajorityAsync(cluster[0]);
        foreach (var (index, write) in Writes.Index())
        {
            var replies = await cluster[index % 3].RedisAsync(CommandsOf(name, write));
            Assert.DoesNotContain(replies.Split("; "), reply => reply.StartsWith('-'));
        }
    }

    public static async Task SaveAtomicAnswersAsync(this Recording recording, ClusterNode node, string[] names)
    {
        List<string> lines = [];
        foreach (var name in names)
        {
            string[] requests = [.. Reads.Select(read => CommandsOf(name, read)), PathOf($"{name}-ann"), PathOf($"{name}-bob")];
            foreach (var request in requests) lines.Add(request + Arrow + await AskAsync(node, request));
        }

        foreach (var path in SearchSample.Reads) lines.Add(path + Arrow + await AskAsync(node, path));
        recording.Save(FileName, lines);
    }

    /// <summary>Asserts that the cluster has the recorded data. Releases before 0.4 have none.</summary>
    public static async Task AssertAtomicAnswersAsync(this Recording recording, ClusterNode node)
    {
        if (recording.Lines(FileName) is not [_, ..] lines) return;
        await WaitForMajorityAsync(node);
        foreach (var line in lines)
        {
            var request = line.Split(Arrow)[0];
            Assert.Equal(line, request + Arrow + await AskAsync(node, request));
        }
    }

    /// <summary>A stream knows the id of its deleted last entry, and a move takes the next job.</summary>
    public static async Task AssertWritesBuildOnTheDataAsync(ClusterNode node, string name)
    {
        Assert.Equal("+OK; 3-2", await node.RedisAsync(CommandsOf(name, "XADD #:stream 3-* job d")));
        Assert.Equal("+OK; b", await node.RedisAsync(CommandsOf(name, "LMOVE #:todo #:doing LEFT RIGHT")));
    }

    /// <summary>A group delivers only the entry that it has not delivered, and a bit write keeps the recorded bits.</summary>
    public static async Task AssertGroupsAndBitsGoOnAsync(ClusterNode node, string name)
    {
        var read = await node.RedisAsync(CommandsOf(name, "XREADGROUP GROUP workers eve STREAMS #:jobs >"));
        Assert.Matches("^[^-]*4-1[^-]*$", read);
        Assert.Equal("+OK; :3", await node.RedisAsync(CommandsOf(name, "XACK #:jobs workers 1-1 2-1 3-1 4-1")));
        Assert.Equal("+OK; :0; :10", await node.RedisAsync(CommandsOf(name, "SETBIT #:bits 0 1; BITCOUNT #:bits")));
    }

    private static Task WaitForMajorityAsync(ClusterNode node) =>
        Eventually.EqualAsync("+OK; :0", _ => node.RedisAsync("SELECT 16; EXISTS none"), Patience, TestContext.Current.CancellationToken);

    private static async Task<string> AskAsync(ClusterNode node, string request)
    {
        if (!request.StartsWith('/')) return await node.RedisAsync(request);
        var reply = await node.GetAsync(request);
        return reply.Body;
    }

    private static string CommandsOf(string name, string commands) => $"SELECT 16; {commands.Replace("#", name, StringComparison.Ordinal)}";

    private static string PathOf(string key) => $"{Bucket}/datatypes/{key}?include_context=false";
}
