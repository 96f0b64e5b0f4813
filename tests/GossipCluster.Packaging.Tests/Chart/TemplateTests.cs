using GossipCluster.Packaging.Tests.Images;
using YamlDotNet.RepresentationModel;

namespace GossipCluster.Packaging.Tests.Chart;

/// <summary>What Helm makes of the chart's values, without a cluster.</summary>
public sealed class TemplateTests
{
    private static string[] Template => [KubernetesTools.Require("helm"), "template", "gossip", KubernetesTools.Chart];

    [Fact]
    public async Task The_manifest_is_the_output_of_the_chart()
    {
        const string variable = "GOSSIPCLUSTER_WRITE_DOCS";
        var output = await Command.SucceedAsync([.. Template, "--set", "plainManifest=true,tls.enabled=false"]);
        var path = Repository.PathOf("docker", "kubernetes.yaml");
        var header = File.ReadLines(path).TakeWhile(line => line.StartsWith('#'));
        string[] lines = [.. header, .. output.Split('\n', StringSplitOptions.RemoveEmptyEntries)];
        if (Environment.GetEnvironmentVariable(variable) == "1") File.WriteAllLines(path, lines);

        Assert.True(File.ReadLines(path).SequenceEqual(lines, StringComparer.Ordinal), $"{path} is outdated. To write it: {variable}=1");
    }

    [Fact]
    public Task Helm_finds_no_fault() => Command.SucceedAsync([KubernetesTools.Require("helm"), "lint", "--strict", KubernetesTools.Chart]);

    [Fact]
    public async Task Each_rendering_is_the_same() =>
        Assert.Equal(await Command.SucceedAsync(Template), await Command.SucceedAsync([.. Template, "--is-upgrade"]));

    [Fact]
    public async Task Each_hook_has_its_own_name() =>
        Assert.Distinct((await RenderAllAsync("Job", "size=3")).Select(job => job["metadata"]["name"].ToString()));

    [Theory]
    [InlineData("tls.enabled=true", "http=https nodes=tcp redis=tls redis-atomic=tls")]
    [InlineData("tls.enabled=false", "http=http nodes=tcp redis=tcp redis-atomic=tcp")]
    public async Task A_service_mesh_learns_the_protocol_of_each_port(string values, string expected)
    {
        var services = await RenderAllAsync("Service", $"{values},redis.atomicPort=6380");

        var ports = services.SelectMany(service => (YamlSequenceNode)service["spec"]["ports"]);
        Assert.Equal(expected.Split(' '), ports.Select(port => $"{port["name"]}={port["appProtocol"]}").Distinct(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_rule_for_machines_is_added_to_your_own_rules()
    {
        const string kind = "preferredDuringSchedulingIgnoredDuringExecution";

        var nodes = await RenderAsync("StatefulSet", $"machines.affinity.podAntiAffinity.{kind}[0].weight=7");

        var rules = (YamlSequenceNode)nodes["spec"]["template"]["spec"]["affinity"]["podAntiAffinity"][kind];
        Assert.Equal(["7", "100"], rules.Select(rule => rule["weight"].ToString()));
    }

    [Theory]
    [InlineData("size=2", "size")]
    [InlineData("replicas=5", "replicas")]
    [InlineData("image.tag=0.5.0", "version 0.6 or later")]
    [InlineData("resources.limits.memory=null", "memory")]
    [InlineData("resources.limits.memory=2000m", "memory")]
    [InlineData("redis.atomicPort=6379", "must differ")]
    [InlineData("redis.port=4053", "must differ")]
    [InlineData("redis.enabled=false,redis.atomicPort=6380", "needs redis.enabled")]
    [InlineData("podLabels.app=shop", "must not have the label app")]
    [InlineData("settings.seeds=a:1", "Remove seeds from settings")]
    [InlineData("monitoring.enabled=true", "needs monitoring.tokenSecret")]
    [InlineData("region.name=us,region.join={a:1}", "existingSecret")]
    [InlineData("region.name=us,region.join={a:1},existingSecret=eu", "needs networkPolicy.otherRegions")]
    [InlineData("backup.to=/backups", "backup/to")]
    [InlineData("backup.keepFull=0", "keepFull")]
    [InlineData("podDomain=eu.example", "Set tls.existingSecret")]
    public async Task Wrong_values_are_refused_with_their_cause(string values, string cause)
    {
        var (code, output) = await Command.RunAsync([.. Template, "--set", values]);

        Assert.NotEqual(0, code);
        Assert.Contains(cause, output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("redis.atomicPort=6380", "GOSSIPCLUSTER__REDIS_ATOMIC", "[::]:6380")]
    [InlineData("redis.enabled=false", "GOSSIPCLUSTER__REDIS", null)]
    [InlineData(@"settings.repair\.hint-bytes-max=1073741824", "GOSSIPCLUSTER__REPAIR__HINT_BYTES_MAX", "1073741824")]
    [InlineData("region.name=eu", "GOSSIPCLUSTER__PROFILE", "wan")]
    [InlineData("region.name=eu,settings.profile=large", "GOSSIPCLUSTER__PROFILE", "large")]
    [InlineData("podDomain=eu.example,tls.existingSecret=own", "GOSSIPCLUSTER__REMOTE", "$(GOSSIPCLUSTER__NAME).eu.example:4053")]
    public async Task Values_become_settings(string values, string name, string? expected)
    {
        var nodes = await RenderAsync("StatefulSet", values);

        var variables = (YamlSequenceNode)nodes["spec"]["template"]["spec"]["containers"][0]["env"];
        Assert.Equal(expected, variables.SingleOrDefault(variable => variable["name"].ToString() == name)?["value"].ToString());
    }

    [Fact]
    public async Task The_hooks_stay_among_the_allowed_clients()
    {
        var policy = await RenderAsync("NetworkPolicy", "networkPolicy.clients[0].podSelector.matchLabels.app=shop");

        var peers = (YamlSequenceNode)policy["spec"]["ingress"][0]["from"];
        Assert.Equal(["gossip-resize", "shop"], peers.Select(peer => peer["podSelector"]["matchLabels"]["app"].ToString()));
    }

    [Fact]
    public async Task Prometheus_gets_the_token_the_authority_and_the_alarms()
    {
        const string values = "monitoring.enabled=true,monitoring.tokenSecret=metrics";
        const string alerts = "docker/prometheus/alerts.yml";

        var endpoint = (await RenderAsync("PodMonitor", values))["spec"]["podMetricsEndpoints"][0];
        var rules = await RenderAsync("PrometheusRule", values, "--set-file", $"monitoring.alerts={alerts}");

        Assert.Equal("metrics", endpoint["authorization"]["credentials"]["name"].ToString());
        Assert.Equal("gossip-tls", endpoint["tlsConfig"]["ca"]["secret"]["name"].ToString());
        var release = ((YamlSequenceNode)endpoint["relabelings"]).Single(rule => rule["targetLabel"].ToString() == "release");
        Assert.Equal("gossip", release["replacement"].ToString());
        Assert.True(Yaml.Read(Repository.PathOf(alerts))["groups"].Equals(rules["spec"]["groups"]));
    }

    [Fact]
    public async Task One_value_schedules_encrypted_backups_and_prepares_a_restore_that_never_starts_by_itself()
    {
        const string values = "backup.to=s3://b/shop,tls.existingSecret=own,networkPolicy.clients[0].podSelector.matchLabels.app=shop";

        var jobs = (await RenderAllAsync("CronJob", values)).Select(job => job["spec"]).ToList();
        var peers = (YamlSequenceNode)(await RenderAsync("NetworkPolicy", values))["spec"]["ingress"][0]["from"];

        var pods = jobs.ConvertAll(job => job["jobTemplate"]["spec"]["template"]);
        Assert.Equal(["false", "true"], jobs.Select(job => job["suspend"].ToString()));
        Assert.Equal(
            ["create s3://b/shop --keep-days=14 --keep-full=2 --full-days=7 --overdue-hours=26", "restore s3://b/shop"],
            pods.Select(pod => string.Join(' ', Yaml.Texts(pod["spec"]["containers"][0]["args"]))));
        Assert.All(pods, pod =>
        {
            Assert.Contains(peers, peer => peer["podSelector"]["matchLabels"].Equals(pod["metadata"]["labels"]));
            var variables = (YamlSequenceNode)pod["spec"]["containers"][0]["env"];
            var key = variables.Single(variable => variable["name"].ToString() == "GOSSIPCLUSTER_BACKUP_KEY");
            Assert.Equal("gossip-backup", key["valueFrom"]["secretKeyRef"]["name"].ToString());
        });
    }

    private static async Task<YamlNode> RenderAsync(string kind, string values, params string[] more) =>
        Assert.Single(await RenderAllAsync(kind, values, more));

    private static async Task<IEnumerable<YamlNode>> RenderAllAsync(string kind, string values, params string[] more)
    {
        using var output = new StringReader(await Command.SucceedAsync([.. Template, "--set", values, .. more]));
        var stream = new YamlStream();
        stream.Load(output);
        return stream.Documents.Select(document => document.RootNode).Where(item => item["kind"].ToString() == kind);
    }
}
