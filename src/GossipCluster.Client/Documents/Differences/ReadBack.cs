using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client.Differences;

/// <summary>Tries steps on a stored document, and compares what its class then reads with the application's object.</summary>
/// <param name="stored">The document before the steps.</param>
/// <param name="wanted">The object, with its declared class.</param>
internal sealed class ReadBack(JsonElement stored, Snapshot wanted)
{
    private readonly ClassShape _class = wanted.Declared!;

    /// <summary>True for a device, which shows the members of a changed document unsorted until its next sync.</summary>
    public bool ReadsUnsorted { get; init; }

    /// <summary>Null if the steps do not fit.</summary>
    public static JsonObject? Apply(JsonObject document, params IEnumerable<DocumentSteps?> edits)
    {
        var edited = new EditedDocument(document);
        var fit = edits.All(steps => steps is null || edited.Edit(new ParsedEdit(steps.Json), checksGuards: false) is null);
        return fit ? edited.Document : null;
    }

    /// <summary>The pointer of a member that would read differently; null if there is none. It is empty if the read would fail.</summary>
    public string? FindDifference(params IEnumerable<DocumentSteps?> edits)
    {
        if (Apply(JsonObject.Create(stored)!, edits) is not { } result) return string.Empty;

        return FindDifference(StoredReferences.InStoredOrder(result)!) ?? (ReadsUnsorted ? FindDifference(result) : null);
    }

    /// <summary>A member that differs between two reads, such as a new id, is not stored, so it cannot be wrong.</summary>
    private static string? Compare(string pointer, Snapshot wanted, Snapshot read, Snapshot again)
    {
        if (wanted.IsSame(read) || wanted.IsComputed || read.IsComputed) return null;

        var isAlike = wanted.Kind == read.Kind && wanted.Elements.Length == read.Elements.Length;
        if (isAlike && wanted.Kind == JsonValueKind.Object)
        {
            return wanted.Members.Keys.Union(read.Members.Keys, StringComparer.Ordinal)
                .Select(name => Compare(DocumentMember.PointerTo(pointer, name), wanted[name], read[name], again[name]))
                .FirstOrDefault(found => found is not null);
        }

        if (!isAlike || wanted.Kind != JsonValueKind.Array) return read.IsSame(again) ? pointer : null;

        var elements = InOrder(wanted).Zip(InOrder(read), InOrder(again));
        return elements.Select(one => Compare($"{pointer}/*", one.First, one.Second, one.Third)).FirstOrDefault(found => found is not null);
    }

    private static IEnumerable<Snapshot> InOrder(Snapshot collection) =>
        collection.IsSet ? collection.Elements.OrderBy(element => element.Json.GetRawText(), StringComparer.Ordinal) : collection.Elements;

    private string? FindDifference(JsonNode result)
    {
        if (Read(result) is not { } read) return string.Empty;
        if (read.IsSame(wanted)) return null;

        var difference = Compare(string.Empty, wanted, read, Read(result) ?? read);
        return difference is null || IsNormalForm(read) ? null : difference;
    }

    /// <summary>True if a put would read the same, and further reads would change nothing, as when a class sorts a list.</summary>
    private bool IsNormalForm(Snapshot read) => new[] { wanted, read }.All(written =>
        Read(written.Json.ToNode()!) is { } put && Compare(string.Empty, put, read, read) is null);

    private Snapshot? Read(JsonNode document) => ClassSamples.OrNull(() => Snapshot.Read(document, _class));
}
