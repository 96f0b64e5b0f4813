using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>
/// A node orders members by name, but a setter can depend on another member, or change it. So a read ends by assigning those members
/// again that do not have their stored values.
/// </summary>
internal sealed class SetterEffects
{
    private readonly ConditionalWeakTable<object, List<Assignment>> _reads = [];
    private readonly ConditionalWeakTable<object, List<StoredElements>> _collections = [];

    /// <summary>Changes a contract for reading, if its class has a setter with logic.</summary>
    public static void Undo(JsonTypeInfo contract, StoredClass stored)
    {
        if (contract.Type.IsValueType && ClassReflection.IsOfFramework(contract.Type)) return;
        if (!Array.Exists(stored.Members, member => member.HasSetterLogic)) return;

        // A property without a getter exists to change other members, as a former name does.
        var hasFormerName = stored.Contract.Properties.Any(property => property is { Get: null, Set: not null });

        var effects = new SetterEffects();
        foreach (var property in contract.Properties)
        {
            if (property.Set is not { } setter) continue;
            if (stored.Find(property.Name) is not { IsParameter: false } member) continue;
            if (hasFormerName && (member.IsCollection || !member.HasSetterLogic)) continue;

            if (member is { IsCollection: true, IsComputed: false })
            {
                var reader = new MemberReader(member, contract.Options);
                property.Set = (owner, value) => effects.AssignCollection(owner, member, reader, setter, value);
                continue;
            }

            if (property.Get is null) continue;

            // Such a property may copy its object, so a comparison says nothing.
            if (member.HasSetterLogic && !ClassReflection.IsScalar(property.PropertyType)) continue;
            property.Set = (owner, value) => effects.Assign(owner, new Assignment(member, setter, value));
        }

        contract.OnDeserialized = effects.Settle + contract.OnDeserialized;
    }

    private void Assign(object owner, Assignment assignment)
    {
        _reads.GetOrAdd(owner, static _ => []).Add(assignment);
        assignment.Attempt(owner);
    }

    /// <summary>The value is a <see cref="JsonElement"/> if the <see cref="MemberReader"/> fills the collection.</summary>
    private void AssignCollection(object owner, StoredMember member, MemberReader reader, Action<object, object?> setter, object? value)
    {
        if (value is JsonElement || member.HasSetterLogic) setter(owner, value);
        else Assign(owner, new Assignment(member, setter, value));

        if ((value is JsonElement ? member.Holder(owner) : value) is not { } collection) return;

        _collections.GetOrAdd(owner, static _ => []).Add(new(member, reader, collection) { MayBeNormalized = member.HasSetterLogic });
    }

    private void Settle(object owner)
    {
        SettleAssignments(owner);
        if (_collections.Remove(owner, out var collections)) collections.ForEach(elements => elements.Restore(owner));
    }

    private void SettleAssignments(object owner)
    {
        if (!_reads.Remove(owner, out var assignments)) return;

        // Each round settles one more link of a chain of setters.
        for (var round = 0; round < assignments.Count && !assignments.TrueForAll(one => one.Holds(owner)); round++)
        {
            foreach (var assignment in assignments.Where(one => !one.Holds(owner))) assignment.Attempt(owner);
        }

        foreach (var assignment in assignments) assignment.RequireAccepted(owner);
    }

    private sealed class Assignment(StoredMember member, Action<object, object?> setter, object? value)
    {
        private bool _isAccepted;
        private bool _isConverted;

        public bool Holds(object owner) => _isAccepted && Equals(ClassSamples.OrNull(() => member.Property.Get!(owner)), value);

        public void Attempt(object owner)
        {
            try
            {
                setter(owner, value);
                _isAccepted = true;
                _isConverted = !Holds(owner) && ConvertingSetters.ConvertsAgain(member, owner, setter);
                if (_isConverted) ConvertingSetters.Bypass(member, owner, value);
            }
            catch (Exception refused) when (refused is not OutOfMemoryException)
            {
                // The setter may check the value against a member that comes later.
            }
        }

        /// <summary>Lets a setter that has always refused its value throw.</summary>
        public void RequireAccepted(object owner)
        {
            if (!_isAccepted) setter(owner, value);
            if (!_isConverted || Holds(owner) || !ConvertingSetters.MustBeExact(member)) return;

            throw new NotSupportedException(
                $"{member} cannot be read back, because its setter converts the value again. Convert it before you assign it.");
        }
    }
}
