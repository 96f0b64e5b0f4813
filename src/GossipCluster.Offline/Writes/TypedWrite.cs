using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Client.Differences;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Writes;

/// <summary>One write of a transaction.</summary>
/// <param name="Key">The document.</param>
/// <param name="FitTo">Makes the steps for the document that the device shows, or for null. It leaves that document as it is.</param>
/// <param name="Class">The class that must still read the document afterwards.</param>
internal sealed record TypedWrite(string Key, Func<JsonObject?, Step[]> FitTo, DocumentClass? Class = null)
{
    /// <summary>True if <see cref="FitTo"/> runs a callback of the application, which must not hold the lock of the file.</summary>
    public bool CallsBack { get; init; }

    public bool HasInitial { get; init; }

    /// <summary>Like <see cref="FitTo"/>, without the guards for a handler of conflicts. They would fail in a new document.</summary>
    private Func<JsonObject?, Step[]>? FitToAny { get; init; }

    /// <inheritdoc cref="Step.Class"/>
    public static string ClassOf<T>() => NameOf(typeof(T));

    public static string NameOf(Type type) => type.ToString();

    public static TypedWrite Of(Step step) => new(step.Key, _ => [step]);

    public static TypedWrite Put<T>(string key, T document, DocumentJson json, bool guardsValues)
    {
        var put = Step.Put(key, json.WriteAt(key, document)) with { Class = ClassOf<T>() };
        return new TypedWrite(key, shown => guardsValues && shown is not null ? [GuardOf(shown), put] : [put]);

        Step GuardOf(JsonObject shown) => Step.Edit(key, EditStep.JsonOf([Slot.GuardOf(shown, string.Empty)])) with { Class = put.Class };
    }

    /// <summary>The first write does nothing, unless a stored value needs a repair before it can take the change.</summary>
    public static TypedWrite[] Update<T>(
        string key, JsonObject? initial, Action<DocumentChange<T>> change, DocumentJson json, bool guardsValues = false)
    {
        KeyPrefixAttribute.RequireFor(typeof(T), key);
        var typed = DocumentChange<T>.Of(change, json);
        var write = new TypedWrite(key, shown => Fit(shown, guardsValues), new DocumentClass(typeof(T), json))
        {
            HasInitial = initial is not null,
            FitToAny = shown => Fit(shown, isGuarded: false),
        };
        return [new TypedWrite(key, RepairOf), write];

        Step[] Fit(JsonObject? shown, bool isGuarded)
        {
            var performed = Perform(shown);
            var edit = Parse(performed.Steps, initial);
            if (performed.MustDecide) edit = [.. edit, Slot.GuardOf(shown, string.Empty)];
            edit = [.. edit, .. performed.ForeignNames.Select(pointer => new EditStep(EditKind.ExpectPresent, pointer, Value: null))];
            if (isGuarded && !typed.HasGuards)
                edit = ValueGuards.AddTo(edit, shown, pointer => !performed.Computed.Contains(pointer, StringComparer.Ordinal));

            var fitted = StepsOf(edit, shown, performed.Computed);
            if (!typed.HasGuards) fitted[^1] = fitted[^1] with { Class = ClassOf<T>() };
            return fitted;
        }

        FittedChange Perform(JsonObject? shown) => typed.Logic != ClassLogic.None && (shown ?? initial) is { } document
            ? new PerformedChange(typed, document, steps => steps.FitTo(document)) { Route = EditRoute.Device }.Run()
            : typed.FitTo(shown ?? initial);

        Step[] RepairOf(JsonObject? shown) => Perform(shown).Repair is { } repair
            ? [.. StepsOf(Parse(repair, initial), shown, computed: []).Select(step => step with { IsRepair = true, Class = ClassOf<T>() })]
            : [];

        Step[] StepsOf(IReadOnlyList<EditStep> steps, JsonObject? shown, IReadOnlyCollection<string> computed)
        {
            // A rule for basic steps expects no default beside an increment or an append, and no computed member.
            var basic = steps
                .Where(step => !step.IsMemberDefault || !steps.Any(write => write.IsWrite && write.Pointer == step.Pointer))
                .Where(step => !step.IsWrite || !computed.Contains(step.Pointer, StringComparer.Ordinal));
            return new EditForms(key, shown, ConstantsOf(typeof(T), json)).StepsOf(steps, [.. basic], EditMode.Merge);
        }
    }

    public static TypedWrite Edit<T>(
        string bucket, string key, T? initial, Func<T, T> edit, EditMode mode, DocumentJson json, bool guardsValues = false,
        Func<bool>? hasOtherKeys = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(edit);
        KeyPrefixAttribute.Require(key, initial);
        edit = KeyPrefixAttribute.Guard(key, edit);
        return new TypedWrite(key, shown => Fit(shown, guardsValues), new DocumentClass(typeof(T), json))
        {
            CallsBack = true,
            HasInitial = initial is not null,
            FitToAny = shown => Fit(shown, isGuarded: false),
        };

        Step[] Fit(JsonObject? shown, bool isGuarded)
        {
            if (shown is null && initial is null)
                throw new Refusal(Problem.NotFound, $"The document '{key}' cannot be changed. It does not exist.").ToException();

            JsonElement? stored = shown is null ? null : JsonElement.Parse(shown.ToJsonString());
            var (edited, difference) = ObjectEdit.Run(stored, initial, edit, json, $"{bucket}/{key}");

            // The document may exist only through a waiting change, which can still be refused.
            var creation = shown is null || initial is null ? null : json.Write(initial);
            var plan = difference.Plan(EditRoute.Device, StepForm.Current);
            var steps = Parse(DocumentDifference.ForDevice(plan, mode), creation);
            var forms = new EditForms(key, shown, ConstantsOf(edited.GetType(), json));
            if (!difference.IsChanged) return forms.DefaultsOf(steps);

            var basic = Parse(difference.ForDevice(mode, StepForm.Older), creation);
            var assigned = AssignedBy(steps);
            if (isGuarded && mode != EditMode.LaterWins)
            {
                var replaced = plan.Checks.Select(check => check.Place.Pointer).ToHashSet(StringComparer.Ordinal);
                steps = ValueGuards.AddTo(steps, shown, replaced.Contains);
                basic = ValueGuards.AddTo(basic, shown, replaced.Contains);
            }

            var moved = mode == EditMode.LaterWins ? [] : Moves.SourcesIn(steps, shown, hasOtherKeys?.Invoke() == true);
            var fitted = forms.StepsOf(Moves.Guard(steps, moved, shown), Moves.Guard(basic, moved, shown), mode);
            var handled = mode == EditMode.IfUnchanged ? null : ClassOf<T>();
            fitted[^1] = fitted[^1] with
            {
                Assigned = assigned is [] ? null : assigned,
                Moved = moved is [] ? null : moved,
                Agreeing = plan.Agreeing is [] ? null : plan.Agreeing,
                Class = handled,
            };
            return fitted;
        }
    }

    public TypedWrite Recreating() =>
        this with { FitTo = shown => [.. (FitToAny ?? FitTo)(shown).Select(step => step with { Recreates = true })] };

    /// <summary>A stored default can tell a class that it has converted a document, or hide what a setter does.</summary>
    private static IReadOnlyDictionary<string, JsonNode?> ConstantsOf(Type type, DocumentJson json) =>
        json.ClassOf(type) is var stored && (stored.MayConvertOnRead || Array.Exists(stored.Members, member => member.HasSetterLogic))
            ? ReadOnlyDictionary<string, JsonNode?>.Empty
            : json.ConstantsOf(type);

    /// <summary>Outside elements, a difference guards a scalar if the object around it was assigned.</summary>
    private static string[] AssignedBy(IReadOnlyList<EditStep> steps)
    {
        var guarded = steps.Where(step => step.IsGuard).Select(step => step.Pointer).ToHashSet(StringComparer.Ordinal);
        return [.. steps
            .Where(step => step is { Kind: EditKind.Set, Value: JsonValue } && guarded.Contains(step.Pointer))
            .Select(step => step.Pointer[..step.Pointer.LastIndexOf('/')])
            .Where(owner => owner.Length > 0 && !ElementMatch.IsIn(owner))
            .Distinct(StringComparer.Ordinal)];
    }

    private static IReadOnlyList<EditStep> Parse(DocumentSteps steps, JsonObject? initial)
    {
        if (initial is not null) steps.Default(string.Empty, initial);
        return Step.Edit(string.Empty, steps.Json).ParseEdit().Steps;
    }
}
