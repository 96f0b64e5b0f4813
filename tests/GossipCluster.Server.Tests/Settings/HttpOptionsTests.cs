using System.ComponentModel.DataAnnotations;
using GossipCluster.Core.Causality;
using GossipCluster.Node.Http;
using GossipCluster.Node.Settings;
using GossipCluster.Node.Tests.Http;
using Microsoft.Extensions.DependencyInjection;

namespace GossipCluster.Node.Tests.Settings;

public sealed class HttpOptionsTests
{
    [Fact]
    public void The_defaults_are_valid() => Assert.Empty(MemoryNode.Options.Validate());

    [Fact]
    public void All_errors_are_reported_at_once()
    {
        var options = new HttpOptions { TokenKeys = new TokenKeys(new byte[16]), BodyBytesMax = 1, TimeoutDefault = TimeSpan.FromMinutes(2), KeepAliveTimeout = TimeSpan.Zero };

        var error = Assert.Throws<ValidationException>(() => new ServiceCollection().AddGossipClusterHttp(options));

        string[] names = ["http-server.body-bytes-max", "TimeoutDefault", "http-server.keep-alive-timeout"];
        foreach (var name in names) Assert.Contains(name, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("*")]
    [InlineData("app.example")]
    [InlineData("https://app.example/")]
    [InlineData("https://app.example:443")]
    public void An_origin_that_no_browser_sends_is_refused(string origin) =>
        Assert.Contains("Write https://HOST", Assert.Single((MemoryNode.Options with { CorsOrigins = [origin] }).Validate()), StringComparison.Ordinal);
}
