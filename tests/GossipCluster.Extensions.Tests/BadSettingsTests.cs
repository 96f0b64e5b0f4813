using GossipCluster.Client;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace GossipCluster.Extensions.Tests;

/// <summary>The error for a bad value names the setting, and says what to write.</summary>
public sealed class BadSettingsTests : ApplicationTest
{
    [Theory]
    [InlineData("RequestTimeout", "10", "00:00:10")]
    [InlineData("RequestTimeout", "10s", "00:00:10")]
    [InlineData("RequestTimeout", "00:00:00", "00:00:10")]
    [InlineData("store:RequestTimeout", "-00:00:05", "00:00:10")]
    [InlineData("store:RequestTimeout", "99999999999", "00:00:10")]
    [InlineData("DisableTracing", "yes", "true or false")]
    [InlineData("EditMode", "Fast", "Available")]
    [InlineData("RequestTimout", "00:00:05", "RequestTimeout")]
    public async Task A_bad_setting_of_the_client_is_explained(string key, string value, string advice)
    {
        var error = await Assert.ThrowsAsync<InvalidOperationException>(async () => (await StartAsync(builder =>
        {
            builder.Configuration.AddInMemoryCollection([new($"Aspire:GossipCluster:Client:{key}", value)]);
            builder.AddGossipClusterClient("store", settings => settings.ConnectionString = "http://127.0.0.1:1");
        })).GetRequiredService<IGossipCluster>());

        Assert.Contains(key.Split(':')[^1], error.Message, StringComparison.Ordinal);
        Assert.Contains(advice, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("b", 1025)]
    public void A_name_that_the_store_would_refuse_is_refused_at_once(string text, int times)
    {
        var (builder, name) = (Host.CreateEmptyApplicationBuilder(null), string.Concat(Enumerable.Repeat(text, times)));
        Action[] uses =
        [
            () => builder.Services.AddGossipClusterCache(name),
            () => builder.Services.AddGossipClusterFeatures(name, "copy.json"),
            () => builder.AddGossipClusterConfiguration(name, "copy.json"),
            () => builder.Services.AddDataProtection().PersistKeysToGossipCluster(name),
            () => _ = new GossipClusterRateLimiter(Node.Client, "api", new() { PermitLimit = 1, Bucket = name }),
        ];

        Assert.All(uses, use => Assert.Contains("1,024 bytes", Record.Exception(use)?.Message, StringComparison.Ordinal));
    }

    [Fact]
    public void Each_bucket_needs_its_own_file_for_the_copy()
    {
        var (builder, file) = (Host.CreateEmptyApplicationBuilder(null), Path.Combine(Folder, "copy.json"));
        builder.AddGossipClusterConfiguration("b", file);

        Assert.All(
            [file, Folder, " "],
            bad => Assert.Throws<ArgumentException>("copyFile", () => builder.Services.AddGossipClusterFeatures("b", bad)));
    }
}
