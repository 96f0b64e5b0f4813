using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace GossipCluster.Extensions.Configuration;

// Only a replacement of the obsolete interface keeps the host from running the asynchronous validators itself.
#pragma warning disable SYSLIB0066

/// <summary>Runs the checks of <c>ValidateOnStart</c> when the configuration has the values from the store.</summary>
/// <remarks>
/// The host validates before it starts its hosted services. A node inside the application is one of these services, so the values cannot
/// be fetched earlier. This service starts after the mirrors and before the services of the application.
/// <para>
/// An application that calls <see cref="Validate"/> itself gets the result at once. The host differs from it in one way: because this
/// class has both interfaces, the host first lists the asynchronous validators. That creates <see cref="HostStart"/>.
/// </para>
/// </remarks>
internal sealed class LateValidation(IStartupValidator validator, IServiceProvider services)
    : IStartupValidator, IAsyncStartupValidator, IHostedService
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
        services.Insert(0, ServiceDescriptor.Singleton<IHostedService>(provider => provider.GetRequiredService<LateValidation>()));
        services.Insert(0, ServiceDescriptor.Singleton<IAsyncStartupValidator>(provider =>
        {
            provider.GetRequiredService<LateValidation>()._isHostStarting = true;
            return new HostStart();
        }));
    }

    public void Validate()
    {
        if (!_isHostStarting) validator.Validate();
    }

    /// <summary>Runs the validators that the host would have run.</summary>
    public async Task ValidateAsync(CancellationToken cancellationToken = default)
    {
        var asynchronous = services.GetServices<IAsyncStartupValidator>().ToList();
        if (!asynchronous.Exists(one => ReferenceEquals(one, validator)))
        {
            validator.Validate();
            return;
        }

        foreach (var one in asynchronous) await one.ValidateAsync(cancellationToken);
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

    private sealed class NoOptions;

    private sealed class HostStart : IAsyncStartupValidator
    {
        public Task ValidateAsync(CancellationToken cancellationToken = default) => Task.CompletedTask;
    }
}
