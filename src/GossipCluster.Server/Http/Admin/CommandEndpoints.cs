using System.Collections.Immutable;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using GossipCluster.Client;
using GossipCluster.Commands;
using GossipCluster.Commands.Catalog;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node.Http.Admin;

/// <summary>Runs the commands of <c>gossip</c> on this node, for clients that have only HTTP.</summary>
internal sealed partial class CommandEndpoints(HttpOptions options, RequestBodies bodies, IHostApplicationLifetime process, AuditLog audit, ILogger<CommandEndpoints> log, HttpCertificate? certificates = null)
{
    private const int BodyBytesMax = 1 << 20;
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);
    private static readonly JsonSerializerOptions Web =
        new(JsonSerializerDefaults.Web) { TypeInfoResolver = Answer.Options.TypeInfoResolver };

    private int _running;

    public void Map(IEndpointRouteBuilder routes)
    {
        var commands = routes.MapGroup("/commands").WithTags("Commands").RequireAuthorization(AccessRules.AnyToken);
        commands.MapRead(string.Empty, List);
        commands.MapPost("/{palette}/{command}", RunAsync).WithMetadata(RequestKind.Command).AddEndpointFilter<StreamGuard>().WithExamples(("two levels of actors", """{"arguments":{"--depth":"2"}}"""), ("no arguments", "{}"));
    }

    /// <summary>List the commands</summary>
    /// <remarks>The commands of `gossip` with their arguments. Request `text/plain` for a readable list.</remarks>
    internal static IResult List(HttpContext http)
    {
        http.Response.Headers.Vary = "Accept";
        if (Negotiation.Prefers(http.Request, "text/plain", Negotiation.Json)) return new Answer(StatusCodes.Status200OK, "text/plain", Encoding.UTF8.GetBytes(ListAsText()));
        if (!Negotiation.AcceptsJson(http.Request)) return Refusal.NotAcceptable;
        return Answer.Json(new
        {
            Palettes = Palettes.All.Select(palette => new
            {
                palette.Name,
                palette.Description,
                Commands = palette.Commands.Select(command => new
                {
                    command.Name,
                    command.Description,
                    Stream = command.IsStream,
                    Path = $"/commands/{palette.Name}/{command.Name}",
                    Arguments = command.Arguments.Select(argument => new
                    {
                        argument.Name,
                        argument.Aliases,
                        argument.Description,
                        Kind = argument.Kind.ToString().ToLowerInvariant(),
                        Required = argument.IsRequired,
                        Repeated = argument.IsRepeated,
                        argument.Choices,
                    }),
                }),
            }),
        });
    }

    /// <summary>Run a command on this node</summary>
    /// <remarks>
    /// Runs the same command as `gossip`, with the permissions of the caller, and sends its output line by line. The last line is `# exit 0`, with the exit code. Other lines that start with `# ` are progress or errors
    /// and not part of the result. If the Accept header prefers JSON, each line is JSON and the last one is `{"exit":0}`. The command stops when the client disconnects.
    /// </remarks>
    internal async Task<IResult> RunAsync(string palette, string command, HttpContext http)
    {
        var definition = Palettes.All.FirstOrDefault(known => known.Name == palette)?.Commands.FirstOrDefault(known => known.Name == command);
        if (definition is null) return new Refusal(404, "unknown-command", $"There is no command '{palette} {command}'. To list the commands: GET /commands");
        using var body = await bodies.ReadAsync(http, BodyBytesMax);
        if (body.Refusal is { } badBody) return badBody;
        if (ReadArguments(definition, body.Bytes, out var given) is { } badArguments) return badArguments;
        try
        {
            if (Interlocked.Increment(ref _running) > options.CommandsMax)
                return Refusal.Again("too-many-commands", $"{options.CommandsMax} commands are already running on this node. Stop one, or use another node.", TimeSpan.FromSeconds(5));
            await ExecuteAsync(http, $"{palette} {command}", definition, given);
            return Results.Empty;
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }

    private async Task ExecuteAsync(HttpContext http, string name, CommandDefinition command, ImmutableDictionary<string, ImmutableArray<string>> given)
    {
        var isJson = Negotiation.Prefers(http.Request, Negotiation.Json, "text/plain") || Negotiation.Prefers(http.Request, Negotiation.JsonLines, "text/plain");
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, process.ApplicationStopping);
        ends.CancelAfter(options.CommandTimeMax);
        var output = new CommandOutput(isJson, ends);
        Answer.Begin(http, isJson ? Negotiation.JsonLines : "text/plain");

        // A client that stops reading loses its place after this time.
        using var unread = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted);
        unread.CancelAfter(options.CommandTimeMax + RequestTimeout);
        var sending = output.SendAsync(http.Response.BodyWriter, unread.Token);

        using var node = new GossipClusterClient(new GossipClusterClientOptions
        {
            Nodes = [AddressOf(http)],
            RequestTimeout = RequestTimeout,
            Token = TokenAuthentication.TextOf(http.Request.Headers.Authorization.ToString()),
            CertificateCheck = certificates is null ? null : certificates.Accepts,
        });
        var (code, error) = await CarryOutAsync(command, new CommandRun(node, output, isJson, given), ends.Token);
        audit.Add(http, $"the command '{name}'", $"exit code {code}");
        output.End(code, error);
        await sending;
        if (unread.IsCancellationRequested) http.Abort();
    }

    private async Task<(int Code, string? Error)> CarryOutAsync(CommandDefinition command, CommandRun run, CancellationToken cancel)
    {
        try
        {
            return (await command.Handler(run, cancel), null);
        }
        catch (CommandException failed)
        {
            return (failed.ExitCode, failed.Message);
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            return (Commands.ExitCode.Interrupted, process.ApplicationStopping.IsCancellationRequested
                ? "The node is stopping. Use another node."
                : $"The node stopped the command. A command may run for {options.CommandTimeMax} (gossip-cluster.http-server.command-time-max), and the client must read its output.");
        }
        catch (Exception failed)
        {
            // The answer has started, so its last line must report the failure.
            LogFault(failed, command.Name);
            return (Commands.ExitCode.Failed, "An internal error occurred in this node and was logged.");
        }
    }

    /// <summary>The address at which the client reached this node. It is certain to work.</summary>
    private static Uri AddressOf(HttpContext http)
    {
        var address = http.Connection.LocalIpAddress ?? IPAddress.Loopback;
        if (address.IsIPv4MappedToIPv6) address = address.MapToIPv4();
        return new Uri($"{http.Request.Scheme}://{new IPEndPoint(address, http.Connection.LocalPort)}");
    }

    /// <summary>Parses the arguments in <c>{"arguments":{"--depth":"2"}}</c>.</summary>
    private static Refusal? ReadArguments(CommandDefinition command, ReadOnlyMemory<byte> body, out ImmutableDictionary<string, ImmutableArray<string>> given)
    {
        given = ImmutableDictionary<string, ImmutableArray<string>>.Empty;
        try
        {
            var request = body.IsEmpty ? new CommandRequest() : JsonSerializer.Deserialize<CommandRequest>(body.Span, Web);
            var named = request?.Arguments?.Select(argument => KeyValuePair.Create(argument.Key, TextsOf(argument.Value))).ToList() ?? throw new JsonException("There are no arguments.");
            return GivenArguments.Read(command, named, out given) is { } wrong ? new Refusal(400, "bad-arguments", wrong) : null;
        }
        catch (JsonException wrong)
        {
            return new Refusal(400, "bad-arguments", $"Arguments must be a JSON object of the form {{\"arguments\":{{\"--depth\":\"2\"}}}}. {wrong.Message}");
        }
    }

    private static ImmutableArray<string> TextsOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Array => [.. value.EnumerateArray().SelectMany(one => TextsOf(one))],
        JsonValueKind.String => [value.GetString()!],
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => [value.GetRawText()],
        _ => throw new JsonException("Each value is a string, a number, true, false, or an array of these."),
    };

    private static string ListAsText()
    {
        var text = new StringBuilder();
        foreach (var palette in Palettes.All)
        {
            text.Append(palette.Name).Append(": ").Append(palette.Description).Append('\n');
            foreach (var command in palette.Commands)
            {
                text.Append("  POST /commands/").Append(palette.Name).Append('/').Append(command.Name).Append("  ").Append(command.Description).Append('\n');
                foreach (var argument in command.Arguments) text.Append("    ").Append(argument.Name).Append(argument.IsRequired ? "  (required) " : "  ").Append(argument.Description).Append('\n');
            }
        }

        return text.ToString();
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "The command '{Command}' failed because of a bug. Report it with this stack trace")]
    private partial void LogFault(Exception error, string command);

    [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
    private sealed record CommandRequest
    {
        public Dictionary<string, JsonElement>? Arguments { get; init; } = [];
    }
}
