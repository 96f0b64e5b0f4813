using System.Collections;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client.Differences;

/// <summary>How an edit reaches the cluster.</summary>
internal enum EditRoute
{
    Direct,
    Transaction,
    Migration,
    Device,

    /// <summary>It only stores computed members: see <see cref="ComputedRefresh"/>.</summary>
    Refresh,
}

/// <summary>Walks an object before and after its callback, beside the stored document, and plans the steps and their checks.</summary>
/// <remarks>
/// It notes the instances, to tell an assignment from a change in place. Without an id, the identity of an element is a guess.
/// </remarks>
internal sealed partial class Comparison(EditPlan plan, EditRoute route, StepForm form)
{
    // A node stores a replacement or an array in at most 4 MiB.
    private const int WholeBytesMax = 3 << 20;

    // A node takes 100,000 names in an operation. Each step repeats those above it, so a huge dictionary needs fewer as a whole.
    private const int ValueNamesMax = 70_000;

    private bool IsOlder => form == StepForm.Older;

    /// <summary>The rules of an endpoint may allow only the steps and paths that version 0.5 sends.</summary>
    private bool HasOlderRules => IsOlder && route == EditRoute.Device;

    public void CompareDocuments(Snapshot before, Snapshot after)
    {
        var root = plan.Root.Value.IsMissing() ? StartFrom(plan.Root, before) : plan.Root;
        if (before.IsSame(after)) CompareMembers(root, before, before);
        else CompareObjects(root, before, after);
    }

    /// <summary>For values that differ.</summary>
    private void CompareValues(Place place, Snapshot before, Snapshot after)
    {
        if (TryAddToNull(place, before, after)) return;
        if ((before.IsSum || after.IsSum) && !HasOlderRules && TryIncrement(place, before, after)) return;

        var start = plan.Now;
        var isNew = before.IsNothing && place.Value.IsMissing();
        var isAlike = before.Kind == after.Kind && place.CanHave(after.Kind);
        if (after.Kind == JsonValueKind.Object && isNew) AddObject(place, after);
        else if (after.Kind == JsonValueKind.Object && isAlike) CompareObjects(place, before, after);
        else if (after.Kind == JsonValueKind.Array && (isNew || isAlike)) CompareLists(place, before, after);
        else Assign(place, before, after);

        if (IsOlder || plan.Now.Names - start.Names <= ValueNamesMax) return;

        var decides = plan.Checks.Skip(start.Checks).Any(check => check.Kind == CheckKind.Deciding);
        plan.GoBackTo(start);
        plan.Check(place, decides ? CheckKind.Deciding : CheckKind.Value, isForDevices: true);
        WriteWhole(place, before, after);
    }

    private void CompareObjects(Place place, Snapshot before, Snapshot after)
    {
        if (Replacements.IsReplaced(before, after, place.IsRoot) || plan.Values.IsMoved(place, before, after))
        {
            var isOtherKind = Replacements.IsOtherKind(before, after);
            var decides = !IsOlder && !isOtherKind && RewritesList(before, after);
            plan.Check(place, decides ? CheckKind.Deciding : CheckKind.Value, isForDevices: true);
            var needsMembers = HasOlderRules ? place.IsRoot || before["$type"].IsSame(after["$type"]) : IsOlder && !isOtherKind;
            if (!needsMembers)
            {
                WriteWhole(place, before, after);
                return;
            }
        }

        if (place.Value.IsMissing()) place = StartFrom(place, before);
        var isAssigned = after.IsAssignedOver(before);
        var isMember = place.IsInElement ? after.Member is not null : !place.IsRoot;
        if (isAssigned && after.IsSingle && isMember) place = place with { IsGuarded = true };

        var start = plan.Now;
        var stored = CompareMembers(place, before, after);
        if (plan.Now.Steps == start.Steps) return;

        if (after.Shape?.HasComputed == true) plan.Check(plan.Root, CheckKind.Document);

        // A member of one kind of object must not land in another kind.
        if (!after[after.Discriminator].IsNothing)
        {
            var kind = stored.PlaceOf(after.Discriminator, place);
            var mergesFirstEdits = plan.Root.Value.IsMissing() && !place.IsGuarded;
            plan.Check(kind, CheckKind.Value, isForDevices: !kind.Value.IsMissing() && !mergesFirstEdits);
        }

        // Another client may add the same key in another spelling.
        if (before.KeyComparer is not null && !after.Members.Keys.All(before.Members.ContainsKey)) plan.Check(place, CheckKind.Dictionary);
        if (plan.Now.Overwrites == start.Overwrites) return;

        if (isAssigned && after.IsSingle) CheckAssigned(place, stored, before, after);
        else if (after.Instance is IDictionary && (isAssigned || !before.Members.Keys.All(after.Members.ContainsKey)))
            plan.Check(place, CheckKind.Dictionary);
    }

    private StoredMembers CompareMembers(Place place, Snapshot before, Snapshot after)
    {
        var stored = new StoredMembers(place.Value, before);
        foreach (var (name, old) in before.Members)
        {
            if (after.Members.ContainsKey(name)) continue;

            var left = MemberOf(after, name);
            if (!old.IsSame(left)) CompareValues(stored.PlaceOf(name, place), old, left);
            NoteSpelling(place, stored, name, old);
            if (!left.IsNothing) continue;

            // Another edit may give the member the spelling of its class, before a merge repeats this step.
            string[] renamed = old.Member is not null && stored.Find(name).Name != name ? [name] : [];
            var spellings = stored.HiddenSpellingsOf(name).Union(renamed, StringComparer.Ordinal);
            foreach (var hidden in spellings.Where(other => !after.Members.ContainsKey(other)))
                plan.Remove(place.Member(hidden, value: default));
        }

        foreach (var (name, value) in after.Members)
        {
            var old = MemberOf(before, name);
            if (old.IsSame(value)) MaintainMember(place, stored, name, old, storesDefaults: true);
            else if (value.IsComputed && !IsOlder) SetComputed(stored.PlaceOf(name, place), value);
            else CompareValues(stored.PlaceOf(name, place), old, value);

            if (Completes || !old.IsSame(value)) NoteSpelling(place, stored, name, value);
        }

        return stored;
    }

    /// <summary>An omitted struct is still an object. To set or remove it whole would drop the members that others store in it.</summary>
    private Snapshot MemberOf(Snapshot owner, string name) => IsOlder ? owner[name] : owner.OmittedStruct(name) ?? owner[name];

    private void NoteSpelling(Place owner, StoredMembers stored, string name, Snapshot value)
    {
        if (value.Member is not null && stored.Find(name).Name != name) plan.ForeignNames.Add(stored.PlaceOf(name, owner));
    }

    /// <summary>Only a check of the whole default tells whether its entries are not stored yet, or were removed meanwhile.</summary>
    private Place StartFrom(Place missing, Snapshot initial)
    {
        if (HasEntries(initial)) plan.Check(missing, CheckKind.Value);
        return plan.Default(missing, initial.Json);
    }

    private void CheckAssigned(Place place, StoredMembers stored, Snapshot before, Snapshot after)
    {
        plan.Check(place, CheckKind.Object);
        foreach (var (name, value) in after.Members)
        {
            if (before[name].IsSame(value)) plan.Check(stored.PlaceOf(name, place), CheckKind.Unchanged);
        }
    }

    /// <summary>Another client may add the same container meanwhile. Members that are left empty must not replace its values.</summary>
    private void AddObject(Place place, Snapshot added)
    {
        var isContainer = Replacements.IsContainer(added, place.Name) && !plan.Values.IsMoved(place, Snapshot.Missing, added);
        plan.Check(place, CheckKind.Value, isForDevices: !isContainer && !place.IsInNewContainer);
        if (!isContainer && !IsOlder)
        {
            WriteWhole(place, Snapshot.Missing, added);
            return;
        }

        var members = new JsonObject(added.Members
            .Where(member => member.Value is { IsNothing: true } or { Kind: JsonValueKind.Array, Elements: [] })
            .Select(member => KeyValuePair.Create(member.Key, member.Value.Json.ToNode())));
        if (!IsOlder && added.Shape is { IsClass: true } shape)
        {
            // The initial values of the class must count only once.
            var constants = shape.Json.ConstantsOf(shape.Contract.Type).Where(constant => constant.Value is not null);
            foreach (var (name, value) in constants.Where(constant => !added[constant.Key].IsNothing)) members[name] = value!.DeepClone();
        }

        var empty = new Snapshot(members.ToElement(), instance: null, added.Shape);
        CompareMembers(plan.Default(place, empty.Json) with { IsGuarded = false, IsInNewContainer = true }, empty, added);
    }

    /// <summary>A sum or list that starts from a default merges with the one that the other side of a split starts.</summary>
    private bool TryAddToNull(Place place, Snapshot before, Snapshot after)
    {
        var isStoredNull = place.Value.ValueKind == JsonValueKind.Null && before.IsNothing && after.Member is not null;
        var merges = route == EditRoute.Direct || (route == EditRoute.Device && after.IsSum);
        if (!isStoredNull || after.IsNothing || !merges || IsOlder) return false;

        if (after.IsSum && Sums.AmountOf(place with { Value = default }, before, after) is { } amount)
        {
            plan.Check(place, CheckKind.Value);
            plan.Increment(plan.DefaultOverNull(place, "0"), amount);
            return true;
        }

        if (after.Elements is [] || !CanAppend(before, after)) return false;

        plan.Check(place, CheckKind.Deciding);
        plan.DefaultOverNull(place, "[]");
        foreach (var element in after.Elements) plan.Append(place, element);
        return true;
    }

    private bool TryIncrement(Place place, Snapshot before, Snapshot after)
    {
        if (Sums.AmountOf(place, before, after) is not { } amount) return false;
        if (IsOlder && !Sums.IsInteger(place, amount))
        {
            plan.Check(place, CheckKind.Deciding);
            return false;
        }

        if (place.Value.IsMissing() && !before.IsNothing) plan.Default(place, before.Json);
        plan.Increment(place, amount);
        return true;
    }

    private void Assign(Place place, Snapshot before, Snapshot after)
    {
        var isRemoved = after.Json.IsMissing();
        var decides = isRemoved
            ? place.Stored.ValueKind == JsonValueKind.Array
            : before.Kind == JsonValueKind.Array || after.Kind is JsonValueKind.Array or JsonValueKind.Object;

        // Any other edit can store a default, so a device cannot expect it to be missing. But an assigned sum would drop additions.
        var readsDefault = place.Value.IsMissing() && !before.IsNothing;
        var isGuarded = ((place.IsGuarded && !readsDefault) || after.IsSum) && !after.IsComputed && !before.IsComputed;
        plan.Check(place, decides ? CheckKind.Deciding : CheckKind.Value, isForDevices: decides || isGuarded);
        if (after.Member?.Agrees == true && !after.IsSum) plan.Agreeing.Add(place.Pointer);
        if (isRemoved) plan.Remove(place);
        else WriteWhole(place, before, after);
    }

    private void WriteWhole(Place place, Snapshot before, Snapshot after)
    {
        var value = plan.Values.KeepIn(place, before, after);

        // Writes that decide are never concurrent, and an object in an element is always whole.
        var canMix = value is JsonObject && route == EditRoute.Direct && !place.IsInElement && (after.IsSingle || after.IsWhole);
        var fits = place.Value.Text().Length + after.Json.Text().Length <= WholeBytesMax;
        if (canMix && fits && !IsOlder) plan.Replace(place, value);
        else if (place.IsRoot) plan.SetMembers(place, (JsonObject)value!, onlyChanged: false);
        else plan.Set(place, value);
    }
}
