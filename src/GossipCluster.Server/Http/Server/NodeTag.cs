using System.Security.Cryptography;
using System.Text;
using GossipCluster.Actors.Hosting;

namespace GossipCluster.Node.Http.Server;

/// <summary>Tells a node from those of other names and clusters. Tools compare it before they use the address of a member.</summary>
/// <remarks>It prevents mistakes, and proves nothing: anybody can read it. Only a certificate proves who answers.</remarks>
internal static class NodeTag
{
    private static readonly Version First = new(0, 5);

    public static string Of(ulong cluster, string node) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{cluster:x16} {node}")).AsSpan(0, 8));

    /// <summary>True if a node shows its tag, and has the <see cref="NamedNodeMiddleware"/>.</summary>
    public static bool IsKnownTo(NodeState node) => Version.TryParse(node.Facts?.Version, out var version) && version >= First;
}
