using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;

namespace GossipCluster.Node.Embedding;

/// <summary>Takes the place of the <see cref="EmbeddedNode"/> in a test. Of the node's settings, it uses only the bucket types.</summary>
internal sealed class ReplacedNode(InMemoryNode node, IOptions<GossipClusterOptions> options, ILoggerFactory loggers) : IApplicationNode
{
    private DeclaredTypes? _types;

    public Task ServeAsync(HttpContext http) => node.Api(http);

    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        List<string> errors = [];
        var declared = DeclaredType.ReadAll(options.Value.BucketTypes, errors);
        if (errors.Count > 0) throw new OptionsValidationException(Options.DefaultName, typeof(GossipClusterOptions), errors);

        _types = new DeclaredTypes(declared, node.Schema, node.Declarations, loggers.CreateLogger("GossipCluster.Node"));
        await _types.CreateMissingAsync(cancellationToken);
        await _types.AddIndexesAsync(cancellationToken);
        _types.ReportDifferences();
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var readiness = await node.Client.ReadinessAsync(cancellationToken);
        return readiness.IsReady && _types is not null
            ? _types.HealthOf(readiness.Sentence)
            : new HealthCheckResult(context.Registration.FailureStatus, readiness.Sentence);
    }
}
