using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>The steps of an edit that this device has made.</summary>
internal sealed class ParsedEdit : EditReader<JsonTokens>
{
    private static readonly EditKind[] Writing = [EditKind.Set, EditKind.Remove, EditKind.Increment, EditKind.Append];

    private readonly List<EditStep> _steps = [];
    private string _pointer = string.Empty;

    public ParsedEdit(Step edit)
    {
        var json = new JsonTokens(Encoding.UTF8.GetBytes(edit.Json!), Step.DepthMax);
        ReadParts(ref json);
    }

    public IReadOnlyList<EditStep> Steps => _steps;

    /// <summary>The document that the edit creates if there is none; null if it creates none.</summary>
    public JsonNode? Initial => _steps.Find(step => step is { Kind: EditKind.Default, Pointer: [] })?.Value;

    public IEnumerable<EditStep> MemberDefaults => Part(EditKind.Default).Where(step => step.Pointer.Length > 0);

    public IEnumerable<EditStep> Part(EditKind kind) => _steps.Where(step => step.Kind == kind);

    /// <summary>A pointer that the edit writes twice, or inside another member that it writes; null if there is none.</summary>
    public string? FindOverlap()
    {
        var written = new HashSet<string>(StringComparer.Ordinal);
        foreach (var step in Writing.SelectMany(Part))
        {
            if (!written.Add(step.Pointer)) return step.Pointer;
        }

        var defaults = MemberDefaults.Select(given => given.Pointer);
        return written.Concat(defaults).FirstOrDefault(pointer => ParentsOf(pointer).Any(written.Contains));
    }

    protected override void TakeRoot() => _pointer = string.Empty;

    protected override void TakePointer(ref JsonTokens json) => _pointer = json.Reader.GetString()!;

    protected override void TakeStep(ref JsonTokens json, EditPart part)
    {
        var value = part.Shape == EditShape.Pointers ? null : JsonNode.Parse(ref json.Reader);
        _steps.Add(new EditStep(part.Kind, _pointer, value));
    }

    protected override void TakeIncrement(ref JsonTokens json, EditPart part, decimal by, decimal? atLeast) =>
        _steps.Add(new EditStep(part.Kind, _pointer, Value: null) { By = (long)by, AtLeast = (long?)atLeast });

    protected override void TakeEntryMember(ref JsonTokens json, EntryMembers member) => TakeEntry(ref json);

    protected override void TakeEntry(ref JsonTokens json) => throw new JsonException("This device cannot arrange elements.");

    /// <summary>A newer version may have written the file. Such a part is uploaded, but not shown.</summary>
    protected override void TakeUnknown(ref JsonTokens json, scoped ReadOnlySpan<byte> name) => json.Reader.Skip();

    protected override void TakeFault(ref JsonTokens json, EditPart part, EditFault fault, scoped ReadOnlySpan<byte> member = default) =>
        throw new JsonException($"The part '{part.Name}' of a stored edit is malformed.");

    private static IEnumerable<string> ParentsOf(string pointer) =>
        Enumerable.Range(0, pointer.Length).Where(end => pointer[end] == '/').Select(end => pointer[..end]);
}
