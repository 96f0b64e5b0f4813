using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>The names of metadata entries. They are on disk and on the wire: never change one.</summary>
public static class MetadataName
{
    /// <summary>The identity of the cluster: <see cref="ClusterFacts"/>.</summary>
    public const string Cluster = "cluster";

    /// <summary>The prefix of each <see cref="ClusterOrigin"/>.</summary>
    public const string OriginPrefix = "origin/";

    /// <summary>The <see cref="LastBackup"/>.</summary>
    public const string Backup = "backup";

    /// <summary>The <see cref="Metadata.ExpectedBackup"/>.</summary>
    public const string ExpectedBackup = "expected-backup";

    /// <summary>The <see cref="ClusterHistory"/>.</summary>
    public const string History = "history";

    /// <summary>The prefix of settings that clients change for the whole cluster. Their values are text in UTF-8.</summary>
    public const string SettingPrefix = "setting/";

    /// <summary>The prefix of ring entries.</summary>
    public const string RingPrefix = "ring/";

    /// <summary>The name of the region of members whose ring entries have none. No node can have this name.</summary>
    public const string FirstRegion = RingPrefix + "@region";

    /// <summary>The region of the node that formed the cluster, if it had one. It does not affect the region of any member.</summary>
    public const string FormedIn = RingPrefix + "@formed";

    /// <summary>The prefix of the home regions of bucket types. They are ring entries, so a move changes the ring's version.</summary>
    public const string HomePrefix = RingPrefix + "@home/";

    /// <summary>The prefix of node facts.</summary>
    public const string NodePrefix = "node/";

    /// <summary>The prefix of bucket types.</summary>
    public const string TypePrefix = "type/";

    /// <summary>The prefix of bucket properties.</summary>
    public const string BucketPrefix = "bucket/";

    /// <summary>The prefix of the entries that say whether a bucket type has an index.</summary>
    public const string IndexPrefix = "index/";

    /// <summary>The prefix of access tokens: <see cref="AccessToken"/>.</summary>
    public const string TokenPrefix = "token/";

    /// <summary>The prefix of each member's last <see cref="RemovalVote"/>.</summary>
    public const string VotePrefix = "removal-vote/";

    /// <summary>The prefix of the names under which entries are stored on disk.</summary>
    public const string FactPrefix = "metadata/";

    /// <summary>A node that is in the ring or has left it: <see cref="RingEntry"/>.</summary>
    public static string Ring(NodeName node) => RingPrefix + node.Text;

    /// <summary>What a node reports about itself.</summary>
    public static string Node(NodeName node) => NodePrefix + node.Text;

    /// <summary>The last vote of a member.</summary>
    public static string Vote(NodeName voter) => VotePrefix + voter.Text;

    /// <summary>A bucket type.</summary>
    public static string Type(string type) => TypePrefix + type;

    /// <summary>The properties of one bucket. The bucket type is escaped, so that the first slash after it ends it.</summary>
    public static string Bucket(string type, string bucket) => $"{BucketPrefix}{Uri.EscapeDataString(type)}/{bucket}";

    /// <summary>An access token.</summary>
    public static string Token(string id) => TokenPrefix + id;

    /// <summary>Finds the node that a ring entry or a node-facts entry is about.</summary>
    public static bool TryNodeOf(string name, string prefix, out NodeName node)
    {
        node = default;
        return name.StartsWith(prefix, StringComparison.Ordinal) && NodeName.TryParse(name[prefix.Length..], out node);
    }

    /// <summary>Finds the bucket type and the bucket that an entry is about.</summary>
    public static bool TryBucketOf(string name, [NotNullWhen(true)] out string? type, [NotNullWhen(true)] out string? bucket)
    {
        (type, bucket) = (null, null);
        if (!name.StartsWith(BucketPrefix, StringComparison.Ordinal)) return false;
        var end = name.IndexOf('/', BucketPrefix.Length);
        if (end < 0) return false;
        (type, bucket) = (Uri.UnescapeDataString(name[BucketPrefix.Length..end]), name[(end + 1)..]);
        return true;
    }

    /// <summary>The name under which an entry is stored. It is a hash, so it always has the same length, and clients cannot choose two names that collide.</summary>
    public static string FactOf(string name) =>
        FactPrefix + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)).AsSpan(0, 16));
}
