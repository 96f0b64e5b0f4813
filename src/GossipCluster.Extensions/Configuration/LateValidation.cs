using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace GossipCluster.Extensions.Configuration;

// Only a replacement with the obsolete interface keeps the host from running the asynchronous validators itself.
#pragma warning disable SYSLIB0066

/// <summary>Runs the checks of <c>ValidateOnStart</c> when the configuration has the values from the store.</summary>
/// <remarks>
/// The host creates its hosted services, validates, and only then starts them. A node inside the application is one of these services, so
/// the values cannot be fetched earlier. This service starts after the mirrors and before the services of the application.
/// </remarks>
internal sealed class LateValidation(IStartupValidator validator, IServiceProvider services) : IStartupValidator, IHostedService
{
    private bool _isHostStarting;

    public static void AddTo(IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(LateValidation))) return;

        // The validator of .NET is internal, and only this call registers it.
        services.AddOptions<NoOptions>().ValidateOnStart();
        var replaced = ReplacedService.Take<IStartupValidator>(services);
        services.AddSingleton(provider => new LateValidation(replaced.From(provider), provider));
        services.AddSingleton<IStartupValidator>(provider => provider.GetRequiredService<LateValidation>());
        services.Insert(0, ServiceDescriptor.Singleton<IHostedService>(provider =>
        {
            var validation = provider.GetRequiredService<LateValidation>();
            validation._isHostStarting = true;
            return validation;
        }));
    }

    public void Validate()
    {
        if (!_isHostStarting) validator.Validate();
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _isHostStarting = false;
        try
        {
            await ValidateAsync(cancellationToken);
        }
        catch (Exception)
        {
            // The values may be from a file, which can lack a setting that a new version of the application requires.
            var mirrors = services.GetServices<IHostedService>().OfType<BucketMirror>();
            await Task.WhenAll(mirrors.Select(mirror => mirror.WaitForValuesAsync(cancellationToken)));
            await ValidateAsync(cancellationToken);
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Runs the validators that the host would have run.</summary>
    private async Task ValidateAsync(CancellationToken cancel)
    {
        if (validator is not IAsyncStartupValidator)
        {
            validator.Validate();
            return;
        }

        foreach (var asynchronous in services.GetServices<IAsyncStartupValidator>()) await asynchronous.ValidateAsync(cancel);
    }

    private sealed class NoOptions;
}
