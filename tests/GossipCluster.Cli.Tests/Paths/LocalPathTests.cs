using GossipCluster.Cli.Paths;
using GossipCluster.Cli.Tests.Transfer;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Paths;

public sealed class LocalPathTests
{
    [Theory]
    [InlineData("s3://bucket/shop")]
    [InlineData("S3:bucket")]
    [InlineData("https://ann:secret@host/shop")]
    [InlineData("file:///backups")]
    [InlineData("ann@nas:backups")]
    [InlineData("nas.local:/backups")]
    [InlineData("-")]
    public void An_address_is_no_path(string path)
    {
        var refusal = Assert.Throws<CommandException>(() => LocalPath.Of("DIR", path, "Advice."));

        Assert.Equal(ExitCode.Usage, refusal.ExitCode);
        Assert.DoesNotContain("secret", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("backups")]
    [InlineData("./s3://bucket")]
    [InlineData("/mnt/s3:/shop")]
    [InlineData(@"C:\backups")]
    [InlineData("C:/backups")]
    [InlineData("shop-2030-01-01T10:00/daily")]
    [InlineData("~old")]
    public void A_path_stays_as_it_is(string path) => Assert.Equal(path, LocalPath.Of("DIR", path, "Advice."));

    [Fact]
    public void A_tilde_is_the_home_folder() => Assert.Equal(
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify) + "/backups",
        LocalPath.Of("DIR", "~/backups", "Advice."));

    [Theory]
    [InlineData("a/b.csv", "a/b.csv")]
    [InlineData("-rf", "./-rf")]
    public void A_path_becomes_one_word_of_a_shell(string path, string word) => Assert.Equal(word, LocalPath.Quote(path));

    [Fact]
    public void A_path_gets_the_quotes_of_the_shell_of_its_system() =>
        Assert.Equal(Path.DirectorySeparatorChar == '/' ? @"'Ann'\''s $x'" : "\"Ann's $x\"", LocalPath.Quote("Ann's $x"));

    [Theory]
    [InlineData("backup create URL")]
    [InlineData("backup list URL")]
    [InlineData("backup verify URL")]
    [InlineData("backup restore URL")]
    [InlineData("backup show URL maps users")]
    [InlineData("export maps --file URL")]
    [InlineData("import URL")]
    [InlineData("dev --data URL")]
    [InlineData("dev start --data URL")]
    public async Task Every_command_with_a_path_refuses_an_address(string command)
    {
        LongTests.Require();
        var ended = await RunAsync(command.Replace("URL", "gs://bucket/shop", StringComparison.Ordinal).Split(' '));

        Assert.Equal(ExitCode.Usage, ended.Code);
        Assert.Contains("must be a path on this machine", ended.Errors, StringComparison.Ordinal);
        Assert.False(Directory.Exists("gs:"));
    }

    [Fact]
    public async Task A_folder_that_does_not_exist_is_not_listed_as_empty()
    {
        LongTests.Require();
        using var scratch = new Scratch();

        Assert.Equal(ExitCode.Failed, (await RunAsync("backup", "list", scratch.PathOf("typo"))).Code);
        Assert.Equal(ExitCode.Done, (await RunAsync("backup", "list", scratch.PathOf(string.Empty))).Code);
    }

    private static async Task<(int Code, string Errors)> RunAsync(params string[] words)
    {
        using var gossip = new GossipProcess(words, ("GOSSIPCLUSTER_NODE", "127.0.0.1:1"));
        var ended = await gossip.EndAsync(TestContext.Current.CancellationToken);
        return (ended.Code, ended.Errors);
    }
}
