using System.Text.Json.Nodes;
using GossipCluster.Client.Differences;
using GossipCluster.Json.Devices;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>The difference between the object that a form has shown and the edited one, as a device with a handler would send it.</summary>
internal sealed class FormChanges<T>
    where T : class
{
    private readonly DocumentJson _json;
    private readonly string _place;
    private readonly JsonObject _start;
    private readonly JsonObject _mine;
    private readonly List<EditStep> _steps;

    public FormChanges(T loaded, T edited, DocumentJson json, string place)
    {
        _json = json;
        _place = place;
        _start = json.WriteForEdit(loaded);
        _mine = json.WriteForEdit(edited);

        var (_, difference) = ObjectEdit.Run<T>(_start.ToElement(), initial: null, _ => Read(_mine), json, place);
        var plan = difference.Plan(EditRoute.Device, StepForm.Current, maintains: false);
        var replaced = plan.Checks.Select(check => check.Place.Pointer).ToHashSet(StringComparer.Ordinal);
        var steps = new ParsedEdit(DocumentDifference.ForDevice(plan, EditMode.Merge).Json).Steps;
        _steps = ValueGuards.AddTo(steps, _start, replaced.Contains);
        _steps.RemoveAll(step => plan.Computed.Contains(step.Pointer));
    }

    /// <summary>True if any change since the form was loaded is a conflict.</summary>
    public bool NeedsUnchanged { get; init; }

    /// <exception cref="SaveConflictException{T}">A value that the form changes is no longer the one that it has shown.</exception>
    public T ApplyTo(T present)
    {
        var draft = new EditedDocument(_json.WriteForEdit(present));
        if (CauseOfConflict(draft.Document!) is { } cause) throw ConflictWith(present, draft, _steps, cause);

        var done = _steps.Where(step => step.Kind == EditKind.Set && draft.Holds(step with { Kind = EditKind.Expect }))
            .Select(step => step.Pointer)
            .ToHashSet(StringComparer.Ordinal);
        var open = _steps.FindAll(step => !done.Contains(step.Pointer));
        if (draft.Edit(new ParsedEdit(EditStep.JsonOf(open)), checksGuards: true) is { } refusal)
            throw ConflictWith(present, draft, open, refusal.Message);

        return Read(draft.Document!);
    }

    /// <summary>After a migration, the values of the form can mean something else.</summary>
    private string? CauseOfConflict(JsonObject present)
    {
        var versions = present.Concat(_start).Select(member => member.Key).Where(IsVersion);
        if (versions.FirstOrDefault(name => Migration.VersionOf(present, name) != Migration.VersionOf(_start, name)) is { } changed)
            return $"Its '{changed}' is another one. Load the form again.";

        return NeedsUnchanged && !JsonNode.DeepEquals(present, _start) ? "The mode is IfUnchanged." : null;

        static bool IsVersion(string name) => name.EndsWith("version", StringComparison.OrdinalIgnoreCase);
    }

    private SaveConflictException<T> ConflictWith(T present, EditedDocument draft, List<EditStep> steps, string cause)
    {
        foreach (var step in steps.Where(step => !step.IsGuard).OrderBy(step => step.IsWrite))
            draft.Edit(new ParsedEdit(EditStep.JsonOf([step])), checksGuards: false);
        var message = $"The document {_place} has changed since the form was loaded. Nothing was written. {cause}";
        return new SaveConflictException<T>(message, Read(_start), Read(_mine), present, Read(draft.Document!));
    }

    private T Read(JsonObject document) => _json.Read<T>(document.ToElement(), _place);
}
