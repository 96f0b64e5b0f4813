using System.Security.Cryptography;
using System.Text;

namespace GossipCluster.Node.Http.Server;

/// <summary>Tells a node from those of other names and clusters. Tools compare it before they use the address of a member.</summary>
/// <remarks>It prevents mistakes, and proves nothing: anybody can read it. Only a certificate proves who answers.</remarks>
internal static class NodeTag
{
    public static string Of(ulong cluster, string node) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{cluster:x16} {node}")).AsSpan(0, 8));
}
