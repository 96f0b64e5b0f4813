using System.Text.Json.Serialization.Metadata;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>The code of a class that the steps of a change would bypass. A node cannot run it.</summary>
[Flags]
internal enum ClassLogic
{
    None = 0,

    /// <summary>A stored member may follow from the changed one.</summary>
    Computes = 1,

    /// <summary>A read may convert the stored values.</summary>
    Reads = 2,

    /// <summary>The changed member has a setter with logic, or a converter for the number that is incremented.</summary>
    Writes = 4,
}

/// <summary>Finds the <see cref="ClassLogic"/> of a step.</summary>
internal static class ClassLogics
{
    public static ClassLogic Of(ChangeStep step)
    {
        var classes = step.Target.Owners.SelectMany(ClassesOf).ToList();
        var logic = classes.Exists(owner => owner.MayConvertOnRead) ? ClassLogic.Reads : ClassLogic.None;
        if (step.Kind == EditKind.Expect) return logic;

        if (classes.Exists(owner => owner.Recomputed.Length > 0)) logic |= ClassLogic.Computes;
        if (RunsSetter(step) || IsConvertedIncrement(step)) logic |= ClassLogic.Writes;
        return logic;
    }

    public static bool IsAssignment(ChangeStep step) =>
        step is { Kind: EditKind.Set or EditKind.Increment, Target.Stored.IsComputed: false };

    public static bool RunsSetter(ChangeStep step) => IsAssignment(step) && step.Target.Stored!.HasSetterLogic;

    public static bool IsConvertedIncrement(ChangeStep step) =>
        step.Kind == EditKind.Increment && StoredNumbers.AreConverted(step.Target.Contract);

    private static IEnumerable<StoredClass> ClassesOf(DocumentMember owner)
    {
        if (owner.Contract.Kind != JsonTypeInfoKind.Object) return [];

        var subclasses = owner.Contract.PolymorphismOptions?.DerivedTypes.Select(derived => derived.DerivedType) ?? [];
        return subclasses.Prepend(owner.Contract.Type).Select(owner.Json.ClassOf);
    }
}
