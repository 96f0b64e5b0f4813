using System.Net;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>Runs the setters and converters that steps would bypass, and turns their effects into steps.</summary>
/// <param name="view">The document as its class writes it.</param>
/// <param name="json">The serializer.</param>
internal sealed class Assignments(JsonObject view, DocumentJson json)
{
    /// <summary>True if a step now rests on the values that were read.</summary>
    public bool HasRunSetter { get; private set; }

    /// <summary>True if an increment has become a set, which a concurrent increment would not add to.</summary>
    public bool AssignsSum { get; private set; }

    public List<ChangeStep> Run(IReadOnlyList<ChangeStep> steps)
    {
        var byOwner = steps.Where(ClassLogics.IsAssignment).ToLookup(step => step.Target.Parent!.Pointer, StringComparer.Ordinal);
        List<ChangeStep> result = [.. steps];
        List<ChangeStep> effects = [];
        foreach (var assignments in byOwner.Where(group => group.Any(ClassLogics.RunsSetter)))
        {
            var settable = assignments.Where(step => SetterOf(step.Target.Stored!) is not null).ToList();
            if (OwnerOf(settable) is not { } owner) continue;

            HasRunSetter = true;
            result.RemoveAll(settable.Contains);
            effects.AddRange(Assign(owner, settable));
        }

        return [.. result.Select(step => ClassLogics.IsConvertedIncrement(step) ? Converted(step) : step), .. effects];
    }

    private static Action<object, object?>? SetterOf(StoredMember member) => member.Property.AttributeProvider switch
    {
        PropertyInfo { SetMethod: { } setter } => (owner, value) => ClassReflection.Call(setter, owner, value),
        _ => member.Property.Set,
    };

    /// <summary>Null if the steps do not fit. The node then refuses them.</summary>
    private object? OwnerOf(List<ChangeStep> steps)
    {
        if (steps is not [{ Target.Parent: { } place }, ..] || !Slot.TryFind(view, place.Pointer, out var node)) return null;

        var owner = node is JsonObject ? json.Read(node, place.Contract.Type) : null;
        return steps.TrueForAll(step => step.Target.Stored!.Owner.Contract.Type.IsInstanceOfType(owner)) ? owner : null;
    }

    private List<ChangeStep> Assign(object owner, List<ChangeStep> steps)
    {
        var place = steps[0].Target.Parent!;
        var type = json.ContractFor(owner, steps[0].Target.Stored!.Owner.Contract).Type;
        var members = json.ClassOf(type).Members.Where(member => !member.IsComputed).Select(place.Child).ToList();
        var before = members.ConvertAll(ValueOf);
        foreach (var step in steps)
        {
            var member = step.Target.Stored!;
            var value = step.Kind == EditKind.Set ? step.Given : StoredNumbers.Add(member.Property.Get!(owner), step.By, member.Contract);
            SetterOf(member)!(owner, value is null || member.Contract.Type.IsInstanceOfType(value) ? value : Read(step.Value, step.Target));
        }

        return [.. members.Zip(before).SelectMany(one => StepsFor(one.First, one.Second, ValueOf(one.First), steps))];

        JsonNode? ValueOf(DocumentMember member) => member.Write(member.Stored!.Property.Get!(owner));
    }

    private IEnumerable<ChangeStep> StepsFor(DocumentMember member, JsonNode? before, JsonNode? after, List<ChangeStep> asked)
    {
        var own = asked.Find(step => step.Target.Name == member.Name);
        if (own is { Kind: EditKind.Increment }) return [Between(own, before, after)];
        if (own is null && JsonNode.DeepEquals(before, after)) return [];

        // A setter that keeps a history must not overwrite concurrent entries.
        if (own is null && before is JsonArray old && after is JsonArray all && all.Count > old.Count
            && old.Zip(all, JsonNode.DeepEquals).All(isSame => isSame))
        {
            return all.Skip(old.Count).Select(element => new ChangeStep(EditKind.Append, member, element));
        }

        return [new ChangeStep(EditKind.Set, member, after)];
    }

    private ChangeStep Converted(ChangeStep increment)
    {
        var member = increment.Target;
        var old = Slot.TryFind(view, member.Pointer, out var node) ? Read(node, member) : null;
        return Between(increment, node, member.Write(StoredNumbers.Add(old, increment.By, member.Contract)));
    }

    /// <summary>The increment in the units of the stored number, so that it still merges.</summary>
    private ChangeStep Between(ChangeStep increment, JsonNode? before, JsonNode? after)
    {
        var member = increment.Target;
        if (StoredNumbers.NumberIn(after) is { } sum && (before is null ? 0 : StoredNumbers.NumberIn(before)) is { } start)
        {
            var least = increment.AtLeast is { } bound && StoredNumbers.AreConverted(member.Contract)
                ? StoredNumbers.NumberIn(member.Write(bound))
                : increment.AtLeast;
            return increment with { By = sum - start, AtLeast = least };
        }

        // A number in a string takes increments once it is repaired, if its class can read that.
        var result = Read(after, member);
        var number = JsonValue.Create(StoredNumbers.ToDecimal(result));
        if (Equals(ClassSamples.OrNull(() => Read(number, member)), result)) return increment;
        if ((decimal)number < increment.AtLeast)
        {
            throw new GossipClusterException(Failure.Refused, $"'{member.Pointer}' would be {after}, which is too little.")
            {
                Status = HttpStatusCode.PreconditionFailed,
                Title = Problem.GuardFailed,
            };
        }

        AssignsSum = true;
        return new ChangeStep(EditKind.Set, member, after);
    }

    private object? Read(JsonNode? value, DocumentMember member) =>
        member.Contract.Kind == JsonTypeInfoKind.None ? value.Deserialize(member.Contract) : json.Read(value, member.Contract.Type);
}
