namespace GossipCluster.Packaging.Tests.Chart;

/// <summary>The programs of Kubernetes: helm, kubectl, etcd and the control plane.</summary>
internal static class KubernetesTools
{
    public const string Chart = "docker/chart";

    private const string Variable = "GOSSIPCLUSTER_KUBERNETES";

    /// <summary>The path of a program. Skips the test unless their folder is named.</summary>
    public static string Require(string program)
    {
        var folder = Environment.GetEnvironmentVariable(Variable);
        Assert.SkipWhen(string.IsNullOrEmpty(folder), $"This test needs {program} in the folder that {Variable} names. Use .ci/run --all.");
        return Path.Combine(Path.GetFullPath(folder), program);
    }
}
