using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client.Differences;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>The steps that do to a stored document what an application has done to its object.</summary>
/// <remarks>
/// Three values are compared. <i>Before</i> and <i>after</i> are the object as its class writes it, and show what has changed.
/// <i>Stored</i> can have members that the class does not know, and can lack members for which the class has a default.
/// If the document is missing, the steps create it, unless another client is faster.
/// <para>
/// If a document is not stored exactly as its class writes it, the planned steps are applied to the stored JSON, and the result is read and
/// compared with the application's object. If they differ, the client writes the whole converted document with a guard, or throws.
/// Applications can put any code into setters, converters and callbacks of the serializer, so a case for each would always miss one.
/// </para>
/// <para>
/// Such a write reads and writes the JSON once more in memory. A conversion needs a majority in every mode, because two sides of a network
/// partition would otherwise both add it to a sum. An update of a member with logic takes the same path. Its receipt stands for the
/// application's own steps, so that a repeat counts once.
/// </para>
/// </remarks>
internal sealed class DocumentDifference(JsonElement stored, Snapshot before, Snapshot after)
{
    private readonly MovedObjects _moved = new(stored, before, after);

    /// <summary>If false, the steps can still store defaults, or repair computed members.</summary>
    public bool IsChanged => stored.IsMissing() || !before.IsSame(after);

    /// <summary>Like <see cref="IsChanged"/>, but without computed members, which can change by themselves, as an age does.</summary>
    public bool ChangesState => stored.IsMissing() || !before.HasSameState(after);

    private Place Root => new(string.Empty, stored);

    /// <summary>False for plain JSON, which reads as it is stored.</summary>
    private bool HasClass => after.Declared is not null && after.Instance is not JsonNode;

    /// <summary>Like <see cref="ForTransaction"/>, and stores all missing members.</summary>
    public DocumentSteps ForMigration(StepForm form) => Plan(EditRoute.Migration, form).ToSteps();

    /// <summary>Steps without guards, because a transaction checks the ETag.</summary>
    public DocumentSteps ForTransaction(StepForm form) => Plan(EditRoute.Transaction, form).ToSteps();

    /// <summary>Steps with guards by value, because the text on a device need not be that of a node.</summary>
    public DocumentSteps ForDevice(EditMode mode, StepForm form) => ForDevice(Plan(EditRoute.Device, form), mode);

    /// <inheritdoc cref="ForDevice(EditMode, StepForm)"/>
    public static DocumentSteps ForDevice(EditPlan plan, EditMode mode)
    {
        var steps = plan.ToSteps();
        if (steps.IsEmpty) return steps;

        var checks = mode == EditMode.LaterWins ? [] : Check.Outermost(plan.Checks.Where(check => check.IsForDevices));
        if (mode == EditMode.IfUnchanged || plan.IsRewrite || checks.Count > Check.CountMax)
            checks = [new(plan.Root, CheckKind.Value, IsForDevices: true)];

        // If somebody has renamed a member meanwhile, its old name must not come back.
        var foreign = plan.ForeignNames.Take(Check.CountMax).Select(place => new Check(place, CheckKind.Present, IsForDevices: true));
        foreach (var (place, kind, _) in checks.Concat(foreign))
        {
            if (kind == CheckKind.Present) steps.ExpectPresent(place.Pointer);
            else if (place.Stored.IsMissing()) steps.ExpectMissing(place.Pointer);
            else steps.Expect(place.Pointer, place.Stored.ToNode());
        }

        return steps;
    }

    /// <summary>Steps after which the document reads as the object.</summary>
    /// <exception cref="InvalidOperationException">The change cannot be written safely. The message names the cure.</exception>
    public EditPlan Plan(EditRoute route, StepForm form, bool maintains = true)
    {
        var plan = Compare(route, form, maintains);
        if (!_moved.MayExist || !HasClass) return plan;
        if (plan.ForeignNames.Count > 0 && route is EditRoute.Transaction or EditRoute.Migration) return Rewrite(route);

        // A device drops the defaults if its server takes only basic steps.
        var isRight = IsRight(plan, route);
        if (isRight && route != EditRoute.Device) return plan;

        var bare = Compare(route, form, maintains: false);
        if (IsRight(bare, route)) return isRight ? plan : bare;

        return route == EditRoute.Refresh ? new EditPlan(Root, new StoredValues(_moved)) : Rewrite(route);
    }

    /// <summary>Stores the document as its class writes it, but with its unknown members. It converts values only if it must.</summary>
    /// <exception cref="InvalidOperationException">Even then, the document would read as another object.</exception>
    public EditPlan Rewrite(EditRoute route)
    {
        var renamed = RewriteWith(new StoredValues(_moved) { Renames = true, Completes = route == EditRoute.Migration });
        if (DifferenceAfter(renamed, route) is null) return renamed;

        var converted = RewriteWith(new StoredValues(_moved) { Renames = true, Completes = true, Converts = true });
        if (DifferenceAfter(converted, route) is not { } pointer) return converted;

        var name = after.Declared!.Contract.Type.Name;
        var effect = pointer.Length == 0 ? "could not read the document" : $"would read another value at '{pointer}'";
        throw new InvalidOperationException(
            $"After this change, {name} {effect}. Nothing was written. Let the class read what it writes, or use PutAsync.");
    }

    private EditPlan Compare(EditRoute route, StepForm form, bool maintains)
    {
        var plan = new EditPlan(Root, new StoredValues(_moved));
        new Comparison(plan, route, form) { Maintains = maintains }.CompareDocuments(before, after);
        return plan;
    }

    private EditPlan RewriteWith(StoredValues values)
    {
        var plan = new EditPlan(Root, values) { IsRewrite = true };
        plan.SetMembers(Root, (JsonObject)values.KeepIn(Root, before, after)!, onlyChanged: true);
        return plan;
    }

    private bool IsRight(EditPlan plan, EditRoute route) => (plan.Now.Steps == 0 && !IsChanged) || DifferenceAfter(plan, route) is null;

    private string? DifferenceAfter(EditPlan plan, EditRoute route) =>
        new ReadBack(stored, after) { ReadsUnsorted = route == EditRoute.Device }.FindDifference(plan.ToSteps());
}
