using System.Globalization;
using GossipCluster.Packaging.Tests.Images;
using GossipCluster.Packaging.Tests.Packages;
using YamlDotNet.RepresentationModel;

namespace GossipCluster.Packaging.Tests.Chart;

/// <summary>The objects in <c>docker/kubernetes.yaml</c> match each other and the image.</summary>
public sealed class KubernetesFileTests
{
    private readonly Dockerfile _image = Dockerfile.Read();
    private readonly IReadOnlyList<YamlMappingNode> _objects = Yaml.ReadAll(Repository.PathOf("docker", "kubernetes.yaml"));

    private YamlNode Nodes => SpecOf("StatefulSet", "gossip");

    private YamlNode Container => ((YamlSequenceNode)Nodes["template"]["spec"]["containers"]).Single();

    [Fact]
    public void Nodes_find_each_other_before_they_are_ready()
    {
        var service = SpecOf("Service", Nodes["serviceName"].ToString());

        Assert.Equal("None", service["clusterIP"].ToString());
        Assert.Equal("true", service["publishNotReadyAddresses"].ToString());
        Assert.Equal(Nodes["template"]["metadata"]["labels"], service["selector"]);
    }

    [Fact]
    public void Clients_find_only_the_ports_for_HTTP_and_Redis_of_ready_nodes()
    {
        var service = (YamlMappingNode)SpecOf("Service", "gossip-client");

        Assert.DoesNotContain(new YamlScalarNode("publishNotReadyAddresses"), service.Children.Keys);
        Assert.Equal(Nodes["template"]["metadata"]["labels"], service["selector"]);
        Assert.Equal(["8098", "6379"], PortsOf(service, "port"));
        Assert.Equal(["http", "redis"], PortsOf(SpecOf("NetworkPolicy", "gossip")["ingress"][0], "port"));
        Assert.Equal("[::]:6379", VariableOf("GOSSIPCLUSTER__REDIS"));
        Assert.Equal("/health/ready", Container["readinessProbe"]["httpGet"]["path"].ToString());
    }

    [Fact]
    public void Ports_volume_and_user_match_the_image()
    {
        var ports = _image.Single("EXPOSE").Arguments.Split(' ');

        Assert.Equal(ports, PortsOf(Container, "containerPort"));
        Assert.Equal(ports, PortsOf(SpecOf("Service", "gossip"), "port"));
        Assert.Equal(_image.Environment["GOSSIPCLUSTER__DATA"], ((YamlSequenceNode)Container["volumeMounts"]).Single()["mountPath"].ToString());
        Assert.Equal(_image.Single("USER").Arguments.Split(':')[1], Nodes["template"]["spec"]["securityContext"]["fsGroup"].ToString());
    }

    [Fact]
    public void Every_pod_is_a_seed()
    {
        var seeds = VariableOf("GOSSIPCLUSTER__SEEDS");
        var pods = int.Parse(Nodes["replicas"].ToString(), CultureInfo.InvariantCulture);

        Assert.Equal(Enumerable.Range(0, pods).Select(pod => string.Create(CultureInfo.InvariantCulture, $"gossip-{pod}.gossip:4053")), seeds.Split(','));
        Assert.Equal($"{pods}", VariableOf("GOSSIPCLUSTER__SEEDS_TO_FORM"));
    }

    [Fact]
    public void The_chart_and_the_tag_of_the_image_have_the_version_of_the_packages()
    {
        var chart = Yaml.Read(Repository.PathOf(KubernetesTools.Chart, "Chart.yaml"));

        Assert.Equal(VersionTests.OfPackages, chart["version"].ToString());
        Assert.Equal(VersionTests.OfPackages, chart["appVersion"].ToString());
        Assert.Equal($"gossip-cluster:{VersionTests.OfPackages}", Container["image"].ToString());
    }

    [Fact]
    public void A_pod_leaves_the_Service_before_it_stops_and_then_has_a_minute()
    {
        var delay = NumberOf(Container["lifecycle"]["preStop"]["sleep"]["seconds"]);

        Assert.InRange(delay, 1, NumberOf(Nodes["template"]["spec"]["terminationGracePeriodSeconds"]) - 60);
    }

    [Theory]
    [InlineData("startupProbe")]
    [InlineData("readinessProbe")]
    [InlineData("livenessProbe")]
    public void A_probe_waits_longer_than_the_two_seconds_of_the_check(string probe) =>
        Assert.InRange(NumberOf(Container[probe]["timeoutSeconds"]), 3, NumberOf(Container[probe]["periodSeconds"]));

    [Fact]
    public void Pods_have_their_own_memory_and_are_spread_over_machines()
    {
        var spread = Nodes["template"]["spec"]["topologySpreadConstraints"][0];

        Assert.Equal(Container["resources"]["limits"]["memory"], Container["resources"]["requests"]["memory"]);
        Assert.NotNull(Container["resources"]["requests"]["cpu"]);
        Assert.Equal("kubernetes.io/hostname", spread["topologyKey"].ToString());
        Assert.Equal(Nodes["template"]["metadata"]["labels"], spread["labelSelector"]["matchLabels"]);
    }

    private static int NumberOf(YamlNode value) => int.Parse(value.ToString(), CultureInfo.InvariantCulture);

    private string VariableOf(string name) =>
        ((YamlSequenceNode)Container["env"]).Single(variable => variable["name"].ToString() == name)["value"].ToString();

    private static IEnumerable<string> PortsOf(YamlNode owner, string name) => ((YamlSequenceNode)owner["ports"]).Select(port => port[name].ToString());

    private YamlNode SpecOf(string kind, string name) => _objects.Single(item => item["kind"].ToString() == kind && item["metadata"]["name"].ToString() == name)["spec"];
}
