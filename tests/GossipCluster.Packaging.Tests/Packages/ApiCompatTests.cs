using GossipCluster.MultiNode.TestKit;
using Microsoft.AspNetCore.Http;

namespace GossipCluster.Packaging.Tests.Packages;

/// <summary>Programs that were compiled against the previous release find all that they use in the packages of this tree.</summary>
public sealed class ApiCompatTests
{
    [Theory]
    [InlineData("Client")]
    [InlineData("Embedded")]
    [InlineData("Extensions")]
    [InlineData("Aspire")]
    [InlineData("Offline")]
    public async Task A_package_keeps_the_API_of_the_previous_release(string package)
    {
        LongTests.Require();

        var (code, output) = await CompareAsync(oldPackage: package, newPackage: package);

        Assert.True(code == 0, output);
    }

    [Fact]
    public async Task The_comparison_notices_a_missing_type()
    {
        LongTests.Require();

        var (code, output) = await CompareAsync(oldPackage: "Offline", newPackage: "Aspire");

        Assert.NotEqual(0, code);
        Assert.Contains("CP0001: Type 'GossipCluster.Offline.OfflineCopy'", output, StringComparison.Ordinal);
    }

    private static Task<(int Code, string Output)> CompareAsync(string oldPackage, string newPackage) => Command.RunAsync(
    [
        "dotnet", "msbuild", Repository.PathOf("tests", "GossipCluster.Packaging.Tests", "Packages", "ApiCompat.proj"), "-warnAsError",
        $"-p:Old={PreviousRelease.Require("api", $"GossipCluster.{oldPackage}.dll")}",
        $"-p:New={Path.Combine(AppContext.BaseDirectory, $"GossipCluster.{newPackage}.dll")}",
        $"-p:Runtime={Path.GetDirectoryName(typeof(object).Assembly.Location)}",
        $"-p:AspNetCore={Path.GetDirectoryName(typeof(HttpContext).Assembly.Location)}",
    ]);
}
