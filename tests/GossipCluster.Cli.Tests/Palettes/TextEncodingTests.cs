using System.Diagnostics;
using System.Text;
using System.Text.Json;
using GossipCluster.Cli.Palettes;
using GossipCluster.Cli.Processes;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Palettes;

/// <summary>On Linux and macOS, a locale with Latin-1 has the effect that a code page has on Windows.</summary>
[Collection(OperatedClusterTests.Name)]
public sealed class TextEncodingTests(OperatedCluster cluster)
{
    private const string Text = "mjölk-牛乳-молоко";

    private static readonly (string, string) Latin1 = ("LC_ALL", "sv_SE.ISO-8859-1");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public async Task Scripts_results_and_errors_keep_every_character(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        var script = $"add sets {name} k {Text}\r\nget sets {name} k\r\nexport sets {name}\r\n{Text}\r\n";
        using var gossip = new GossipProcess([cluster.First], Latin1);

        await gossip.InputAsync([.. encoding.Preamble, .. encoding.GetBytes(script)]);
        var (_, output, errors) = await gossip.EndAsync(Cancel);

        var lines = output.TrimEnd().Split('\n');
        Assert.Equal([Text], (await cluster.Nodes[0].Client.Sets.ReadAsync(name, "k", cancel: Cancel)).Value);
        Assert.Contains(Text, lines);
        Assert.Equal(Text, JsonElement.Parse(lines[^1]).GetProperty("value")[0].GetString());
        Assert.Contains(Text, errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_script_in_a_code_page_is_refused()
    {
        using var gossip = new GossipProcess([cluster.First]);

        await gossip.InputAsync(Encoding.Latin1.GetBytes("add sets latin k mjölk\n"));

        const string refusal = "gossip: The input is not a text in UTF-8. Nothing was run from line 1 on.\n";
        Assert.Equal((ExitCode.Failed, string.Empty, refusal), await gossip.EndAsync(Cancel));
    }

    [Theory]
    [InlineData(@"mj\366lk", ExitCode.Usage)]
    [InlineData(@"mj\357\277\275lk", ExitCode.Done)]
    public async Task An_argument_in_a_code_page_is_refused_but_a_real_replacement_character_is_not(string bytes, int code)
    {
        Platform.RequireLinux("arguments that are bytes");
        var shell = Platform.Shell($"exec dotnet \"$0\" {cluster.First} add sets arguments k \"$(printf '{bytes}')\" 2>&1");
        var start = new ProcessStartInfo(shell[0], [.. shell[1..], StandIns.Gossip])
        {
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };

        using var gossip = Platform.Start(start);
        var output = await gossip.StandardOutput.ReadToEndAsync(Cancel);
        await gossip.WaitForExitAsync(Cancel);

        Assert.True(gossip.ExitCode == code, output);
    }

    [Fact]
    public async Task The_node_writes_every_character_too()
    {
        using var node = new GossipProcess(["serve", Text], Latin1, (NodeBinary.Variable, ProcessCluster.BuiltAlong));

        Assert.Contains(Text, (await node.EndAsync(Cancel)).Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void JSON_in_ASCII_has_the_same_value() =>
        Assert.Equal("""{"\u00f6":"\\\u725b\ud83e\udd5b"}""", JsonOutput.InAscii("""{"ö":"\\牛🥛"}"""));
}
