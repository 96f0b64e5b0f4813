using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using GossipCluster.Json.Devices;
using GossipCluster.Json.Edits;
using static GossipCluster.Extensions.Devices.StepChecks;

namespace GossipCluster.Extensions.Devices;

/// <summary>Lists what the edit of one document writes. Guards write nothing, so only the node checks them.</summary>
/// <param name="key">The document.</param>
/// <param name="put">The kind of a step that sets the whole document.</param>
/// <param name="steps">Receives the steps.</param>
internal sealed class EditSteps(string key, OfflineStepKind put, List<OfflineStep> steps) : EditReader<JsonTokens>
{
    private readonly List<string> _inserted = [];
    private string _pointer = string.Empty;
    private string _path = string.Empty;
    private string? _movedPath;

    /// <summary>Otherwise an extended step is malformed, and so reaches no rule.</summary>
    public bool IsExtended { get; init; }

    private bool IsFull => steps.Count > StepsMax;

    /// <exception cref="JsonException">The edit is malformed.</exception>
    public void Read(JsonElement edit)
    {
        var json = new JsonTokens(JsonMarshal.GetRawUtf8Value(edit), DepthMax);
        ReadParts(ref json);
    }

    protected override void TakeRoot() => MoveTo(string.Empty);

    protected override void TakePointer(ref JsonTokens json) => MoveTo(json.Reader.GetString()!);

    protected override void TakeStep(ref JsonTokens json, EditPart part)
    {
        if (IsGuard(part))
        {
            json.Reader.Skip();
            return;
        }

        if (part.Kind is EditKind.Replace or EditKind.Arrange) RequireExtended();
        if (part.Kind == EditKind.Arrange)
        {
            AddInserts();
            return;
        }

        var kind = KindOf(part);
        if (kind is OfflineStepKind.Create or OfflineStepKind.Replace or OfflineStepKind.Patch)
            Require(json.Token == JsonTokenType.StartObject, key, "needs an object as its document or patch");
        else
            RequirePointer();

        if (IsFull) json.Reader.Skip();
        else Add(kind, part.Shape == EditShape.Pointers ? default : JsonElement.ParseValue(ref json.Reader));
    }

    protected override void TakeIncrement(ref JsonTokens json, EditPart part, decimal by, decimal? atLeast, decimal? limit)
    {
        if (by.Scale > 0) RequireExtended();
        RequirePointer();
        if (!IsFull) Add(KindOf(part), JsonElement.Parse(by.ToString(CultureInfo.InvariantCulture)));
    }

    protected override void TakeEntryMember(ref JsonTokens json, EntryMembers member)
    {
        RequireExtended();
        RequirePointer();
        if (IsFull) json.Reader.Skip();
        else if (member == EntryMembers.Move) AddMove(json.Reader.GetString()!);
        else if (member == EntryMembers.Insert) _inserted.Add(JsonElement.ParseValue(ref json.Reader).GetRawText());
    }

    protected override void TakeEntry(ref JsonTokens json)
    {
        // Anchors write nothing, so the members have said it all.
    }

    protected override void TakeUnknown(ref JsonTokens json, scoped ReadOnlySpan<byte> name) =>
        throw Unknown(Encoding.UTF8.GetString(name));

    protected override void TakeFault(ref JsonTokens json, EditPart part, EditFault fault, scoped ReadOnlySpan<byte> member = default)
    {
        if (IsGuard(part) || fault == EditFault.BadMinimum)
        {
            json.Reader.Skip();
            return;
        }

        if (fault is EditFault.NoElements or EditFault.BadAmount) RequirePointer();
        throw fault switch
        {
            EditFault.NoObject => Malformed(part.Name, "must be an object"),
            EditFault.NoArray => Malformed(part.Name, "must be an array"),
            EditFault.NoPointer => Malformed(part.Name, "must list strings"),
            EditFault.NoElements => Malformed(_path, "needs an array of the elements to append"),
            EditFault.MissingAmount => Malformed(EditGrammar.By, "is missing in an increment"),
            EditFault.ExtraMember => Malformed(Encoding.UTF8.GetString(member), "is unknown. An increment can have by, at_least and limit"),
            EditFault.BadEntry => Malformed(_path, "needs an array of objects with move or insert, and optionally after and before"),
            _ when IsExtended => Malformed(_path, "needs an exact decimal in the range of 64 bits as its increment"),
            _ => Malformed(_path, "needs a 64-bit integer as its increment"),
        };
    }

    private static bool IsGuard(EditPart part) => EditGrammar.IsGuard(part.Kind);

    private static JsonException Unknown(string name) => Malformed(name, $"is unknown. An op can have {EditGrammar.Names}");

    /// <summary>A new part of the grammar is refused until it is listed here, because the rules of applications do not know it.</summary>
    private OfflineStepKind KindOf(EditPart part) => part.Kind switch
    {
        EditKind.Put or EditKind.Set or EditKind.Replace => _path is [] ? put : OfflineStepKind.Set,
        EditKind.Default => _path is [] ? OfflineStepKind.Create : OfflineStepKind.Default,
        EditKind.Patch => OfflineStepKind.Patch,
        EditKind.Remove => OfflineStepKind.Remove,
        EditKind.Increment => OfflineStepKind.Increment,
        EditKind.Append => OfflineStepKind.Append,
        _ => throw Unknown(part.Name),
    };

    private void RequirePointer() => Require(_path.StartsWith('/'), _path, "must start with a slash, because it is a JSON pointer");

    private void RequireExtended()
    {
        if (!IsExtended) throw new JsonException(SyncError.NotExtended.Message);
    }

    private void Add(OfflineStepKind kind, JsonElement value) =>
        steps.Add(new OfflineStep { Key = key, Kind = kind, Path = _path, Pointer = _pointer, Value = value });

    /// <summary>All moves in an array share its pointer, which can be long.</summary>
    private void AddMove(string token)
    {
        _ = ElementPath.PatternOf(token);
        _movedPath ??= $"{_path}/*";
        steps.Add(new OfflineStep { Key = key, Kind = OfflineStepKind.Move, Path = _movedPath, Pointer = _pointer, MovedToken = token });
    }

    private void AddInserts()
    {
        if (_inserted.Count > 0) Add(OfflineStepKind.Insert, JsonElement.Parse($"[{string.Join(',', _inserted)}]"));
        _inserted.Clear();
    }

    private void MoveTo(string pointer)
    {
        if (ElementMatch.IsIn(pointer)) RequireExtended();
        _pointer = pointer;
        _path = ElementPath.Of(pointer);
        _movedPath = null;
    }
}
