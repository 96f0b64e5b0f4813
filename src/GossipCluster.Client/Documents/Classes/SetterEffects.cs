using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>
/// A node orders members by name, but a setter can depend on another member, or change it. So a read ends by assigning those members
/// again that do not have their stored values.
/// </summary>
internal sealed class SetterEffects
{
    private readonly ConditionalWeakTable<object, List<Assignment>> _reads = [];

    /// <summary>Changes a contract for reading, if its class has a setter with logic.</summary>
    public static void Undo(JsonTypeInfo contract, StoredClass stored)
    {
        if (contract.Type.IsValueType || !Array.Exists(stored.Members, HasLogic)) return;

        // A property without a getter exists to change other members, as a former name does.
        if (stored.Contract.Properties.Any(property => property is { Get: null, Set: not null })) return;

        var effects = new SetterEffects();
        foreach (var property in contract.Properties)
        {
            if (property is not { Get: not null, Set: { } setter }) continue;
            if (stored.Find(property.Name) is not { IsParameter: false } member) continue;

            // Such a property may copy its object, so a comparison says nothing.
            if (HasLogic(member) && !ClassReflection.IsScalar(property.PropertyType)) continue;
            property.Set = (owner, value) => effects.Assign(owner, new Assignment(member, setter, value));
        }

        contract.OnDeserialized = effects.Settle + contract.OnDeserialized;
    }

    private static bool HasLogic(StoredMember member) => member.Property.AttributeProvider is PropertyInfo { SetMethod: { } setter }
        && !setter.IsDefined(typeof(CompilerGeneratedAttribute));

    private void Assign(object owner, Assignment assignment)
    {
        _reads.GetOrAdd(owner, static _ => []).Add(assignment);
        assignment.Attempt(owner);
    }

    private void Settle(object owner)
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

        public bool Holds(object owner) => _isAccepted && Equals(ClassSamples.OrNull(() => member.Property.Get!(owner)), value);

        public void Attempt(object owner)
        {
            try
            {
                setter(owner, value);
                _isAccepted = true;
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
        }
    }
}
