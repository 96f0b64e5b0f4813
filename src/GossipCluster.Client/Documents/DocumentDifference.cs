using System.Text.Json;
using GossipCluster.Client.Differences;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>The steps that do to a stored document what an application has done to its object.</summary>
/// <remarks>
/// Three values are compared. <i>Before</i> and <i>after</i> are the object as its class writes it, and show what has changed.
/// <i>Stored</i> can have members that the class does not know, and can lack members for which the class has a default.
/// If the document is missing, the steps create it, unless another client is faster.
/// </remarks>
internal sealed class DocumentDifference(JsonElement stored, Snapshot before, Snapshot after)
{
    /// <summary>If false, the steps can still store defaults, or repair computed members.</summary>
    public bool IsChanged => stored.IsMissing() || !before.IsSame(after);

    /// <summary>Like <see cref="IsChanged"/>, but without computed members, which can change by themselves, as an age does.</summary>
    public bool ChangesState => stored.IsMissing() || !before.HasSameState(after);

    /// <summary>Like <see cref="ForTransaction"/>, and stores all missing members.</summary>
    public DocumentSteps ForMigration(StepForm form) => Plan(EditRoute.Migration, form).ToSteps();

    /// <summary>Steps without guards, because a transaction checks the ETag.</summary>
    public DocumentSteps ForTransaction(StepForm form) => Plan(EditRoute.Transaction, form).ToSteps();

    /// <summary>Steps with guards by value, because the text on a device need not be that of a node.</summary>
    public DocumentSteps ForDevice(EditMode mode, StepForm form)
    {
        var plan = Plan(EditRoute.Device, form);
        var steps = plan.ToSteps();
        if (steps.IsEmpty || mode == EditMode.LaterWins) return steps;

        var checks = Check.Outermost(plan.Checks.Where(check => check.IsForDevices));
        if (mode == EditMode.IfUnchanged || checks.Count > Check.CountMax) checks = [new(plan.Root, CheckKind.Value, IsForDevices: true)];
        foreach (var (place, kind, _) in checks)
        {
            if (kind == CheckKind.Present) steps.ExpectPresent(place.Pointer);
            else if (place.Stored.IsMissing()) steps.ExpectMissing(place.Pointer);
            else steps.Expect(place.Pointer, place.Stored.ToNode());
        }

        return steps;
    }

    /// <exception cref="InvalidOperationException">The change cannot be written safely. The message names the cure.</exception>
    public EditPlan Plan(EditRoute route, StepForm form, bool maintains = true)
    {
        var plan = new EditPlan(new Place(string.Empty, stored));
        new Comparison(plan, route, form) { Maintains = maintains }.CompareDocuments(before, after);
        return plan;
    }
}
