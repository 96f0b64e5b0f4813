using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Documents.Atomic;

/// <summary>The unique values that keys have had in the present draft. So a request need not read the keys of all earlier ones.</summary>
internal sealed class DraftedValues : IWorkspace
{
    private readonly Dictionary<string, OfIndex> _byIndex = new(StringComparer.Ordinal);

    public OfIndex Of(string index)
    {
        if (!_byIndex.ContainsKey(index)) _byIndex.Add(index, new OfIndex());
        return _byIndex[index];
    }

    /// <summary>The draft has ended, or is rolled back.</summary>
    public void Release() => _byIndex.Clear();

    public void Forget(Key key)
    {
    }

    public void ForgetIdle(long now, Func<Key, ItemTree> treeOf)
    {
    }

    /// <summary>Keys by the hashes of their values.</summary>
    internal sealed class OfIndex
    {
        private readonly Dictionary<ulong, Key[]> _keys = [];

        /// <summary>So many deltas of the draft are included.</summary>
        public int DeltaCount { get; set; }

        public Key[] KeysWith(ulong hash) => _keys.GetValueOrDefault(hash, []);

        public void Add(ulong hash, Key key)
        {
            if (!KeysWith(hash).Contains(key)) _keys[hash] = [.. KeysWith(hash), key];
        }
    }
}
