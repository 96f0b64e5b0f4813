using System.Text;

namespace GossipCluster.Documents.Indexes;

/// <summary>Tells a tool which values a document would take in a unique index, before it writes that document.</summary>
/// <param name="index">A valid name of a unique index.</param>
public sealed class UniqueValues(string index)
{
    private readonly IndexShape _shape = IndexShape.Of(index);

    /// <summary>The name of the index.</summary>
    public string Index => index;

    /// <summary>Two documents conflict if they have equal bytes among these. Null if the index would refuse so many values.</summary>
    public IReadOnlyList<byte[]>? Of(string key, ReadOnlyMemory<byte> json) => _shape.UniqueValuesIn(Encoding.UTF8.GetBytes(key), json);
}
