using System.Text.Json;
using GossipCluster.Packaging.Tests.Platforms;

namespace GossipCluster.Packaging.Tests.Images;

/// <summary>Every command of Compose loads the file, also <c>exec</c> and <c>down</c> in a terminal without any variables.</summary>
public sealed class ComposeTests : IDisposable
{
    private readonly string _file = Repository.PathOf("docker", "compose.yaml");
    private readonly string _copy = Path.GetTempFileName();
    private readonly Dictionary<string, string> _noVariables = [];

    [Fact]
    public async Task The_project_has_its_own_name_and_the_nodes_wait_for_the_secret()
    {
        string[] config = [Prepared.PathOf("checkers", "bin", "docker-compose"), "-f", _file, "config", "--format", "json"];

        var project = JsonElement.Parse(await Command.SucceedAsync(config, environment: _noVariables));

        Assert.Equal("gossip-cluster", project.GetProperty("name").GetString());
        Assert.All(new ComposeFile().Nodes, node =>
        {
            var secret = project.GetProperty("services").GetProperty(node.Name).GetProperty("depends_on").GetProperty("secret");
            Assert.Equal("service_completed_successfully", secret.GetProperty("condition").GetString());
        });
    }

    /// <summary>Debian 12 has Compose 1, which knows everything in the file except the name of the project.</summary>
    [Fact]
    public async Task The_services_load_without_variables()
    {
        var lines = File.ReadLines(_file).Where(line => !line.StartsWith("name:", StringComparison.Ordinal));
        await File.WriteAllLinesAsync(_copy, lines, TestContext.Current.CancellationToken);

        string[] config = ["docker-compose", "--project-directory", "docker", "-f", _copy, "config", "--quiet"];
        await Command.SucceedAsync(config, environment: _noVariables);
    }

    public void Dispose() => File.Delete(_copy);
}
