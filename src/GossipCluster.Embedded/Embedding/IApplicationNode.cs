using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace GossipCluster.Node.Embedding;

/// <summary>The node of an application: an <see cref="EmbeddedNode"/>, or in a test a <see cref="ReplacedNode"/>.</summary>
internal interface IApplicationNode : IHostedLifecycleService, IHealthCheck
{
    /// <summary>Serves a request with all permissions. The application has decided who may send it.</summary>
    Task ServeAsync(HttpContext http);

    Task IHostedService.StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedService.StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
