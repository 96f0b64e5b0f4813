using System.IO.Hashing;
using System.Runtime.InteropServices;

namespace GossipCluster.Documents.Data;

/// <summary>Collects the elements that one attempt of an edit finds with its matches (see <see cref="UndoneAttempts"/>).</summary>
internal sealed class ElementMatches
{
    /// <summary>Null if no step has found an element.</summary>
    public ulong? Hash { get; private set; }

    /// <summary>Takes an element, and the number of the step in its array that has found it.</summary>
    public void Add(int step, TextPart element) =>
        Hash = XxHash3.HashToUInt64(MemoryMarshal.AsBytes<ulong>([Hash ?? 0, (ulong)step, element.Id]));
}
