namespace GossipCluster.Node.Http.Server;

/// <summary>What the OpenAPI document says beside the comments of the endpoint methods. GossipCluster.Node writes the document.</summary>
internal static class OpenApi
{
    /// <summary>The sections of the document, in their order.</summary>
    public static readonly Section[] Sections =
    [
        new() { Name = "Data", Description = "Read, change, delete and watch data. You can send any request to any node. Buckets and keys are created on first use." },
        new() { Name = "Keys and buckets", Description = "List keys and buckets. Every node scans all of its keys for this, so do not use it in applications." },
        new() { Name = "Bucket types and properties", Description = "The data type, number of replicas and quorums of buckets." },
        new() { Name = "Node", Description = "The state of the node that answers." },
        new() { Name = "Cluster", Description = "The members, and how the data is spread over them." },
        new() { Name = "Repair and audit", Description = "Differences between replicas, and their repair." },
        new() { Name = "Commands", Description = "The commands of the command line `gossip`, over HTTP." },
    ];

    /// <summary>The descriptions of parameters, by name.</summary>
    public static readonly Dictionary<string, string> Parameters = new(StringComparer.Ordinal)
    {
        ["type"] = "A bucket type: `counters`, `sets`, `gsets`, `hlls`, `limits`, `maps`, `registers`, `flags`, `lists`, `sortedsets`,"
            + " `documents`, or one that you created.",
        ["bucket"] = "Any text, 1 to 1,024 bytes of UTF-8, percent-encoded.",
        ["key"] = "Any text, 1 to 1,024 bytes of UTF-8, percent-encoded.",
        ["r"] = "How many replicas must answer a read: an integer, `one`, `quorum`, `all` or `default`. Fallback nodes count too."
            + " With `decide`, the read is linearizable, and needs a majority of the primaries.",
        ["pr"] = "How many primaries must answer a read. If too few are reachable, the answer is 503.",
        ["w"] = "On how many nodes a write must be before it is acknowledged. Fallback nodes count too."
            + " With `decide`, the write is linearizable, and needs a majority of the primaries.",
        ["dw"] = "On how many disks a write must be before it is acknowledged.",
        ["pw"] = "On how many primaries a write must be before it is acknowledged. If too few are reachable, the answer is 503.",
        ["regions"] = "With `all`, a request also waits for `w` or `r` primaries in every other region. With `local`, only for its own.",
        ["node_confirms"] = "On how many different nodes a write must be before it is acknowledged.",
        ["n_val"] = "The number of replicas from which `quorum` and `all` are calculated. Default: the n_val of the bucket type.",
        ["timeout"] = "The time limit in milliseconds; 0 for the longest that the node allows.",
        ["ttl"] = "In how many seconds the key expires, whatever it was before; 0 for never.",
        ["returnbody"] = "`true`: the answer to a write contains the new value.",
        ["include_context"] = "`false`: the JSON of the answer has no context. The header still has it.",
        ["read_repair"] = "`blocking`: answer only when replicas with an old value are repaired.",
        ["value"] = "`multi`: a register is an array of all concurrently written values, the winner first.",
        ["view"] = "`full`: a read also returns when the key expires, and shows a key of Redis clients as its Redis value.",
        ["start"] = "For a list or sorted set: the rank of the first element to return. 0 is the first one, and -1 the last.",
        ["stop"] = "For a list or sorted set: the rank of the last element to return.",
        ["min_score"] = "For a sorted set: the lowest score to return. `(5` excludes 5. `start` and `stop` count within these scores.",
        ["max_score"] = "For a sorted set: the highest score to return. `(5` excludes 5.",
        ["descending"] = "`true`: the order is reversed.",
        ["large"] = "`true`: the batch is one replacement. It can be as large as `http-server.bodies-bytes-max`, and take ten minutes.",
        ["context"] = "A context from an earlier answer. The value is at least as new as that answer.",
        ["If-Match"] = "Write only if the key has this `ETag`, or with `*` if it exists. Otherwise the answer is 412. Implies `w=decide`.",
        ["If-None-Match"] = "`*`: write only if the key does not exist. Otherwise the answer is 412. Implies `w=decide`.",
        ["keys"] = "`true`: all keys in one object. `stream`: one object for each part, an empty one last.",
        ["buckets"] = "`true`: all buckets in one object. `stream`: one object for each part, an empty one last.",
        ["prefix"] = "Only names, or in a query only strings, that start with this text.",
        ["limit"] = "At most this number of names, in no particular order. For queries and devices: the size of a page, 1 to 1,000.",
        ["index"] = "One of the `indexes` of the bucket type: a JSON pointer such as `/customer`, or `$key`.",
        ["eq"] = "Only this value. `42` is a number and `\"42\"` a string. Text that is no JSON needs no quotes, and keys never have any.",
        ["from"] = "Only this value and greater ones of its kind, written as for `eq`.",
        ["above"] = "Like `from`, without the value itself.",
        ["to"] = "Only this value and lesser ones of its kind, written as for `eq`.",
        ["below"] = "Like `to`, without the value itself.",
        ["after"] = "The `next` of the previous page.",
        ["values"] = "`false`: a query returns only keys.",
        ["user"] = "The user of a device, as the application names them: up to 256 bytes.",
        ["device"] = "The name of a device.",
        ["devices_max"] = "How many devices the user may have in this bucket, 1 to 10,000. Default: 100.",
        ["snapshot"] = "`true`: report all existing keys first. The first position marks their end.",
    };

    /// <summary>Maps a resource for GET and HEAD.</summary>
    public static RouteHandlerBuilder MapRead(this IEndpointRouteBuilder routes, string pattern, Delegate handler) =>
        routes.MapMethods(pattern, [HttpMethods.Get, HttpMethods.Head], handler);

    /// <summary>Lists query parameters that the handler reads itself.</summary>
    public static RouteHandlerBuilder WithQuery(this RouteHandlerBuilder endpoint, params string[] names) => endpoint.WithMetadata(new QueryParameters(names));

    /// <summary>Says that the handler checks the headers of conditional writes. Other changes refuse them.</summary>
    public static RouteHandlerBuilder WithConditions(this RouteHandlerBuilder endpoint) =>
        endpoint.WithMetadata(new RequestHeaders(["If-Match", "If-None-Match"]));

    /// <summary>True after <see cref="WithConditions"/>.</summary>
    public static bool TakesConditions(this Endpoint endpoint) =>
        endpoint.Metadata.OfType<RequestHeaders>().Any(headers => headers.Names is ["If-Match", ..]);

    /// <summary>Shows bodies that the handler reads itself.</summary>
    public static RouteHandlerBuilder WithExamples(this RouteHandlerBuilder endpoint, params (string Name, string Json)[] examples) =>
        endpoint.WithMetadata(new RequestExamples(examples));

    internal readonly record struct Section(string Name, string Description);

    internal sealed record QueryParameters(string[] Names);

    internal sealed record RequestHeaders(string[] Names);

    internal sealed record RequestExamples((string Name, string Json)[] All);
}
