using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Types;

/// <summary>Checks what can be checked of an operation without the state of the key: types, names, nesting depth and sizes.</summary>
public static class OperationValidator
{
    /// <summary>Returns null if the operation is valid for a datum of this type; otherwise the first error.</summary>
    public static OperationError? Check(DataType type, Operation operation, OperationLimits limits)
    {
        var budget = new OperationBudget(operation.WithoutConditions() is Operation.Replace ? limits.ForReplacement() : limits);
        if ((Check(type, operation, 0, ref budget) ?? budget.Check(type)) is { } error) return error;
        return (operation as IEdit)?.RefusalIfPlain;
    }

    internal static OperationError? Check(DataType type, Operation operation, int depth, ref OperationBudget budget) =>
        operation.Type is { } wanted && wanted != type
            ? new OperationError(OperationProblem.WrongType, $"An operation for a {Name(wanted)} was sent to a {Name(type)}.", type)
        : operation is Operation.Delete && depth > 0
            ? new OperationError(OperationProblem.WrongType, "Delete applies to a whole key. Remove a field with the remove operation of its map.", type)
        : operation is Operation.Touch && depth > 0
            ? new OperationError(OperationProblem.WrongType, "Only a whole key can expire, not a field of a map.", type)
        : depth > OperationLimits.DepthMax
            ? new OperationError(OperationProblem.TooDeep, $"Maps are nested more than {OperationLimits.DepthMax} deep.", DataType.Map)
        : operation is Operation.Conditional conditional ? conditional.Check(type, depth, ref budget)
        : operation.Check(depth, ref budget);

    private static string Name(DataType type) => type.ToString().ToLowerInvariant();
}

/// <summary>Adds up what an operation contains.</summary>
public struct OperationBudget(OperationLimits limits)
{
    private int _items;
    private long _bytes;

    /// <summary>The limits of one operation.</summary>
    public OperationLimits Limits { get; } = limits;

    /// <summary>Counts one element, name or value.</summary>
    public void Spend(int bytes)
    {
        _items++;
        _bytes += bytes;
    }

    internal readonly OperationError? Check(DataType type) =>
        _items > Limits.OperationItemsMax
            ? OperationError.TooLarge($"The operation names {_items} elements and fields; at most {Limits.OperationItemsMax} are allowed in one.", type)
        : _bytes > Limits.OperationBytesMax
            ? OperationError.TooLarge($"The operation holds {_bytes} bytes; at most {Limits.OperationBytesMax} are allowed in one.", type)
        : null;
}
