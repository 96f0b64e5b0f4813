using System.Collections.Immutable;
using System.Security.Claims;
using System.Text;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Redis;

namespace GossipCluster.Node.Security;

/// <summary>Who sends a request, and what they may do.</summary>
/// <param name="id">The id of the token; empty without one.</param>
/// <param name="name">For logs.</param>
/// <param name="permissions">What is allowed.</param>
internal sealed class Caller(string id, string name, ImmutableArray<Permission> permissions) : ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, name)], TokenAuthentication.Scheme))
{
    private static readonly ImmutableArray<Permission> All = [new(Access.Admin)];

    /// <summary>Everybody, on a node that asks for no token.</summary>
    public static Caller Anybody { get; } = new(string.Empty, string.Empty, All);

    /// <summary>Whoever knows the cluster secret.</summary>
    public static Caller Administrator { get; } = new("admin", "admin", All);

    /// <summary>The id of the token; empty without one.</summary>
    public string Id => id;

    /// <summary>The name of the token.</summary>
    public string Name => name;

    /// <summary>Whether the caller may write to at least one bucket.</summary>
    public bool MayWriteSome => permissions.Any(one => one.Allows(Access.Write, one.Type, one.Bucket ?? string.Empty));

    /// <summary>Whether the caller may do this. See <see cref="Permission.Allows"/>.</summary>
    public bool May(Access needed, string type = "", string bucket = "")
    {
        foreach (var permission in permissions)
        {
            if (permission.Allows(needed, type, bucket)) return true;
        }

        return false;
    }

    /// <summary>Whether the caller can list the keys of a bucket, over HTTP or as a Redis client.</summary>
    /// <remarks>Redis clients have their permissions for atomic databases under the type of the plain ones.</remarks>
    public bool MaySee(string type, string bucket) =>
        May(Access.Read, type, bucket) || (IsAtomicDatabase(type, bucket) && May(Access.Read, BucketType.Redis.Name, bucket));

    /// <summary>Whether the caller may read at least one bucket of a type.</summary>
    public bool MayReadPartOf(string type) => permissions.Any(permission => (permission with { Bucket = null }).Allows(Access.Read, type));

    private static bool IsAtomicDatabase(string type, string bucket) =>
        type == BucketType.RedisAtomic.Name && RedisText.IntegerOf(Encoding.UTF8.GetBytes(bucket)) is >= 16 and <= 31;
}
