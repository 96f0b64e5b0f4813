using System.Text.Json;
using GossipCluster.Client.Queries;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Offline.Queries;

/// <summary>A document that a query tests. Its JSON is read only if no index has the values.</summary>
internal sealed class Candidate(string key, Func<string, byte[]> read, IBucketIndexes? indexes = null) : ITested
{
    private byte[]? _text;

    public string Key => key;

    public JsonElement Json => JsonElement.Parse(Text, new JsonDocumentOptions { MaxDepth = int.MaxValue });

    private byte[] Text => _text ??= read(key);

    public List<byte[]> ValuesOf(Operand operand)
    {
        if (operand.Member is null) return [operand.PrefixOf(key)];

        var subject = Subject.Of(operand);
        var indexed = _text is null && indexes?.Has(subject) == true ? indexes.ValuesOf(subject, key) : [];
        var areWhole = indexed.Count > 0 && indexed.TrueForAll(value => value.Length < IndexValue.KeptBytesMax);
        return areWhole ? indexed : operand.ValuesIn(name: [], Text);
    }

    /// <summary>Like <see cref="ValuesOf"/>, but never from an index, in which times have lost their spelling.</summary>
    public List<byte[]> ReadValuesOf(Operand operand) => operand.ValuesIn(name: [], Text);

    public List<ReadOnlyMemory<byte>> TextsOf(IndexedMember member) => member.TextsIn(Text);
}
