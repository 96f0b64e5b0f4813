using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>Messages to and from the metadata actor of this node.</summary>
public static class MetadataProtocol
{
    /// <summary>A change that an operator or client asks for. Answered by <see cref="ChangeReply"/>.</summary>
    public interface ICommand : INoSerializationVerificationNeeded
    {
        /// <summary>The entry that it changes.</summary>
        string EntryName { get; }
    }

    /// <summary>Gives a ring member another weight.</summary>
    public sealed record SetWeight(NodeName Node, int Weight) : ICommand
    {
        /// <inheritdoc/>
        public string EntryName => MetadataName.Ring(Node);
    }

    /// <summary>Brings a node that was removed back into the ring, with its former weight and zone. Also succeeds for a member.</summary>
    public sealed record ReturnMember(NodeName Node) : ICommand
    {
        /// <inheritdoc/>
        public string EntryName => MetadataName.Ring(Node);
    }

    /// <summary>Removes a member from the ring. Its data moves to the other members.</summary>
    public sealed record RemoveMember(NodeName Node) : ICommand
    {
        /// <inheritdoc/>
        public string EntryName => MetadataName.Ring(Node);
    }

    /// <summary>Chooses the region that decides for a bucket type.</summary>
    public sealed record MoveHome(string Type, string Region) : ICommand
    {
        /// <inheritdoc/>
        public string EntryName => MetadataName.HomePrefix + Type;
    }

    /// <summary>Creates a bucket type, or replaces the properties of one.</summary>
    public sealed record PutType(TypeChange Change) : ICommand
    {
        /// <inheritdoc/>
        public string EntryName => MetadataName.Type(Change.Type.Name);
    }

    /// <summary>Gives a bucket its own properties; null removes them, and those of its type apply again.</summary>
    public sealed record PutBucket(string Type, string Bucket, BucketProperties? Properties) : ICommand
    {
        /// <inheritdoc/>
        public string EntryName => MetadataName.Bucket(Type, Bucket);
    }

    /// <summary>Creates an access token, or replaces it, for example by a revoked one.</summary>
    public sealed record PutToken(string Id, AccessToken Token) : ICommand
    {
        /// <inheritdoc/>
        public string EntryName => MetadataName.Token(Id);
    }

    /// <summary>Changes a setting of the whole cluster.</summary>
    public sealed record PutSetting(string Name, string Value) : ICommand
    {
        /// <inheritdoc/>
        public string EntryName => MetadataName.SettingPrefix + Name;
    }

    /// <summary>Notes that a restore or an import begins.</summary>
    public sealed record NoteLoad(DateTimeOffset Now) : ICommand
    {
        /// <summary>Not used: the change always makes an entry.</summary>
        public string EntryName => MetadataName.OriginPrefix;
    }

    /// <summary>Notes a verified backup: see <see cref="LastBackup.After"/>.</summary>
    public sealed record NoteBackup(DateTimeOffset Now, int? OverdueHours) : ICommand
    {
        /// <inheritdoc/>
        public string EntryName => MetadataName.Backup;
    }

    /// <summary>Notes a schedule of backups: see <see cref="ExpectedBackup.Announce"/>.</summary>
    public sealed record ExpectBackups(DateTimeOffset Now, int OverdueHours) : ICommand
    {
        /// <inheritdoc/>
        public string EntryName => MetadataName.ExpectedBackup;
    }

    /// <summary>See <see cref="ClusterHistory.Begin"/>.</summary>
    public sealed record BeginRestore(string Backup, ulong? Family, ulong Era, DateTimeOffset Now) : ICommand
    {
        /// <inheritdoc/>
        public string EntryName => MetadataName.History;
    }

    /// <summary>See <see cref="ClusterHistory.End"/>.</summary>
    public sealed record EndRestore(bool IsComplete) : ICommand
    {
        /// <inheritdoc/>
        public string EntryName => MetadataName.History;
    }

    /// <summary>Stores an entry, unless the metadata has changed since the sender read it. No reply.</summary>
    /// <param name="Entry">A vote, or a ring entry that follows from votes.</param>
    /// <param name="Digest">The digest of the table that the sender read.</param>
    public sealed record PutIfUnchanged(MetadataEntry Entry, ulong Digest) : INoSerializationVerificationNeeded;

    /// <summary>From the bridge to Akka.DistributedData: entries that may be new to this node. No reply.</summary>
    public sealed record Learned(ImmutableArray<MetadataEntry> Entries) : INoSerializationVerificationNeeded;

    /// <summary>On the event stream: this node cannot take part in the cluster. Its seeds or its data directory belong to another cluster, or another node has its name.</summary>
    /// <param name="Sentence">For the operator.</param>
    public sealed record ClusterMismatch(string Sentence) : INoSerializationVerificationNeeded;

    /// <summary>On the event stream: <see cref="ClusterDirectory.WaitingFor"/> has a new sentence.</summary>
    public sealed record WaitChanged : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}

/// <summary>Sent directly between the metadata actors of two nodes that have no link yet: the bytes of a <see cref="MetadataEnvelope"/>.</summary>
public sealed record MetadataContact(byte[] Bytes) : IDeadLetterSuppression;
