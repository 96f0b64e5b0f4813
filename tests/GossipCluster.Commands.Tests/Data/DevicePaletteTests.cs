using System.Net;

namespace GossipCluster.Commands.Tests.Data;

public sealed class DevicePaletteTests
{
    private const string Path = "/types/shops/buckets/north/devices";

    private readonly ScriptedCluster _cluster = new(new ScriptedNode(1));

    [Fact]
    public async Task Idle_devices_of_all_pages_are_listed_as_printable_text()
    {
        var pages = new Queue<string>([Page(@"a\u202e", days: 40, "1"), Page("recent", days: 20, "2"), Page("c", days: 400, next: "")]);
        _cluster.Answers[Path] = () => new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent(pages.Dequeue()) };

        var (code, output) = await _cluster.RunAsync("devices list", ("TYPE", "shops"), ("BUCKET", "north"), ("--idle-days", "30"));

        Assert.Equal(ExitCode.Done, code);
        Assert.Matches(@"^ann a\\u202e .* 7 1\nann c .* 7 1$", output);

        static string Page(string device, int days, string next) => $$"""
            {"next":"{{next}}",
             "devices":[{"user":"ann","device":"{{device}}","last_sync":"{{DateTime.UtcNow.AddDays(-days):O}}","changes":7,"refused":1}]}
            """;
    }

    [Theory]
    [InlineData("north", "unknown-device", ExitCode.NotFound)]
    [InlineData("north", "unknown-bucket-type", ExitCode.Failed)]
    [InlineData("", "unknown-device", ExitCode.Usage)]
    public async Task Only_an_unknown_device_exits_with_5(string bucket, string title, int expected)
    {
        _cluster.Answers[Path] = () => new HttpResponseMessage(HttpStatusCode.NotFound)
        {
            Content = new StringContent($$"""{"title":"{{title}}"}""", null, "application/problem+json"),
        };

        var (code, _) = await _cluster.RunAsync("devices forget", ("TYPE", "shops"), ("BUCKET", bucket), ("USER", "a"), ("DEVICE", "d"));

        Assert.Equal(expected, code);
    }
}
