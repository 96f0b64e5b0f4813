using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>Fits changes to one stored document, so that each step acts on the value that the class reads.</summary>
/// <remarks>
/// A step uses the stored spelling of names and matches. A missing value gets a <c>default</c>. A value that cannot take the step, such
/// as a null list or a number in a string, is repaired by an edit of its own. The step then stays an append or increment, which merges.
/// </remarks>
internal sealed class ChangeFitter(JsonObject? stored, DocumentJson json)
{
    private readonly ClassView _view = new(json);
    private readonly OrderedDictionary<string, Fix> _fixes = new(StringComparer.Ordinal);

    // The values that earlier changes of the transaction have stored, and the places whose new value only the node knows.
    private readonly Dictionary<string, JsonNode?> _earlier = new(StringComparer.Ordinal);
    private readonly List<string> _changed = [];
    private readonly HashSet<string> _foreignNames = new(StringComparer.Ordinal);
    private bool _replacesNull;

    /// <summary>Puts the defaults into the repair too. The steps are then the same before and after they have run.</summary>
    public bool IsRepeatable { get; init; }

    public FittedChange Fit(TypedChange change, bool replaces)
    {
        if (stored is null) return new FittedChange(Repair: null, change.Plain(replaces));
        if (json.PreservesReferences) StoredReferences.RequireNone(stored);

        _foreignNames.Clear();
        var guards = change.Steps.Where(step => step.Kind == EditKind.Expect).ToList();
        var failing = guards.FindAll(guard => !Holds(guard));
        var writes = change.Steps.Where(step => step.Kind != EditKind.Expect).ToList();
        var steps = new DocumentSteps();
        foreach (var write in writes) AddWrite(steps, write, replaces);

        var restsOnValues = false;
        foreach (var guard in guards)
        {
            if (failing.Contains(guard)) steps.Expect(Find(guard.Target, isFixing: false).Pointer, guard.Value);
            else restsOnValues |= AddHolding(steps, guard);
        }

        // A change that is going to fail leaves the document alone.
        var isTooLow = FailBounds(steps, writes);
        var repair = AddFixes(steps, mayRepair: !isTooLow && failing.TrueForAll(guard => IsChanged(guard.Target)));
        string[] computed = [.. writes.Where(write => write.IsComputed).Select(write => Find(write.Target, isFixing: false).Pointer)];
        Remember(writes);
        return new FittedChange(repair, steps)
        {
            RestsOnValues = restsOnValues || isTooLow || repair is not null,
            ReplacesNull = _replacesNull,
            ForeignNames = [.. _foreignNames],
            Computed = computed,
        };
    }

    private static JsonNode? EmptyOf(JsonTypeInfo contract) => contract.Kind switch
    {
        JsonTypeInfoKind.Enumerable => new JsonArray(),
        JsonTypeInfoKind.Dictionary => new JsonObject(),
        _ => null,
    };

    private static bool IsWithin(string pointer, string outer) => $"{pointer}/".StartsWith($"{outer}/", StringComparison.Ordinal);

    private static bool TryParse(JsonNode? value, out decimal number) =>
        decimal.TryParse(value?.ToString() ?? "0", NumberStyles.Float, CultureInfo.InvariantCulture, out number);

    private void AddWrite(DocumentSteps steps, ChangeStep step, bool replaces)
    {
        var place = Find(step.Target, isFixing: true);
        if (step.Kind == EditKind.Increment) FixNumber(place);
        if (step.Kind is EditKind.Append or EditKind.Arrange) Enter(place, isFixing: true);

        IEnumerable<string> pointers = [place.Pointer];
        if (step is { Kind: EditKind.Remove, Target.Match.Number: 0 } && place.Parent is { Node: JsonArray elements } array)
        {
            var matching = _view.Find(elements, step.Target).Select(found => found.Match.PointerIn(array.Pointer));
            pointers = pointers.Union(matching, StringComparer.Ordinal);
        }

        foreach (var pointer in pointers) step.AddTo(steps, pointer, element => Find(element, isFixing: true).Match!, replaces);
    }

    private bool IsChanged(DocumentMember member) =>
        _changed.Exists(changed => IsWithin(changed, member.Pointer) || IsWithin(member.Pointer, changed));

    private bool Holds(ChangeStep guard)
    {
        if (IsChanged(guard.Target)) return false;

        var place = Find(guard.Target, isFixing: false);
        if (place.Exists && JsonNode.DeepEquals(place.Node, guard.Value)) return true;
        return TryRead(place, out var value) && ClassView.AreEqual(value, guard.Value, guard.Target.Contract);
    }

    /// <summary>Expects what is stored for a guard that holds. Returns true if that is not the expected value itself.</summary>
    private bool AddHolding(DocumentSteps steps, ChangeStep guard)
    {
        var place = Find(guard.Target, isFixing: IsRepeatable);
        if (IsRepeatable && !place.Exists) place = Give(place, guard.Value?.DeepClone(), isFixing: true);

        // Guards run after the repair, but before the defaults of their own edit.
        if (!place.Exists || (place.IsDefault && !IsRepeatable))
        {
            steps.ExpectMissing(place.Pointer);
            return true;
        }

        var differs = !JsonNode.DeepEquals(place.Node, guard.Value);
        steps.Expect(place.Pointer, differs ? place.Node : guard.Value);
        return differs;
    }

    /// <summary>Returns true if the bound of an increment fails. The steps then fail with a guard, even without their repair.</summary>
    private bool FailBounds(DocumentSteps steps, List<ChangeStep> writes)
    {
        if (!writes.Exists(IsTooLow)) return false;

        var unrepaired = _fixes.Where(fix => fix.Value.Old.Exists).Select(fix => fix.Key).FirstOrDefault();
        if (unrepaired is not null) steps.ExpectMissing(unrepaired);
        return true;

        bool IsTooLow(ChangeStep step) => step.AtLeast is { } least && !IsChanged(step.Target)
            && TryParse(Find(step.Target, isFixing: false).Node, out var number) && number + step.By < least;
    }

    private DocumentSteps? AddFixes(DocumentSteps steps, bool mayRepair)
    {
        var repair = new DocumentSteps();
        foreach (var (pointer, (old, value)) in _fixes)
        {
            if (old.Exists)
            {
                repair.Expect(pointer, old.Node);
                repair.Set(pointer, value);
            }
            else
            {
                (IsRepeatable && mayRepair ? repair : steps).Default(pointer, value);
            }
        }

        return mayRepair && !repair.IsEmpty ? repair : null;
    }

    private void Remember(List<ChangeStep> writes)
    {
        foreach (var (pointer, fix) in _fixes) _earlier[pointer] = fix.Value;
        _fixes.Clear();
        foreach (var write in writes)
        {
            _changed.Add(write.Target.Pointer);
            if (write.Kind == EditKind.Set) _earlier[Find(write.Target, isFixing: false).Pointer] = write.Value;
        }
    }

    /// <summary>Where a member is stored. With <paramref name="isFixing"/>, the values above it are made ready for a step.</summary>
    private Place Find(DocumentMember member, bool isFixing)
    {
        if (member.Parent is null) return new Place(member, Parent: null, string.Empty, Exists: true, stored);

        var parent = Enter(Find(member.Parent, isFixing), isFixing);
        var place = member.Match is null ? MemberIn(parent, member) : ElementIn(parent, member);
        var isForeign = member.Stored is not null && place.Pointer != DocumentMember.PointerTo(parent.Pointer, member.Name!);
        if (isForeign && isFixing) _foreignNames.Add(place.Pointer);
        if (_earlier.TryGetValue(place.Pointer, out var value)) place = place with { Exists = true, Node = value };
        return _fixes.TryGetValue(place.Pointer, out var fix) ? place.With(fix.Value) : place;
    }

    private static Place MemberIn(Place parent, DocumentMember member)
    {
        var members = parent.Node as JsonObject ?? [];
        var name = member.Name!;
        if (!members.ContainsKey(name) && !member.IsExactEntry) name = members.Select(one => one.Key).FirstOrDefault(member.Reads, name);
        return new Place(member, parent, DocumentMember.PointerTo(parent.Pointer, name), members.ContainsKey(name), members[name]);
    }

    private Place ElementIn(Place parent, DocumentMember element)
    {
        var found = _view.Find(parent.Node as JsonArray ?? [], element).FirstOrDefault();
        var match = found.Match ?? element.Match!;
        return new Place(element, parent, match.PointerIn(parent.Pointer), found.Match is not null, found.Node) { Match = match };
    }

    /// <summary>The place with the object or array that the class has there. A null collection counts as empty.</summary>
    private Place Enter(Place place, bool isFixing)
    {
        var contract = place.Member.Contract;
        if (contract.Kind == JsonTypeInfoKind.Enumerable ? place.Node is JsonArray : place.Node is JsonObject) return place;
        if (!TryRead(place, out var read)) return place;

        var value = (place.Node as JsonObject)?[StoredReferences.Values]?.DeepClone() ?? read ?? EmptyOf(contract);
        var startsSo = !place.Exists && value is JsonArray { Count: 0 };
        if (value is null or JsonValue || startsSo || JsonNode.DeepEquals(value, place.Node)) return place;

        _replacesNull |= read is null && isFixing && !place.IsFixed;
        return Give(place, value, isFixing);
    }

    private void FixNumber(Place place)
    {
        if (place.Node?.GetValueKind() == JsonValueKind.Number || !TryRead(place, out var read)) return;
        if (!TryParse(read, out var number)) return;

        _replacesNull |= read is null && place.Exists;

        // A converter may read only strings.
        var value = JsonNode.Parse(number.ToString(CultureInfo.InvariantCulture));
        var isReadable = ClassSamples.OrNull(() => value.Deserialize(place.Member.Contract)) is not null;
        if (isReadable && (place.Exists || number != 0)) Give(place, value, isFixing: true);
    }

    private Place Give(Place place, JsonNode? value, bool isFixing)
    {
        // A guard does not see a value that no step stores.
        if (!isFixing) return place.With(value) with { IsDefault = true };

        if (place.Parent is { IsFixed: true, Node: JsonObject members }) members[place.Member.Name!] = value;
        else _fixes[place.Pointer] = new Fix(place, value);
        return place.With(value);
    }

    private bool TryRead(Place place, out JsonNode? value)
    {
        if (place is { Member.Stored: { } member, Parent: { Node: JsonObject owner } parent }
            && _view.TryRead(owner, parent.Member.Contract.Type, member, out value)) return true;

        value = _view.Of(place.Node, place.Member.Contract);
        return place.Exists;
    }

    private sealed record Fix(Place Old, JsonNode? Value);

    private sealed record Place(DocumentMember Member, Place? Parent, string Pointer, bool Exists, JsonNode? Node)
    {
        public ElementMatch? Match { get; init; }

        /// <summary>True if the node belongs to a fix, and not to the stored document.</summary>
        public bool IsFixed { get; private init; } = Parent is { IsFixed: true };

        /// <summary>True if that fix is a default.</summary>
        public bool IsDefault { get; init; } = Parent is { IsDefault: true };

        public Place With(JsonNode? value) =>
            this with { Node = value, Exists = true, IsFixed = true, IsDefault = IsFixed ? IsDefault : !Exists };
    }
}
