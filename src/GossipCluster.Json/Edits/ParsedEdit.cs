using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Json.Edits;

/// <summary>The steps of an edit, for an <see cref="EditedDocument"/>.</summary>
internal sealed class ParsedEdit : EditReader<JsonTokens>
{
    public const int DepthMax = 128;

    private static readonly JsonSerializerOptions Deep = new() { MaxDepth = DepthMax };

    private readonly List<EditStep> _steps = [];
    private readonly List<ArrangeEntry> _entries = [];
    private ArrangeEntry _entry;
    private string _pointer = string.Empty;

    /// <exception cref="JsonException">The text is no edit.</exception>
    /// <exception cref="OverflowException">An amount is beyond the range of increments.</exception>
    public ParsedEdit(string edit)
    {
        var json = new JsonTokens(Encoding.UTF8.GetBytes(edit), DepthMax);
        ReadParts(ref json);
    }

    public ParsedEdit(JsonObject edit)
        : this(edit.ToJsonString(Deep))
    {
    }

    public IReadOnlyList<EditStep> Steps => _steps;

    /// <summary>The document that the edit creates if there is none; null if it creates none.</summary>
    public JsonNode? Initial => _steps.Find(step => step is { Kind: EditKind.Default, Pointer: [] })?.Value;

    /// <summary>The value that replaces the whole document; null if it changes members.</summary>
    public JsonNode? Replacement => _steps.Find(step => step is { Kind: EditKind.Set, Pointer: [] })?.Value;

    public IEnumerable<EditStep> MemberDefaults => _steps.Where(step => step.IsMemberDefault);

    public IEnumerable<EditStep> Part(EditKind kind) => _steps.Where(step => step.Kind == kind);

    /// <summary>A pointer that the edit writes twice, or inside another member that it writes; null if there is none.</summary>
    public string? FindOverlap()
    {
        var writes = _steps.Where(step => step.IsWrite).ToLookup(step => step.Pointer, StringComparer.Ordinal);
        if (writes.FirstOrDefault(same => same.Skip(1).Any() && !same.All(step => step.PlacesElements)) is { } twice) return twice.Key;

        return _steps.Find(step => !step.IsGuard && IsInsideWrite(step.Pointer))?.Pointer;

        bool IsInsideWrite(string pointer) => ParentsOf(pointer)
            .SelectMany(parent => writes[parent])
            .Any(outer => !outer.PlacesElements || !ElementMatch.IsToken(pointer.AsSpan(outer.Pointer.Length + 1)));
    }

    protected override void TakeRoot() => _pointer = string.Empty;

    protected override void TakePointer(ref JsonTokens json) => _pointer = json.Reader.GetString()!;

    protected override void TakeStep(ref JsonTokens json, EditPart part)
    {
        // Only concurrent writes tell a replacement from a set.
        var kind = part.Kind == EditKind.Replace ? EditKind.Set : part.Kind;
        var value = part.Shape is EditShape.Pointers or EditShape.Entries ? null : JsonNode.Parse(ref json.Reader);
        _steps.Add(new EditStep(kind, _pointer, value) { Entries = _entries.ToArray() });
        _entries.Clear();
    }

    protected override void TakeIncrement(ref JsonTokens json, EditPart part, decimal by, decimal? atLeast, decimal? limit) =>
        _steps.Add(new EditStep(part.Kind, _pointer, Value: null) { By = by, AtLeast = atLeast, Limit = limit });

    protected override void TakeEntryMember(ref JsonTokens json, EntryMembers member) => _entry = member switch
    {
        EntryMembers.Insert => _entry with { Inserted = JsonNode.Parse(ref json.Reader) },
        EntryMembers.Move => _entry with { Moved = MatchOf(json.Reader.GetString()) },
        EntryMembers.After => _entry with { After = new Anchor(MatchOf(json.Reader.GetString())) },
        _ => _entry with { Before = new Anchor(MatchOf(json.Reader.GetString())) },
    };

    protected override void TakeEntry(ref JsonTokens json)
    {
        _entries.Add(_entry);
        _entry = default;
    }

    /// <summary>A newer version may have written the file. Such a part is uploaded, but not shown.</summary>
    protected override void TakeUnknown(ref JsonTokens json, scoped ReadOnlySpan<byte> name) => json.Reader.Skip();

    protected override void TakeFault(ref JsonTokens json, EditPart part, EditFault fault, scoped ReadOnlySpan<byte> member = default) =>
        throw (fault is EditFault.BadAmount or EditFault.BadMinimum
            ? new OverflowException($"The increment of '{_pointer}' is beyond the range of 64 bits.")
            : new JsonException($"The part '{part.Name}' of a stored edit is malformed."));

    private static ElementMatch? MatchOf(string? token) =>
        token is null ? null : ElementMatch.Parse(token) ?? throw new JsonException("A match of a stored edit is malformed.");

    private static IEnumerable<string> ParentsOf(string pointer) =>
        Enumerable.Range(0, pointer.Length).Where(end => pointer[end] == '/').Select(end => pointer[..end]);
}
