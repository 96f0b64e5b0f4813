namespace GossipCluster.Packaging.Tests.Chart.StandIns;

/// <summary>Stands in for a cloud: three zones, each with two machines, and with disks that only these can use.</summary>
internal static class Machines
{
    public static readonly string[] Zones = ["a", "b", "c"];

    private const string StorageClass = """
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: { name: zonal, annotations: { storageclass.kubernetes.io/is-default-class: "true" } }
        provisioner: kubernetes.io/no-provisioner
        volumeBindingMode: WaitForFirstConsumer
        """;

    public static async Task CreateAsync(ControlPlane plane)
    {
        var machines = Zones.SelectMany(_ => Enumerable.Range(1, 2), Machine);
        var disks = Zones.SelectMany(_ => Enumerable.Range(1, 4), Disk);
        await plane.ApplyAsync(string.Join("\n---\n", [StorageClass, .. machines, .. disks]));
        await plane.SucceedAsync("kubectl taint nodes --all node.kubernetes.io/not-ready-");
    }

    public static string ZoneOf(string machine) => machine[..1];

    private static string Machine(string zone, int number) => $$"""
        apiVersion: v1
        kind: Node
        metadata:
          name: {{zone}}{{number}}
          labels: { kubernetes.io/hostname: {{zone}}{{number}}, topology.kubernetes.io/zone: {{zone}} }
        status: { capacity: { cpu: 8, memory: 32Gi, pods: 100 } }
        """;

    private static string Disk(string zone, int number) => $$"""
        apiVersion: v1
        kind: PersistentVolume
        metadata: { name: disk-{{zone}}{{number}} }
        spec:
          capacity: { storage: 20Gi }
          accessModes: [ReadWriteOnce]
          storageClassName: zonal
          local: { path: /unused }
          nodeAffinity:
            required:
              nodeSelectorTerms: [{ matchExpressions: [{ key: topology.kubernetes.io/zone, operator: In, values: [{{zone}}] }] }]
        """;
}
