using System.Text;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Client.Queries;
using GossipCluster.Json.Devices.Requests;

namespace GossipCluster.Extensions.Devices;

/// <summary>The selections of one request, as a node reads them.</summary>
internal sealed class TranslatedSelections
{
    private readonly List<SelectionPart> _reads = [];

    /// <exception cref="NotSupportedException">A selection cannot be sent. The message has the cure.</exception>
    public TranslatedSelections(Selections selections, DocumentType documents)
    {
        if (selections is { Reads: null, Writes: null }) return;

        var json = new JsonObject();
        if (selections.Reads is { } reads)
        {
            _reads = SplitForIndexes(PartsOf(reads, documents));
            json["reads"] = JsonOf(_reads);
        }

        if (selections.Writes is { } writes) json["writes"] = JsonOf(PartsOf(writes, documents));
        if (selections.MayHandOver) json["hand_over"] = true;

        var bytes = Encoding.UTF8.GetBytes(json.ToJsonString());
        if (bytes.Length > SentAccess.BytesMax)
            throw new NotSupportedException($"It has more than {SentAccess.BytesMax} bytes. Select by a team or region, not by each id.");
        Json = new RawJson(Range.All, bytes);
    }

    /// <summary>Absent for the whole bucket, which a node of 0.5 can serve too.</summary>
    public RawJson Json { get; }

    /// <summary>What the developer must do, if a node has refused the selections. Null for other errors.</summary>
    public string? Explain(GossipClusterException failed, string bucketType)
    {
        if (Json.IsAbsent || !IsAt(SentAccess.Place)) return null;
        if (failed.Title == "bad-sync") return SentAccess.NeedsUpgrade;

        var part = _reads.Where((_, position) => IsAt(SentAccess.PlaceOfRead(position))).FirstOrDefault();
        if (part?.Class is not { } type) return failed.Sentence;

        return failed.MissingIndex is { } index
            ? IndexAdvice.For(index, bucketType, type, part.Search, part.Used)
            : $"No index can narrow the selection of {type.Name}. Add a condition with == or list.Contains.";

        bool IsAt(string place) => failed.Sentence.StartsWith(place, StringComparison.Ordinal);
    }

    private static List<SelectionPart> PartsOf(OfflineSelection[] selections, DocumentType documents) =>
        [.. selections.Select(selection => SelectionPart.Of(selection, documents)).Where(part => !part.Search.Where.IsFalse)];

    private static List<SelectionPart> SplitForIndexes(List<SelectionPart> parts)
    {
        var split = parts.SelectMany(part => part.Alternatives()).ToList();
        return split.Count <= SentAccess.PartsMax ? split : parts;
    }

    private static JsonArray JsonOf(List<SelectionPart> parts) => new([.. parts.Select(part => part.ToJson())]);
}
