using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Commands.Catalog;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Tests;

/// <summary>Runs commands against nodes whose answers a test sets. It opens no sockets. The first node gets the command.</summary>
internal sealed class ScriptedCluster(params ScriptedNode[] nodes) : ICommandOutput
{
    private static readonly JsonSerializerOptions SnakeCase = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };

    private readonly List<string> _lines = [];

    /// <summary>Interrupts the command.</summary>
    public CancellationToken Cancel { get; init; } = TestContext.Current.CancellationToken;

    /// <summary>Is called with each line of progress.</summary>
    public Action<string>? OnProgress { get; set; }

    /// <summary>The estimate in every plan; null as from an older node.</summary>
    public MemoryPlan? Memory { get; init; }

    /// <summary>What every node answers at these paths.</summary>
    public Dictionary<string, Func<HttpResponseMessage>> Answers { get; } = new(StringComparer.Ordinal);

    public bool IsWatched { get; init; }

    /// <summary>What the person at the terminal answers; null if there is no terminal.</summary>
    public string? Typed { get; init; }

    /// <summary>The risks in every plan; null as from an older node.</summary>
    public string[]? Risks { get; init; }

    /// <summary>The paths of the requests that were not reads.</summary>
    public List<string> Changes { get; } = [];

    /// <summary>The exit code, and all output with the error.</summary>
    public async Task<(int Code, string Output)> RunAsync(string name, params (string Name, string Value)[] arguments)
    {
        var command =
            from palette in Palettes.All
            from one in palette.Commands
            where $"{palette.Name} {one.Name}".EndsWith(name, StringComparison.Ordinal)
            select one;
        var given = arguments.ToImmutableDictionary(argument => argument.Name, argument => ImmutableArray.Create(argument.Value));
        var options = new GossipClusterClientOptions { Nodes = [new Uri(nodes[0].Http)], Handler = () => new Handler(this) };
        using var client = new GossipClusterClient(options);
        try
        {
            var run = new CommandRun(client, this, isJson: false, given);
            var code = await command.Single().Handler(run, Cancel);
            return (code, string.Join('\n', _lines));
        }
        catch (CommandException failed)
        {
            return (failed.ExitCode, string.Join('\n', _lines.Append(failed.Message)));
        }
    }

    public Task<string?> AskAsync(string question, CancellationToken cancel) => Task.FromResult(Typed);

    public void Line(string text) => _lines.Add(text);

    public void Table(IReadOnlyList<string> headers, IReadOnlyList<IReadOnlyList<string>> rows) =>
        _lines.AddRange(rows.Select(row => string.Join(' ', row)));

    public void Progress(string text)
    {
        _lines.Add(text);
        OnProgress?.Invoke(text);
    }

    private HttpResponseMessage Answer(Uri address)
    {
        var node = nodes.Single(one => new Uri(one.Http).Port == address.Port);
        if (!node.Reachable) throw new HttpRequestException(HttpRequestError.ConnectionError, "Connection refused");
        if (node.RefusesToken) return new HttpResponseMessage(HttpStatusCode.Unauthorized) { Content = new StringContent("Bad token.") };
        if (Answers.TryGetValue(address.AbsolutePath, out var answer)) return answer();
        var body = BodyOf(node, address.Segments[^1]);
        return new HttpResponseMessage(body is null ? HttpStatusCode.NotFound : HttpStatusCode.OK)
        {
            Content = new StringContent(JsonSerializer.Serialize(body, SnakeCase)),
        };
    }

    private object? BodyOf(ScriptedNode node, string resource) => resource switch
    {
        "members" => new { Node = node.Name, Members = Describe("member", node), Left = Describe("left", node) },
        "types" => new { Types = new[] { new { Name = "sets", Datatype = "set", NVal = 3, Retired = false } } },
        "entropy" => node.Entropy(),
        "plan" => new
        {
            Places = 192,
            Moved = 48,
            MovedShare = 0.25,
            Moves = new[] { new { From = "n3", To = "n1", Places = 48 } },
            Memory,
            Risks,
        },
        "leave" or "join" or "weight" => new { Standing = resource == "leave" ? "left" : "member", Nodes = new[] { "n3" } },
        "self" => new
        {
            Node = node.Name,
            Now = DateTimeOffset.UtcNow,
            Disk = new { Folder = "/data", Trouble = node.DiskTrouble },
            node.FormsAlone,
            SeedCount = nodes.Length,
        },
        "handoff" => new
        {
            Standing = node.KnowsChange ? node.Standing : "member",
            RingVersion = "a",
            Outgoing = new { Replicas = node.Outgoing, Keys = node.Outgoing },
            Incoming = new { Replicas = 0 },
        },
        _ => null,
    };

    private IEnumerable<object> Describe(string standing, ScriptedNode asked) =>
        from node in nodes
        where node.Standing == standing
        select new { node.Name, node.Standing, node.Reachable, node.Http, node.Region, node.Zone, node.Removal, Self = node == asked };

    private sealed class Handler(ScriptedCluster cluster) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Method != HttpMethod.Get) cluster.Changes.Add(request.RequestUri!.AbsolutePath);
            return Task.FromResult(cluster.Answer(request.RequestUri!));
        }
    }
}

/// <summary>What one node of a <see cref="ScriptedCluster"/> says about itself.</summary>
internal sealed class ScriptedNode(int number, string standing = "member")
{
    public string Name => $"n{number}";

    public string Http => $"http://127.0.0.1:{number}";

    public string Standing => standing;

    public string? Region { get; set; }

    public string Zone { get; set; } = string.Empty;

    public bool Reachable { get; set; } = true;

    public bool RefusesToken { get; init; }

    /// <summary>What the other nodes plan for it.</summary>
    public RemovalAnswer? Removal { get; init; }

    public bool FormsAlone { get; init; }

    public bool KnowsChange { get; init; } = true;

    public int Outgoing { get; init; }

    /// <summary>Returns the next answer of <c>/cluster/entropy</c>; null for none.</summary>
    public Func<object?> Entropy { get; init; } = () => null;

    public string DiskTrouble { get; init; } = string.Empty;
}
