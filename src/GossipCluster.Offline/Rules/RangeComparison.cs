using GossipCluster.Json.Devices.Replies;

namespace GossipCluster.Offline.Rules;

/// <summary>Compares the ranges of one reply with the confirmed documents.</summary>
internal sealed class RangeComparison
{
    private const string Digits = "0123456789abcdef";

    private readonly ConfirmedTags _confirmed;
    private readonly HashSet<string> _settled = new(StringComparer.Ordinal);

    /// <exception cref="InvalidDataException">An answer contradicts itself.</exception>
    public RangeComparison(ConfirmedTags confirmed, IEnumerable<RangeAnswer> answers, IReadOnlyList<TaggedDocument> expected)
    {
        _confirmed = confirmed;
        foreach (var answer in answers)
        {
            if (answer.Sums is { } sums) Split(answer.Prefix, sums);
            else Settle(answer, expected);
        }
    }

    /// <summary>The documents to store, or with null to delete.</summary>
    public Dictionary<string, TaggedDocument?> Documents { get; } = new(StringComparer.Ordinal);

    /// <summary>The smaller ranges that the device must ask for.</summary>
    public List<string> Differing { get; } = [];

    /// <summary>The sum of all tags once the documents are stored.</summary>
    public ulong SumAfter => Documents.Aggregate(
        _confirmed.RootSum, (sum, row) => unchecked(sum + (row.Value?.Tag ?? 0) - (_confirmed.Find(row.Key)?.Tag ?? 0)));

    /// <summary>True if the device gets or has this document, or its absence, as of the moment of the reply.</summary>
    public bool Settles(string key) => ConfirmedTags.IsInAny(key, _settled);

    private void Split(string prefix, IReadOnlyList<ulong> sums)
    {
        if (sums.Count != Digits.Length || prefix.Length == ConfirmedTags.HashDigits)
            throw new InvalidDataException($"The reply splits the range '{prefix}' in a way that is not possible.");

        foreach (var (digit, sum) in Digits.Zip(sums))
        {
            var child = prefix + digit;
            if (_confirmed.SumOf(child) == sum) _settled.Add(child);
            else Differing.Add(child);
        }
    }

    private void Settle(RangeAnswer answer, IReadOnlyList<TaggedDocument> expected)
    {
        if (answer.Kept.Any(position => position < 0 || position >= expected.Count))
            throw new InvalidDataException("The reply refers to a document that the request has not announced.");

        _settled.Add(answer.Prefix);
        var gone = answer.Gone.ToHashSet();
        foreach (var document in answer.Documents.Concat(answer.Kept.Select(position => expected[position])))
        {
            if (!ConfirmedTags.HashOf(document.Key).StartsWith(answer.Prefix, StringComparison.Ordinal))
                throw new InvalidDataException($"The reply has a document outside the range '{answer.Prefix}'.");

            Documents[document.Key] = document;
            if (_confirmed.Find(document.Key) is { } replaced) gone.Remove(replaced.Tag);
        }

        // Only deletes need a search of the range.
        if (gone.Count == 0) return;
        foreach (var entry in _confirmed.In(answer.Prefix).Where(entry => gone.Contains(entry.Tag))) Documents.TryAdd(entry.Key, null);
    }
}
