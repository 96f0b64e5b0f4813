using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client.Differences;

/// <summary>The steps and checks that a comparison has found. It can take back the latest, to write a list whole instead.</summary>
internal sealed class EditPlan(Place root, StoredValues values)
{
    // A node takes 100,000 names and 8 MiB in an operation. The rest is for values and guards.
    private const int NamesMax = 30_000;
    private const int PointerBytesMax = 1 << 20;

    private readonly List<Action<DocumentSteps>> _steps = [];
    private readonly List<Check> _checks = [];
    private Totals _totals;

    public Place Root => root;

    public StoredValues Values => values;

    /// <summary>True if the steps convert the document, so that they must not merge with their like.</summary>
    public bool IsRewrite { get; init; }

    /// <summary>The pointers of the computed members that it stores.</summary>
    public HashSet<string> Computed => field ??= new(StringComparer.Ordinal);

    /// <summary>The assigned members that have <see cref="AgreesIfEqualAttribute"/>.</summary>
    public List<string> Agreeing { get; } = [];

    /// <summary>The changed members that are stored under another spelling than that of their class.</summary>
    public List<Place> ForeignNames { get; } = [];

    public IReadOnlyList<Check> Checks => _checks;

    /// <summary>The size of the plan so far.</summary>
    public Totals Now => _totals with { Steps = _steps.Count, Checks = _checks.Count };

    public bool IsLarge => _totals.Names > NamesMax || _totals.PointerBytes > PointerBytesMax;

    /// <summary>True if the steps would create the document again after a concurrent delete.</summary>
    public bool ReplacesRoot { get; private set; }

    /// <summary>True if a default must replace a null. A node of 0.5 can read such steps, but does not do that.</summary>
    public bool ReplacesNull { get; private set; }

    /// <summary>The steps without their checks.</summary>
    public DocumentSteps ToSteps()
    {
        var steps = new DocumentSteps();
        foreach (var write in _steps) write(steps);
        return steps;
    }

    public void Check(Place place, CheckKind kind, bool isForDevices = false) => _checks.Add(new Check(place, kind, isForDevices));

    /// <summary>Gives a missing place a value. Returns the place as later steps find it.</summary>
    public Place Default(Place place, JsonElement value)
    {
        Add(place.Pointer, steps => steps.Default(place.Pointer, value.ToNode()));
        return place with { Value = value, IsDefault = true };
    }

    /// <summary>For the 0 before an increment, and the [] before an append.</summary>
    public Place DefaultOverNull(Place place, string json)
    {
        ReplacesNull = true;
        return Default(place, JsonElement.Parse(json));
    }

    public void SetComputed(Place place, JsonElement value)
    {
        Computed.Add(place.Pointer);
        Add(place.Pointer, steps => steps.Set(place.Pointer, value.ToNode()));
    }

    public void Increment(Place place, decimal amount) =>
        Add(place.Pointer, steps => steps.Increment(place.Pointer, amount, atLeast: null));

    public void Append(Place place, Snapshot added)
    {
        var element = values.OfNew(added);
        _totals.Appends++;
        _totals.Names++;
        _steps.Add(steps => steps.Append(place.Pointer, element.ToNode()));
    }

    public void Set(Place place, JsonNode? value) => Overwrite(place.Pointer, steps => steps.Set(place.Pointer, value));

    public void Replace(Place place, JsonNode? value)
    {
        ReplacesRoot |= place.IsRoot;
        Overwrite(place.Pointer, steps => steps.Replace(place.Pointer, value));
    }

    public void Remove(Place place) => Overwrite(place.Pointer, steps => steps.Remove(place.Pointer));

    public void Move(Place list, ElementMatch element, Anchor? after, Anchor? before) =>
        Overwrite($"/{element}/{after?.Element}/{before?.Element}", steps => steps.Move(list.Pointer, element, after, before));

    public void Insert(Place list, Snapshot added, Anchor? after, Anchor? before)
    {
        var element = values.OfNew(added);
        Overwrite($"/{after?.Element}/{before?.Element}", steps => steps.Insert(list.Pointer, element.ToNode(), after, before));
    }

    /// <summary>A set of the root would be a put, which also creates a document that was deleted.</summary>
    public void SetMembers(Place top, JsonObject document, bool onlyChanged)
    {
        foreach (var old in top.Value.EnumerateObject().Where(member => !document.ContainsKey(member.Name)))
            Remove(top.Member(old.Name, old.Value));

        foreach (var (name, value) in document.Where(one => !onlyChanged || !top.Value.Member(one.Key).IsSame(one.Value.ToElement())))
            Set(top.Member(name, value: default), value);
    }

    public void GoBackTo(Totals earlier)
    {
        _steps.RemoveRange(earlier.Steps, _steps.Count - earlier.Steps);
        _checks.RemoveRange(earlier.Checks, _checks.Count - earlier.Checks);
        _totals = earlier;
    }

    private void Overwrite(string names, Action<DocumentSteps> write)
    {
        _totals.Overwrites++;
        Add(names, write);
    }

    private void Add(string names, Action<DocumentSteps> write)
    {
        _totals.Names += names.AsSpan().Count('/');
        _totals.PointerBytes += Encoding.UTF8.GetByteCount(names);
        _steps.Add(write);
    }

    /// <summary>The size of a plan. <c>Overwrites</c> are the changes of the callback other than appends and sums.</summary>
    internal record struct Totals(int Steps, int Checks, int Overwrites, int Appends, int Names, long PointerBytes);
}
