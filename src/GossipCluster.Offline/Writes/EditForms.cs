using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Json;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline.Writes;

/// <summary>Stores an edit so that it fits any server. An offline device cannot know which steps its server will take.</summary>
/// <remarks>
/// The defaults of the class go into a step of their own, which the device does not show. So no later edit relies on them. That step
/// comes first, so a guard holds whether or not somebody else has stored the same default meanwhile.
/// </remarks>
/// <param name="key">The document.</param>
/// <param name="shown">The document as the device shows it.</param>
/// <param name="constants">The values that the class reads for missing members.</param>
internal sealed class EditForms(string key, JsonObject? shown, IReadOnlyDictionary<string, JsonNode?> constants)
{
    /// <summary>The step that only stores the defaults of an edit, if it has any.</summary>
    public Step[] DefaultsOf(IEnumerable<EditStep> edit)
    {
        // A deeper default would refuse the change if somebody has removed the object around it.
        var defaults = edit.Where(step => step.Kind == EditKind.Default && step.Pointer.LastIndexOf('/') <= 0)
            .DistinctBy(step => step.Pointer, StringComparer.Ordinal)
            .ToList();
        return defaults.Exists(step => step.IsMemberDefault) ? [StepOf(defaults) with { OnlyDefaults = true }] : [];
    }

    /// <param name="edit">The edit.</param>
    /// <param name="basic">The same with the kinds and paths that rules for basic steps expect.</param>
    /// <param name="mode">The mode by which the guards were chosen.</param>
    public Step[] StepsOf(IReadOnlyList<EditStep> edit, IReadOnlyList<EditStep> basic, EditMode mode)
    {
        var added = edit.Where(step => IsAdded(step, edit, basic)).ToList();
        List<EditStep> steps = [.. edit.Except(added)];
        var defaults = DefaultsOf([.. steps.Where(step => step.Pointer is []), .. added, .. GuardedConstants(steps)]);

        // The guards of a first edit must also hold in the initial document that another device has stored.
        var guardsInitial = shown is null && steps.Exists(step => step.IsGuard) && !steps.Exists(step => GuardsWhole(step, mode));
        if (guardsInitial && defaults is [] && steps.Find(step => step.Pointer is []) is { } creation)
            defaults = [StepOf([creation]) with { OnlyDefaults = true }];

        var adapted = defaults is [var first] ? AdaptGuards(steps, first) : [];

        var extended = StepOf(steps) with { StoresWhole = steps.Exists(step => GuardsWhole(step, mode)) };
        var fallback = FallbackOf(steps, basic, adapted, mode);
        var isBasic = fallback.Json is not null && !fallback.NeedsDocument()
            && JsonNode.DeepEquals(extended.Parse(), (extended with { Json = fallback.Json }).Parse());
        return [.. defaults, isBasic ? extended : extended with { Fallback = fallback }];
    }

    /// <summary>The outermost array that a pointer leads into, or else the pointer itself.</summary>
    private static string BasicPartOf(string pointer) =>
        string.Join('/', pointer.Split('/').TakeWhile(token => !ElementMatch.IsToken(token)));

    /// <summary>True for a default that neither is the change itself, nor makes room for a write.</summary>
    private static bool IsAdded(EditStep step, IReadOnlyList<EditStep> edit, IReadOnlyList<EditStep> basic) =>
        step.IsMemberDefault
        && !edit.Any(write => write.IsWrite && write.IsWithin(step.Pointer))
        && !basic.Any(other => !other.IsGuard && other.IsWithin(step.Pointer));

    /// <summary>Unless the mode asks for it, only a replacement guards the whole document.</summary>
    private static bool GuardsWhole(EditStep step, EditMode mode) =>
        step.Pointer is [] && (step.Kind == EditKind.ExpectMissing || (step.Kind == EditKind.Expect && mode != EditMode.IfUnchanged));

    private static bool IsDecimal(JsonNode? value) => value is JsonValue number && !number.TryGetValue(out long _);

    private Step StepOf(IEnumerable<EditStep> steps) => Step.Edit(key, EditStep.JsonOf(steps));

    private IEnumerable<EditStep> GuardedConstants(List<EditStep> steps) =>
        from constant in constants
        where constant.Value is not null
        let pointer = $"/{JsonPointer.Escape(constant.Key)}"
        where steps.Exists(guard => guard.IsGuard && (guard.Pointer is [] || guard.IsWithin(pointer)))
        where shown?.All(member => !member.Key.Equals(constant.Key, StringComparison.OrdinalIgnoreCase)) == true
        select new EditStep(EditKind.Default, pointer, constant.Value);

    /// <summary>Lets the guards that only the defaults would break expect those. Returns their pointers.</summary>
    private List<string> AdaptGuards(List<EditStep> steps, Step defaults)
    {
        var draft = new DocumentDraft(shown);
        var before = new ElementIndex();
        var holding = steps.FindAll(step => step.IsGuard && draft.Holds(step, before));
        draft.Apply(defaults, checksGuards: false);
        var after = new ElementIndex();
        var broken = holding.FindAll(guard => !draft.Holds(guard, after));
        steps.RemoveAll(broken.Contains);
        List<string> pointers = [.. broken.Select(guard => guard.Pointer).Distinct(StringComparer.Ordinal)];
        steps.AddRange(pointers.Select(pointer => Slot.GuardOf(draft.Document, pointer)));
        draft.Undo();
        return pointers;
    }

    private Fallback FallbackOf(List<EditStep> steps, IReadOnlyList<EditStep> basic, List<string> adapted, EditMode mode)
    {
        var sums = PlacesOf(step => step.Kind == EditKind.Increment && !basic.Contains(step));
        var arrays = PlacesOf(step => !step.IsGuard && (step.Kind == EditKind.Arrange || ElementMatch.IsIn(step.Pointer)));
        var tested = basic.Where(step => step.IsGuard && (step.Kind == EditKind.ExpectPresent || ElementMatch.IsIn(step.Pointer)));

        var rewritten = sums.Union(arrays, StringComparer.Ordinal).ToList();
        var writes = basic.Where(step => !step.IsGuard && !rewritten.Exists(step.IsWithin)).ToList();
        var starts = BasicForm.MissingStarts(steps, writes);
        if (writes.Exists(IsDecimalIncrement) || starts.Exists(start => IsDecimal(start.Value))) return Fallback.Wait;

        rewritten.RemoveAll(place => writes.Exists(write => write.IsWrite && JsonPointer.IsWithin(place, write.Pointer)));
        HashSet<string> guarded = [.. tested.Select(guard => guard.Pointer).Concat(adapted).Select(BasicPartOf)];
        guarded.UnionWith(mode == EditMode.LaterWins ? sums : rewritten);
        guarded.UnionWith(starts.Select(start => start.Pointer));
        var guards = basic.Where(step => step.IsGuard && !guarded.Any(step.IsWithin));
        return new Fallback(StepOf([.. writes, .. guards]).Json, rewritten, [.. guarded]);

        List<string> PlacesOf(Predicate<EditStep> filter) => steps.FindAll(filter).ConvertAll(step => BasicPartOf(step.Pointer));
    }

    private bool IsDecimalIncrement(EditStep step)
    {
        if (step.Kind != EditKind.Increment) return false;
        if (step.By.Scale > 0 || step.AtLeast?.Scale > 0) return true;
        return Slot.TryFind(shown, step.Pointer, out var found) && IsDecimal(found);
    }
}
