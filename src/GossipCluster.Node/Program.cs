using GossipCluster.Node;

GossipCluster.Commands.StandardStreams.UseUnicode();
if (args is [NodeCommand.HealthFlag]) return await HealthProbe.RunAsync(Environment.GetEnvironmentVariable(NodeCommand.HttpVariable));

var command = NodeCommand.Create(async (parsed, cancel) =>
{
    List<string> errors = [];
    if (NodeCommand.Load(parsed, Environment.GetEnvironmentVariables(), errors) is not { } settings) return Complain(errors);

    NodeProcess.TuneSockets(settings);

    // Recorded before anything can fail, so that restart loops of a node that fails at once are detected too.
    StartHistory.Add(settings.Options.Data, DateTimeOffset.UtcNow);
    if (Preflight.ErrorsOf(settings.Options).ToList() is { Count: > 0 } obstacles) return Complain(obstacles, ExitCode.Failed);

    return await NodeProcess.RunAsync(settings, cancel);
});

var result = command.Parse(args);
if (result.Errors.Count > 0) return Complain(result.Errors.Select(error => error.Message));

// The host handles SIGTERM and Ctrl-C and stops the node in order.
var exitCode = await result.InvokeAsync(new() { ProcessTerminationTimeout = null, EnableDefaultExceptionHandler = false });

// A plain return would wait for the threads of an ActorSystem that did not stop in order.
Environment.Exit(exitCode);
return exitCode;

static int Complain(IEnumerable<string> errors, int exitCode = ExitCode.BadOptions)
{
    foreach (var error in errors) Console.Error.WriteLine(GossipCluster.Commands.Printable.Line(error));
    return exitCode;
}

/// <summary>Declared here because the SDK would make it public, and it would then collide with the program of an application.</summary>
internal sealed partial class Program;
