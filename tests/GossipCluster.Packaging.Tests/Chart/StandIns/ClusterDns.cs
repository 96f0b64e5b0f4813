using System.Net.Sockets;
using k8s;
using k8s.Models;

namespace GossipCluster.Packaging.Tests.Chart.StandIns;

/// <summary>Stands in for DNS and kube-proxy: the names of Services lead to the endpoints that the real controller has published.</summary>
internal sealed class ClusterDns(ControlPlane plane, string folder)
{
    private volatile (string Name, string Address)[] _records = [];

    /// <summary>The folder <c>/etc</c> of all containers. With its files, they ask no DNS server.</summary>
    public string Folder => folder;

    /// <summary>Whether containers get only IPv6 addresses for the names.</summary>
    public bool UsesIPv6 { get; set; }

    /// <summary>The second address of a pod, in a private range.</summary>
    public static string IPv6Of(string address) => $"fd67:6f73::{address.Split('.')[^1]}";

    public string[] AddressesOf(string name) => [.. _records.Where(record => record.Name == name).Select(record => record.Address)];

    /// <summary>Connects the test to a random endpoint of a Service.</summary>
    public async Task<Stream> ConnectAsync(string name, int port, CancellationToken cancel)
    {
        var addresses = AddressesOf(name);
        if (addresses.Length == 0) throw new SocketException((int)SocketError.ConnectionRefused);

        var client = new TcpClient();
        await client.ConnectAsync(addresses[Random.Shared.Next(addresses.Length)], port, cancel);
        return client.GetStream();
    }

    public async Task RefreshAsync(CancellationToken cancel)
    {
        var slices = await plane.Api.DiscoveryV1.ListNamespacedEndpointSliceAsync(ControlPlane.Namespace, cancellationToken: cancel);
        _records =
        [
            .. from slice in slices.Items
               let service = slice.GetLabel("kubernetes.io/service-name")
               from endpoint in slice.Endpoints ?? []
               where endpoint.Conditions.Ready == true
               select (endpoint.Hostname is { } pod ? $"{pod}.{service}" : service, endpoint.Addresses[0]),
        ];

        var lines =
            from record in _records
            let address = UsesIPv6 ? IPv6Of(record.Address) : record.Address
            select $"{address} {record.Name} {record.Name}.{ControlPlane.Namespace}.svc";
        Replace("nsswitch.conf", ["hosts: files"]);
        Replace("hosts", lines.Append($"127.0.0.1 localhost {Environment.MachineName}"));
    }

    private void Replace(string name, IEnumerable<string> lines)
    {
        var next = Path.Combine(folder, "next");
        File.WriteAllLines(next, lines);
        File.Move(next, Path.Combine(folder, name), overwrite: true);
    }
}
