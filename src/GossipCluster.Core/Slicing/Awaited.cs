namespace GossipCluster.Core.Slicing;

/// <summary>Something that ends with a later input, such as a read of the disk. See <see cref="Slicer.WaitFor"/>.</summary>
internal abstract class Awaited
{
    public abstract bool HasEnded { get; }
}
