using YamlDotNet.RepresentationModel;

namespace GossipCluster.Packaging.Tests.Images;

/// <summary>Checks that the files under <c>docker/</c> match each other and are valid for their tools.</summary>
public sealed class DockerFilesTests
{
    private readonly Dockerfile _image = Dockerfile.Read();
    private readonly ComposeFile _compose = new();

    [Fact]
    public void Ports_and_volumes_are_the_same_in_all_files()
    {
        var ports = _image.Single("EXPOSE").Arguments.Split(' ');

        Assert.Equal(3, _compose.Nodes.Count);
        Assert.All(_compose.Nodes, node =>
        {
            Assert.Equal($"http://{node.Name}:{node.Port}", node.Environment["GOSSIPCLUSTER__HTTP"]);
            Assert.Contains(node.Port.ToString(System.Globalization.CultureInfo.InvariantCulture), ports);
            Assert.Contains(node.Environment["GOSSIPCLUSTER__REMOTE"].Split(':')[1], ports);
            Assert.Equal($"{node.Name}:{_image.Environment["GOSSIPCLUSTER__DATA"]}", node.Volumes[0]);
            Assert.Contains(node.Name, _compose.Volumes);
        });
        Assert.Equal(_image.Environment["GOSSIPCLUSTER__DATA"], _image.Single("VOLUME").Arguments);
        Assert.Equal(string.Join(',', _compose.Nodes.Select(node => node.Environment["GOSSIPCLUSTER__REMOTE"])), _compose.Nodes[0].Environment["GOSSIPCLUSTER__SEEDS"]);
    }

    [Fact]
    public void Every_node_offers_the_Redis_port_to_this_machine()
    {
        Assert.Contains("6379", _image.Single("EXPOSE").Arguments.Split(' '));
        Assert.All(_compose.Nodes, (node, index) =>
        {
            var ports = (YamlSequenceNode)_compose.Services.Single(service => service.Name == node.Name).Settings["ports"];
            Assert.Equal("0.0.0.0:6379", node.Environment["GOSSIPCLUSTER__REDIS"]);
            Assert.Contains($"127.0.0.1:{6379 + index}:6379", ports.Select(port => port.ToString()));
        });
    }

    [Fact]
    public void One_service_builds_the_image_and_the_others_do_not_pull_it()
    {
        var nodes = _compose.Services.Select(service => service.Settings).Where(node => node["image"].ToString() == ComposeFile.Image);

        var builder = Assert.Single(nodes, node => node.ContainsKey("build"));
        Assert.Equal(4, nodes.Count(node => node.GetValueOrDefault("pull_policy")?.ToString() == "never"));
        Assert.DoesNotContain("pull_policy", builder.Keys);
    }

    /// <summary>The token is created after the start. A file that is mounted by itself would stay as it was then.</summary>
    [Fact]
    public void Prometheus_reads_its_token_from_a_mounted_directory()
    {
        var settings = Yaml.Read(Repository.PathOf("docker", "prometheus", "prometheus.yml"));
        var file = settings["scrape_configs"][0]["authorization"]["credentials_file"].ToString();
        var volumes = (YamlSequenceNode)_compose.Services.Single(service => service.Name == "prometheus").Settings["volumes"];

        Assert.Contains($"./prometheus:{file[..file.LastIndexOf('/')]}:ro", volumes.Select(volume => volume.ToString()));
        Assert.Contains(Path.GetFileName(file), File.ReadAllLines(Repository.PathOf("docker", "prometheus", ".gitignore")));
    }

    [Fact]
    public void Images_of_others_are_named_by_tag_and_digest()
    {
        var bases = _image.Instructions.Where(instruction => instruction.Name == "FROM").Select(instruction => instruction.Arguments.Split(' ').First(word => !word.StartsWith("--", StringComparison.Ordinal)));

        var pulled = bases.Except(["build"]).Concat(_compose.ImagesOfOthers);
        Assert.All(pulled, image => Assert.Matches("^[a-z./]+:[a-z0-9.-]+@sha256:[0-9a-f]{64}$", image));
    }

    [Theory]
    [InlineData("--start-interval")]
    [InlineData("--checksum")]
    [InlineData("--link")]
    [InlineData("<<")]
    public void The_Dockerfile_has_no_syntax_that_Docker_20_10_lacks(string syntax) =>
        Assert.DoesNotContain(_image.Instructions, instruction => instruction.Arguments.Contains(syntax, StringComparison.Ordinal));

    [Fact]
    public void Packages_are_restored_for_every_project_that_the_image_needs()
    {
        var copied = _image.Instructions.Where(instruction => instruction.Name == "COPY").SelectMany(instruction => instruction.Arguments.Split(' ')).ToHashSet(StringComparer.Ordinal);

        // The adapter for pbm is built on request only.
        var projects = Directory.GetFiles(Repository.PathOf("src"), "*.csproj", SearchOption.AllDirectories)
            .Where(project => Path.GetFileName(project).Split('.')[1] is not ("PetabridgeCmd" or "Extensions" or "Aspire" or "Offline"));
        Assert.All(projects, project =>
            Assert.Contains(Path.GetRelativePath(Repository.Folder, project).Replace('\\', '/'), copied));
    }

    [Fact]
    public void Prometheus_scrapes_every_node_and_each_node_has_a_database()
    {
        var job = (YamlMappingNode)((YamlSequenceNode)Yaml.Read(Repository.PathOf("docker", "prometheus", "prometheus.yml"))["scrape_configs"]).Single();
        var targets = (YamlSequenceNode)((YamlMappingNode)((YamlSequenceNode)job["static_configs"]).Single())["targets"];
        var databases = File.ReadAllText(Repository.PathOf("docker", "postgres", "databases.sql"));

        Assert.Equal("/metrics", job["metrics_path"].ToString());
        Assert.Equal(_compose.Nodes.Select(node => new Uri(node.Environment["GOSSIPCLUSTER__HTTP"]).Authority), targets.Select(target => target.ToString()));
        Assert.All(_compose.Nodes, node => Assert.Contains($"CREATE DATABASE {node.Name};", databases, StringComparison.Ordinal));
        Assert.All(_compose.Nodes, node => Assert.Contains($"Database={node.Name};", node.Environment["GOSSIPCLUSTER__STORAGE_CONNECTION_STRING"], StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("dockerfile-utils", "lint", "docker/Dockerfile")]
    [InlineData("promtool", "check", "config", "--syntax-only", "docker/prometheus/prometheus.yml")]
    [InlineData("promtool", "test", "rules", "docker/prometheus/alerts.test.yml")]
    [InlineData("yamllint", "-d", "{extends: default, ignore: docker/chart/templates, "
        + "rules: {line-length: {max: 160}, document-start: disable, comments: disable}}", "docker")]
    public async Task Files_pass_the_checks_of_their_tools(string tool, params string[] arguments)
    {
        await Command.SucceedAsync([tool, .. arguments]);
    }
}
