using System.Collections;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node.Tests.Reference;

public sealed class ConfigurationPageTests
{
    // Everybody on the machine can read the command line of a process, and nobody should open a node by a copied command.
    private static readonly string[] NoOptions = ["cluster-secret", "storage-connection-string", "open", "http-plain"];

    private static ReferenceConf Conf => ReferenceConf.Read(File.ReadLines(Path.Combine(ReferencePages.Repository, "hocon", "reference.conf")));

    [Theory(DisplayName = "The pages about settings match the options")]
    [InlineData("configuration.md")]
    [InlineData("expert-settings.md")]
    public void The_page_matches_the_options(string name) =>
        ReferencePages.AssertIs(name, name == "configuration.md" ? ConfigurationPage.Write(Conf) : ConfigurationPage.WriteExpert(Conf));

    [Fact]
    public void Each_setting_of_the_node_is_an_option_of_the_command_line() =>
        Assert.Subset(
            NodeCommand.Create((_, _) => Task.FromResult(0)).Options.Select(option => option.Name).ToHashSet(StringComparer.Ordinal),
            Conf.Keys.Where(key => key.Section.Length == 0 && !NoOptions.Contains(key.Name)).Select(key => $"--{key.Name}").ToHashSet(StringComparer.Ordinal));

    [Fact]
    public void Each_setting_can_be_set_by_an_environment_variable()
    {
        var environment = new Hashtable();
        foreach (var key in Conf.Keys) environment[ConfigurationPage.VariableOf(key)] = key.Value.Trim('"');
        environment["GOSSIPCLUSTER__NAME"] = "n1";
        List<string> errors = [];

        var settings = NodeCommand.Load(NodeCommand.Create((_, _) => Task.FromResult(0)).Parse([]), environment, errors);

        Assert.Empty(errors);
        Assert.Equal("n1", settings!.Options.Name);
        Assert.All(Conf.Keys.Where(key => key.Path != "name"), key => Assert.Equal(key.Value.Trim('"'), settings.Config.GetString($"gossip-cluster.{key.Path}")));
    }
}
