using System.Text;
using System.Text.Unicode;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Json;
using static GossipCluster.Documents.Data.DocumentStep;

namespace GossipCluster.Documents.Data;

/// <summary>Checks the names, the nesting, the texts and the size of an edit, before it sees the document.</summary>
internal static class DocumentValidator
{
    public static readonly OperationError Undecided = Invalid("An edit with 'expect' or 'at_least' must decide.");

    private static readonly OperationError BadSelector = Invalid("A match must be compact JSON, and its number must be positive.");

    private static readonly OperationError TooDeep =
        new(OperationProblem.TooDeep, $"Objects are nested more than {OperationLimits.DepthMax} deep.", DataType.Document);

    public static OperationError? Check(EditDocument edit, ref OperationBudget budget)
    {
        if (edit.Root is not (OnMembers or Rewrite or Default { Initial: SetObject, Then: null or OnMembers }))
            return Invalid("A document must be an object.");

        foreach (var expected in edit.Expect)
        {
            if (Check(expected, ref budget) is { } error) return error;
        }

        return Check(edit.Root, depth: 0, pathBytes: 0, ref budget);
    }

    private static OperationError? Check(Expectation expected, ref OperationBudget budget)
    {
        var (path, json) = expected;
        if (path.Count > OperationLimits.DepthMax) return TooDeep;

        budget.Spend(path.Sum(name => name.Length));
        if (!path.All(token => IsValid(ElementSelector.Of(token)))) return BadSelector;
        if (expected.Kind != ExpectationKind.Hash) return json.IsEmpty ? null : CheckText(json.Span, pathBytes: 0, ref budget);
        return json.Length == Expectation.HashBytes ? null : Invalid($"A hash has {Expectation.HashBytes} bytes.");
    }

    /// <summary>Each item stores the names of all objects above it, so <paramref name="pathBytes"/> count for each step.</summary>
    private static OperationError? Check(DocumentStep step, int depth, int pathBytes, ref OperationBudget budget)
    {
        switch (step)
        {
            case Set { Json.Span: [(byte)'{', ..] }:
                return Invalid("An object must be set member by member.");
            case Set set:
                return CheckText(set.Json.Span, pathBytes, ref budget);
            case Default { Initial: Set or SetObject, Then: not Default } given:
                return Check(given.Initial, depth, pathBytes, ref budget)
                    ?? (given.Then is null ? null : Check(given.Then, depth, pathBytes, ref budget));
            case Default:
                return Invalid("A default must be one value.");
            case Rewrite when depth > 0:
                return Invalid("Only a whole document can be rewritten.");
            case Append append:
                budget.Spend(pathBytes);
                return CheckTexts(append.Elements, ref budget);
            case OnElements inner:
                budget.Spend(pathBytes);
                return depth < OperationLimits.DepthMax ? CheckElements(inner, depth, pathBytes + TextPart.NameBytes, ref budget) : TooDeep;
            case Increment { By: < long.MinValue or > long.MaxValue } or Increment { AtLeast: < long.MinValue or > long.MaxValue }:
                return Invalid("An increment and its bound must be within 64 bits.");
            case OnMembers inner:
                budget.Spend(pathBytes);
                return depth < OperationLimits.DepthMax ? CheckMembers(inner, depth, pathBytes, ref budget) : TooDeep;
            default:
                budget.Spend(pathBytes);
                return null;
        }
    }

    private static OperationError? CheckMembers(OnMembers inner, int depth, int pathBytes, ref OperationBudget budget)
    {
        var names = inner.Members.Count > 1 ? new HashSet<ReadOnlyMemory<byte>>(inner.Members.Count, ElementList.ByContent) : null;
        foreach (var (name, step) in inner.Members)
        {
            if (name.Length > OperationLimits.FieldNameBytesMax)
                return Invalid($"The name of a member has {name.Length} bytes; at most {OperationLimits.FieldNameBytesMax} are allowed.");
            if (!Utf8.IsValid(name.Span)) return Invalid("The name of a member is not UTF-8.");
            if (names?.Add(name) == false) return Invalid($"The member '{Encoding.UTF8.GetString(name.Span)}' occurs twice.");
            if (inner is SetObject && step is not (Set or SetObject)) return Invalid("The members of a new object must be values.");
            if (Check(step, depth + 1, pathBytes + name.Length, ref budget) is { } error) return error;
        }

        return null;
    }

    private static OperationError? CheckElements(OnElements inner, int depth, int pathBytes, ref OperationBudget budget)
    {
        foreach (var (selector, step) in inner.Elements)
        {
            if (!IsValid(selector)) return BadSelector;

            budget.Spend(selector.Json.Length);
            if (Check(step, depth + 1, pathBytes, ref budget) is { } error) return error;
        }

        foreach (var placement in inner.Placements)
        {
            ElementSelector?[] selectors = [placement.Moved, placement.After?.Element, placement.Before?.Element];
            if (!Array.TrueForAll(selectors, IsValid)) return BadSelector;

            budget.Spend(pathBytes + selectors.Sum(selector => selector?.Json.Length ?? 0));
            if (placement.Moved is null && CheckText(placement.Inserted.Span, pathBytes: 0, ref budget) is { } error) return error;
        }

        return CheckTexts(inner.Appended, ref budget);
    }

    private static bool IsValid(ElementSelector? selector) => selector is null or { IsValid: true };

    private static OperationError? CheckTexts(IReadOnlyList<ReadOnlyMemory<byte>> elements, ref OperationBudget budget)
    {
        foreach (var element in elements)
        {
            if (CheckText(element.Span, pathBytes: 0, ref budget) is { } error) return error;
        }

        return null;
    }

    private static OperationError? CheckText(ReadOnlySpan<byte> text, int pathBytes, ref OperationBudget budget)
    {
        budget.Spend(pathBytes + text.Length);
        var bytesMax = DocumentType.MemberBytesMax(budget.Limits);
        if (text.Length > bytesMax) return DocumentErrors.LargeText(text.Length, bytesMax);
        return JsonText.IsValid(text) ? null : Invalid($"A value is not compact JSON of at most {OperationLimits.DepthMax} levels.");
    }

    private static OperationError Invalid(string sentence) => new(OperationProblem.BadField, sentence, DataType.Document);
}
