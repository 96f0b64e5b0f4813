using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client.Differences;
using GossipCluster.Json;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>Gives a change the effect that the same assignments would have in an edit of one stored document.</summary>
/// <remarks>The steps of the application stay as far as possible, so increments and appends still merge.</remarks>
/// <param name="change">The change.</param>
/// <param name="stored">The document, which stays as it is.</param>
/// <param name="fit">Fits steps to that document.</param>
internal sealed class PerformedChange(TypedChange change, JsonObject stored, Func<TypedChange, FittedChange> fit)
{
    private readonly ClassShape _class = ClassShape.Of(change.Json, change.Root.Contract);

    public EditRoute Route { get; init; } = EditRoute.Direct;

    /// <summary>True if the change must store foreign names as its class spells them.</summary>
    public bool Renames { get; init; }

    /// <exception cref="InvalidOperationException">The document would not read as the changed object.</exception>
    public FittedChange Run()
    {
        // Another member may not fit the class. That need not stop a change which runs no setter.
        var before = change.Logic.HasFlag(ClassLogic.Writes) ? Snapshot.Read(stored, _class) : ReadOrNull(stored);
        if (before is null) return fit(change);

        var view = before.Json.ToNode()!.AsObject();
        var assignments = new Assignments(view, change.Json);
        var assigned = change.With(assignments.Run(change.Steps));
        var owners = OwnersIn(view, assigned);
        if (!TryApply(assigned, view)) return fit(assigned) with { NeedsDocument = true, IsGoingToFail = true, RestsOnValues = true };

        var after = ReadResult(view);
        var computed = owners.SelectMany(owner => ComputedOf(owner.Place, owner.Node, assigned)).ToList();
        var fitted = fit(change.With([.. assigned.Steps, .. computed])) with
        {
            NeedsDocument = change.Logic.HasFlag(ClassLogic.Computes) || assignments.HasRunSetter || assignments.AssignsSum,
            MustDecide = assignments.AssignsSum,
        };

        var text = stored.ToElement();
        var readBack = new ReadBack(text, after) { ReadsUnsorted = Route == EditRoute.Device };
        var isRight = text.IsSame(before.Json) || readBack.FindDifference(fitted.Repair, fitted.Steps) is null;
        if (isRight && !(Renames && fitted.ForeignNames.Count > 0)) return fitted;

        return new FittedChange(Repair: null, Rewrite(text, fitted, after)) { NeedsDocument = true, MustDecide = true };
    }

    /// <summary>It converts the result of the steps, so that these still decide which unknown members stay.</summary>
    private DocumentSteps Rewrite(JsonElement text, FittedChange fitted, Snapshot after)
    {
        var result = ReadBack.Apply(JsonObject.Create(text)!, fitted.Repair, fitted.Steps).ToElement();
        var conversion = new DocumentDifference(result.ValueKind == JsonValueKind.Object ? result : text, after, after).Rewrite(Route);
        var converted = ReadBack.Apply(JsonObject.Create(conversion.Root.Value)!, conversion.ToSteps())!;

        var plan = new EditPlan(new Place(string.Empty, text), conversion.Values);
        plan.SetMembers(plan.Root, converted, onlyChanged: true);
        var steps = plan.ToSteps();
        if (steps.IsEmpty) steps.Default(string.Empty, new JsonObject());
        return steps;
    }

    /// <summary>They are found first, because the change can alter what an element is matched by.</summary>
    private static List<(DocumentMember Place, JsonObject Node)> OwnersIn(JsonObject view, TypedChange steps) =>
    [
        .. from owner in steps.Steps.Where(step => step.Kind != EditKind.Expect)
               .SelectMany(step => step.Target.Owners)
               .DistinctBy(one => one.Pointer, StringComparer.Ordinal)
           let node = Slot.TryFind(view, owner.Pointer, out var found) ? found as JsonObject : null
           where node is not null && ClassShape.Of(steps.Json, owner.Contract).IsClass
           select (owner, node),
    ];

    private static bool TryApply(TypedChange steps, JsonObject view)
    {
        var fitted = steps.FitTo(view.DeepClone().AsObject());
        var edited = new EditedDocument(view);
        return new[] { fitted.Repair, fitted.Steps }
            .All(edit => edit is null || edited.Edit(new ParsedEdit(edit.WithAdditions().Json), checksGuards: true) is null);
    }

    private Snapshot? ReadOrNull(JsonObject document) => ClassSamples.OrNull(() => Snapshot.Read(document, _class));

    private Snapshot ReadResult(JsonObject view)
    {
        try
        {
            return Snapshot.Read(view, _class);
        }
        catch (JsonException wrong)
        {
            var name = _class.Contract.Type.Name;
            throw new InvalidOperationException($"{name} could not read the changed document. Nothing was written. {wrong.Message}", wrong);
        }
    }

    private IEnumerable<ChangeStep> ComputedOf(DocumentMember place, JsonObject node, TypedChange steps)
    {
        var json = change.Json;
        var members = json.ClassOf(Hierarchies.ContractFor(node, place.Contract).Type).Recomputed;
        if (members is []) return [];

        var owner = json.Read(node, place.Contract.Type)!;
        return
            from member in members.Select(place.Child)
            let value = member.Write(member.Stored!.Property.Get!(owner))
            where !Slot.TryFind(stored, member.Pointer, out var old) || !JsonNode.DeepEquals(old, value)
            where !steps.Steps.Any(step => step.Kind != EditKind.Expect && JsonPointer.IsWithin(step.Target.Pointer, member.Pointer))
            select new ChangeStep(EditKind.Set, member, value) { IsComputed = true };
    }
}
