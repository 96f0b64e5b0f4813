using GossipCluster.Cli.Tests.Transfer;
using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests;

public sealed class SecretCommandTests : IDisposable
{
    private const string Name = "cluster-secret";

    private readonly Scratch _folder = new();

    private string Stored => File.ReadAllText(_folder.PathOf(Name));

    [Fact]
    public async Task A_file_gets_its_secret_once_and_only_its_owner_can_read_it()
    {
        await RunAsync(ExitCode.Done);
        var first = Stored;
        await RunAsync(ExitCode.Done);

        Assert.NotNull(ClusterSecret.TryParse(first));
        Assert.Equal(first, Stored);
        Assert.Equal("600", Platform.ModeOf(_folder.PathOf(Name)));
    }

    [Fact]
    public async Task Only_valid_secrets_of_the_variable_replace_that_of_the_file()
    {
        _folder.Save(Name, ClusterSecret.Create());
        var both = $"{Stored},{ClusterSecret.Create()}";

        await RunAsync(ExitCode.Done, both);
        await RunAsync(ExitCode.Failed, "gcs_mistyped");

        Assert.Equal($"{both}\n", Stored);
    }

    [Fact]
    public async Task A_file_with_other_content_is_never_replaced()
    {
        _folder.Save(Name, "precious");

        await RunAsync(ExitCode.Failed, ClusterSecret.Create());

        Assert.Equal("precious", Stored);
    }

    public void Dispose() => _folder.Dispose();

    private async Task RunAsync(int expectedCode, string given = "")
    {
        using var gossip = new GossipProcess(["secret", "--file", _folder.PathOf(Name), "--from-env", "GIVEN"], ("GIVEN", given));
        var (code, output, errors) = await gossip.EndAsync(TestContext.Current.CancellationToken);
        Assert.True(code == expectedCode, output + errors);
        Assert.DoesNotContain("gcs_", output + errors, StringComparison.Ordinal);
    }
}
