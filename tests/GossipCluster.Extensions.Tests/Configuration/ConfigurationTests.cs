using GossipCluster.Client;
using GossipCluster.Node;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.FeatureManagement;

namespace GossipCluster.Extensions.Tests.Configuration;

public sealed class ConfigurationTests : ApplicationTest, ILoggerProvider, ILogger
{
    private readonly TaskCompletionSource _warned = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private string Copy => Path.Combine(Folder, "copy.json");

    [Fact]
    public async Task Changes_reload_the_configuration_although_the_copy_was_damaged()
    {
        await File.WriteAllTextAsync(Copy, "{\"Shop", Cancel);
        var configuration = await StartAsync(Node.Client);
        var reloaded = configuration.GetReloadToken();

        await Node.Client.Registers.AssignAsync("b", "Shop:Greeting", "hello", cancel: Cancel);
        await SoonAsync("hello", () => Task.FromResult(configuration.GetSection("shop")["greeting"]));
        await Node.Client.DeleteAsync(new DataKey("registers", "b", "Shop:Greeting"), cancel: Cancel);
        await SoonAsync(null, () => Task.FromResult(configuration["Shop:Greeting"]));
        Assert.True(reloaded.HasChanged);
    }

    [Theory]
    [InlineData(Failure.Refused)]
    [InlineData(Failure.NotSent)]
    [InlineData(null)]
    public async Task An_application_starts_with_its_copy_if_the_store_refuses_or_is_away_or_is_empty(Failure? failure)
    {
        await Node.Client.Registers.AssignAsync("b", "k", "old", cancel: Cancel);
        await StartAsync(Node.Client);
        await SoonAsync(true, () => Task.FromResult(File.Exists(Copy)));
        using var wrong = new InMemoryNode { FailsWith = failure };

        var configuration = await StartAsync(wrong.Client);
        await _warned.Task.WaitAsync(TimeSpan.FromMinutes(1), Cancel);

        Assert.Equal("old", configuration["k"]);
        wrong.FailsWith = null;
        await wrong.Client.Registers.AssignAsync("b", "k", "new", cancel: Cancel);
        await SoonAsync("new", () => Task.FromResult(configuration["k"]));
    }

    [Fact]
    public async Task A_value_that_the_application_cannot_bind_is_neither_used_nor_saved()
    {
        await File.WriteAllTextAsync(Copy, """{"Count":"1"}""", Cancel);
        await Node.Client.Registers.AssignAsync("b", "Count", "1", cancel: Cancel);
        var configuration = await StartAsync(Node.Client);
        using var bound = Microsoft.Extensions.Primitives.ChangeToken.OnChange(configuration.GetReloadToken, () => configuration.GetValue<int>("Count"));

        await Node.Client.Registers.AssignAsync("b", "Count", "many", cancel: Cancel);
        await _warned.Task.WaitAsync(TimeSpan.FromMinutes(1), Cancel);

        Assert.Equal(("1", """{"Count":"1"}"""), (configuration["Count"], await File.ReadAllTextAsync(Copy, Cancel)));
    }

    [Fact]
    public async Task A_flag_overrides_the_feature_in_the_configuration()
    {
        var features = (await StartAsync(builder =>
        {
            builder.Configuration.AddInMemoryCollection([new("FeatureManagement:sale", "true")]);
            builder.Services.AddGossipClusterFeatures("b", Copy).AddFeatureManagement();
        })).GetRequiredService<IFeatureManager>();
        Assert.True(await features.IsEnabledAsync("sale"));

        foreach (var isOn in (bool[])[false, true])
        {
            await Node.Client.Flags.SetAsync("b", "sale", isOn, cancel: Cancel);
            await SoonAsync(isOn, () => features.IsEnabledAsync("sale"));
        }

        Assert.Equal(["sale"], await features.GetFeatureNamesAsync().ToListAsync(Cancel));
    }

    [Fact]
    public async Task Flags_override_the_features_of_the_section_that_was_given_to_AddFeatureManagement()
    {
        await Node.Client.Flags.SetAsync("b", "sale", enabled: true, cancel: Cancel);
        var section = new ConfigurationBuilder().AddInMemoryCollection([new("sale", "false"), new("dark", "true")]).Build();

        var services = await StartAsync(
            builder => builder.Services.AddFeatureManagement(section).Services.AddGossipClusterFeatures("b", Copy));

        var features = services.GetRequiredService<IFeatureManager>();
        Assert.Equal((true, true), (await features.IsEnabledAsync("sale"), await features.IsEnabledAsync("dark")));
    }

    [Fact]
    public async Task An_application_does_not_start_if_AddFeatureManagement_has_replaced_the_flags()
    {
        var error = await Assert.ThrowsAsync<InvalidOperationException>(
            () => StartAsync(builder => builder.Services.AddGossipClusterFeatures("b", Copy).AddFeatureManagement(builder.Configuration)));

        Assert.Contains("Call AddGossipClusterFeatures after", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("{}")]
    [InlineData("""{"Count":"many"}""")]
    public async Task ValidateOnStart_sees_the_values_of_the_store_if_the_copy_is_missing_or_invalid(string? copy)
    {
        if (copy is not null) await File.WriteAllTextAsync(Copy, copy, Cancel);
        await Node.Client.Registers.AssignAsync("b", "Count", "1", cancel: Cancel);
        await Node.Client.Registers.AssignAsync("other", "Name", "shop", cancel: Cancel);

        var services = await StartAsync(builder =>
        {
            builder.AddGossipClusterConfiguration("b", Copy);
            Validate(builder);
            builder.AddGossipClusterConfiguration("other", Path.Combine(Folder, "other.json"));
        });

        Assert.Equal(new Shop { Count = 1, Name = "shop" }, services.GetRequiredService<IOptions<Shop>>().Value);
    }

    [Fact]
    public async Task ValidateOnStart_still_prevents_a_start_with_invalid_values()
    {
        await Node.Client.Registers.AssignAsync("b", "Count", "0", cancel: Cancel);
        var hasStarted = false;

        await Assert.ThrowsAsync<OptionsValidationException>(() => StartAsync(builder =>
        {
            builder.Services.AddHostedService(_ => new Starting(() => hasStarted = true));
            Validate(builder);
            builder.AddGossipClusterConfiguration("b", Copy);
        }));

        Assert.False(hasStarted);
    }

    [Theory]
    [InlineData("1", true)]
    [InlineData("0", false)]
    public async Task An_asynchronous_check_of_ValidateOnStart_sees_the_values_of_the_store(string count, bool isValid)
    {
        await Node.Client.Registers.AssignAsync("b", "Count", count, cancel: Cancel);

        var error = await Record.ExceptionAsync(() => StartAsync(builder => builder.AddGossipClusterConfiguration("b", Copy).Services
            .AddOptions<Shop>().Configure(shop => builder.Configuration.Bind(shop))
            .Validate((shop, _) => Task.FromResult(shop.Count > 0)).ValidateOnStart()));

        Assert.Equal(isValid ? null : typeof(OptionsValidationException), error?.GetType());
    }

    [Fact]
    public async Task An_application_can_validate_its_options_without_a_start()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        Validate(builder.AddGossipClusterConfiguration("b", Copy));
        using var host = builder.Build();

#pragma warning disable SYSLIB0066 // Applications still use the obsolete interface.
        Assert.Throws<OptionsValidationException>(host.Services.GetRequiredService<IStartupValidator>().Validate);
#pragma warning restore SYSLIB0066
        await Assert.ThrowsAsync<OptionsValidationException>(
            () => host.Services.GetRequiredService<IAsyncStartupValidator>().ValidateAsync(Cancel));
    }

    private static void Validate(IHostApplicationBuilder builder) => builder.Services
        .AddOptions<Shop>().Bind(builder.Configuration).Validate(shop => shop is { Count: > 0, Name: not null }).ValidateOnStart();

    ILogger ILoggerProvider.CreateLogger(string categoryName) => this;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (logLevel >= LogLevel.Warning) _warned.TrySetResult();
    }

    private async Task<IConfiguration> StartAsync(IGossipCluster store) =>
        (await StartAsync(builder => builder.AddGossipClusterConfiguration("b", Copy).Services.AddSingleton(store).AddSingleton<ILoggerProvider>(this))).GetRequiredService<IConfiguration>();

    private sealed record Shop
    {
        public int Count { get; set; }

        public string? Name { get; set; }
    }

    private sealed class Starting(Action started) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.Run(started, cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
