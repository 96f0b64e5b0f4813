using System.Text.Json;

namespace GossipCluster.Client.Differences;

/// <content>Values that an edit writes without a change by its callback: defaults, and computed members that are stale.</content>
internal sealed partial class Comparison
{
    // Later edits do the rest.
    private const int MaintenanceStepsMax = 1000;

    private int _maintenanceSteps;

    /// <summary>False to write only what the callback has changed.</summary>
    public bool Maintains { get; init; } = true;

    /// <summary>A step in an object that somebody has removed would get the whole change of a device refused.</summary>
    private bool MaintainsUnchanged => Maintains && route != EditRoute.Device;

    /// <summary>A migration runs once and guards the document. So it can store any default, even a random one, in any element.</summary>
    private bool Completes => route == EditRoute.Migration;

    private static bool HasComputed(Snapshot value) => value.Shape?.HasComputed == true || value.Parts.Any(HasComputed);

    private static bool HasEntries(Snapshot value) =>
        value.Kind == JsonValueKind.Object && value.Parts.Any(part => !value.IsSingle || HasEntries(part));

    /// <summary>The default of a dictionary would bring back an entry that the other side of a split has removed.</summary>
    private bool IsSafeDefault(Place owner, string name, Snapshot value) =>
        !(owner.IsRoot && IsVersion(name, value)) && value.Member?.IsConstantDefault(value.Json) == true
        && route != EditRoute.Refresh && !(route == EditRoute.Direct && HasEntries(value));

    /// <summary>With the version of new documents, an old one would look as if it were migrated.</summary>
    private static bool IsVersion(string name, Snapshot value) => name.EndsWith("version", StringComparison.OrdinalIgnoreCase)
        && value.Kind == JsonValueKind.Number && value.Json.GetRawText() != "0";

    private void MaintainMember(Place owner, StoredMembers members, string name, Snapshot value, bool storesDefaults)
    {
        if (!Completes && (!Maintains || IsOlder || _maintenanceSteps >= MaintenanceStepsMax)) return;

        // A stored null would refuse the increments and appends that a missing member takes.
        var (storedName, stored) = members.Find(name);
        if (stored.IsMissing() ? value.IsNothing : stored.IsSame(value.Json)) return;
        if (members.IsOtherKind) return;

        var place = owner.Member(storedName, stored);
        if (value.IsComputed)
        {
            _maintenanceSteps++;
            SetComputed(place, value);
        }
        else if (!stored.IsMissing())
        {
            MaintainInside(place, value, storesDefaults);
        }
        else if (Completes || (storesDefaults && IsSafeDefault(owner, name, value)))
        {
            _maintenanceSteps++;
            plan.Default(place, value.Json);
        }
    }

    private void MaintainInside(Place place, Snapshot value, bool storesDefaults)
    {
        if (!MaintainsUnchanged || place.Value.ValueKind != value.Kind) return;

        if (value.Kind == JsonValueKind.Object)
        {
            var members = new StoredMembers(place.Value, value);
            foreach (var (name, member) in value.Members)
            {
                MaintainMember(place, members, name, member, storesDefaults);
                if (Completes) NoteSpelling(place, members, name, member);
            }
        }
        else if (value.Kind == JsonValueKind.Array && HasElementSteps(value) && (Completes || HasComputed(value)))
        {
            var origins = new ElementOrigins(place.Value, value);
            MaintainElements(place, value, Enumerable.Range(0, value.Elements.Length), origins, new ElementNames(origins));
        }
    }

    /// <summary>Unchanged elements get no defaults, so that the change of one element stays small.</summary>
    private void MaintainElements(Place list, Snapshot read, IEnumerable<int> unchanged, ElementOrigins origins, ElementNames names)
    {
        if (!MaintainsUnchanged || !origins.IsComplete) return;

        foreach (var index in unchanged)
        {
            var element = read.Elements[index];
            var stored = origins.ValueOf(index);
            if (stored.IsSame(element.Json) || !(Completes || HasComputed(element))) continue;

            var name = names.Of(origins.PlaceOf(index));
            if ((Completes || name.IsUnique) && name.Fits)
                MaintainInside(list.Element(name.Match, stored), element, storesDefaults: false);
        }
    }

    private void SetComputed(Place place, Snapshot value)
    {
        plan.Check(plan.Root, CheckKind.Document);
        plan.Check(place, CheckKind.Value);
        plan.SetComputed(place, value.Json);
    }
}
