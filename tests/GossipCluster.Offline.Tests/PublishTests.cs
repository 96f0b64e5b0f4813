using System.Xml.Linq;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Offline.Tests;

public sealed class PublishTests : DeviceTest
{
    private const string TranslatedIndex = """
        (lower(/note)) where {"and":[{"$key":{"prefix":"receipt/"}},{"/note":"ring"},{"/day":{"above":5}},
        {"or":[{"/total":{"from":1.5}},{"/total":{"missing":true}}]},{"/parts":{"any":{"/count":{"in":[1,2]}}}},
        {"/paid":{"above":"1970-01-02T00:00:00Z"}}]}
        """;

    /// <summary>The whole package is a root, so code that the device does not call must be free of warnings too.</summary>
    [Theory]
    [InlineData("PublishTrimmed")]
    [InlineData("PublishAot")]
    public async Task A_device_is_published_without_warnings_and_syncs(string mode)
    {
        LongTests.Require();
        if (mode == "PublishAot")
        {
            Platform.RequireLinux("linking with gcc");
            Platform.Require("gcc");
        }

        var sqlite = XDocument.Load($"{Repository}/Directory.Packages.props").Descendants("PackageVersion")
            .Single(package => (string?)package.Attribute("Include") == "SQLite3MC.PCLRaw.lib");
        await File.WriteAllTextAsync($"{Folder}/Device.csproj", $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <InvariantGlobalization>true</InvariantGlobalization>
                <TrimmerSingleWarn>false</TrimmerSingleWarn>
                <{mode}>true</{mode}>
              </PropertyGroup>
              <ItemGroup>
                <Compile Include="{Repository}/tests/GossipCluster.TestDevice/*.cs" />
                <Reference Include="{typeof(OfflineCopy).Assembly.Location};{typeof(Client.DocumentType).Assembly.Location}" />
                <PackageReference Include="SQLite3MC.PCLRaw.lib" {sqlite.Attribute("Version")} />
                <TrimmerRootAssembly Include="GossipCluster.Offline" />
              </ItemGroup>
            </Project>
            """, Cancel);
        await StoreAsync("taken", "{}");

        using var turn = ClusterTurn.ForCompiler();
        var log = await RunAsync("dotnet", "publish", Folder, "--disable-build-servers", "-o", $"{Folder}/out");
        var output = await RunAsync($"{Folder}/out/Device", "tour", Folder, Url);

        Assert.All(log.Where(line => line.Contains("warning IL", StringComparison.Ordinal)), line => Assert.Fail(line));
        Assert.Equal(TranslatedIndex.ReplaceLineEndings(string.Empty), output[0]);
        Assert.Equal("receipt/2 3.5", output[^2]);
        Assert.DoesNotContain("totals", await File.ReadAllTextAsync(PathOf(), Cancel), StringComparison.Ordinal);
        Assert.Equal("ring gift 3 condition-failed", output[^1]);
        Assert.Equal("""{"count":2}""", await StoredAsync("totals"));
        Assert.Equal("""{"byDay":{"Monday":1},"byHour":{"9":1},"length":3,"name":"ann","spent":60}""", await StoredAsync("tally"));
    }
}
