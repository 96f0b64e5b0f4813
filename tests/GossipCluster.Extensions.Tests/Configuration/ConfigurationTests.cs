using GossipCluster.Client;
using GossipCluster.Node;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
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

    ILogger ILoggerProvider.CreateLogger(string categoryName) => this;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (logLevel >= LogLevel.Warning) _warned.TrySetResult();
    }

    private async Task<IConfiguration> StartAsync(IGossipCluster store) =>
        (await StartAsync(builder => builder.AddGossipClusterConfiguration("b", Copy).Services.AddSingleton(store).AddSingleton<ILoggerProvider>(this))).GetRequiredService<IConfiguration>();
}
