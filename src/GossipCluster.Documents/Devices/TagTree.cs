namespace GossipCluster.Documents.Devices;

/// <summary>The tags of a range, as a trie over the digits of the names' hashes. Each node knows the sum below it.</summary>
internal sealed class TagTree(NameRange own)
{
    private const int LeafCountMax = 128;

    // Only a node without children has documents.
    private List<DocumentTag> _documents = [];
    private TagTree[]? _children;
    private int _count;

    /// <summary>The sum of all tags, modulo 2^64.</summary>
    public ulong Sum { get; private set; }

    public void Add(DocumentTag document)
    {
        _count++;
        Sum = unchecked(Sum + document.Tag);
        if (_children is null) _documents.Add(document);
        else ChildOf(document.NameHash).Add(document);

        if (_documents.Count > LeafCountMax && own.Digits < NameRange.DigitsMax) Split();
    }

    /// <summary>Removes a document that was added.</summary>
    public void Remove(DocumentTag document)
    {
        _count--;
        Sum = unchecked(Sum - document.Tag);
        if (_children is null) _documents.Remove(document);
        else ChildOf(document.NameHash).Remove(document);

        if (_children is not null && _count < LeafCountMax / 2) Merge();
    }

    public ulong SumOf(NameRange range)
    {
        if (range == own) return Sum;
        if (_children is not null) return ChildOf(range.First).SumOf(range);
        return In(range).Aggregate(0UL, (sum, document) => unchecked(sum + document.Tag));
    }

    public IEnumerable<DocumentTag> In(NameRange range)
    {
        if (_children is null) return _documents.Where(document => range.Contains(document.NameHash));
        return range.Digits > own.Digits ? ChildOf(range.First).In(range) : _children.SelectMany(child => child.In(range));
    }

    private TagTree ChildOf(ulong hash) => _children![own.NextDigitOf(hash)];

    private void Split()
    {
        _children = [.. Enumerable.Range(0, NameRange.ChildCount).Select(digit => new TagTree(own.Child(digit)))];
        foreach (var document in _documents) ChildOf(document.NameHash).Add(document);
        _documents = [];
    }

    private void Merge()
    {
        _documents = [.. In(own)];
        _children = null;
    }
}
