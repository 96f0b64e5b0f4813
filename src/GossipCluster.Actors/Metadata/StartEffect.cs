using Akka.Actor;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>What the metadata actor must do for <see cref="NodeStart"/>.</summary>
internal abstract record StartEffect
{
    /// <summary>Write this entry to disk, then send it to the others.</summary>
    public sealed record Stage(MetadataEntry Entry) : StartEffect;

    /// <summary>Send these entries to the member at this address, without storing them here.</summary>
    public sealed record Offer(Address Member, MetadataMessage.Entries Entries) : StartEffect;

    /// <summary>Compare metadata with the process at this address.</summary>
    public sealed record Ask(Address Address) : StartEffect;

    /// <summary>Call <see cref="NodeStart.Next"/> again after this time.</summary>
    public sealed record TryAgain(TimeSpan Wait) : StartEffect;

    /// <summary>Show the parts of the node the ring, or none: see <see cref="NodeStart.MayShowRing"/>.</summary>
    public sealed record ShowRing : StartEffect;

    /// <summary>Delete <see cref="NodeStart.NewFact"/>.</summary>
    public sealed record NoteEntered : StartEffect;

    /// <summary>Inform the host that this node cannot take part in the cluster.</summary>
    public sealed record Refuse(string Sentence) : StartEffect;

    /// <summary>Write a line to the log.</summary>
    public sealed record Log(string Format, params object[] Arguments) : StartEffect
    {
        public bool IsWarning { get; init; }
    }
}
