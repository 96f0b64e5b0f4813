using System.Security.Cryptography;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Json;

namespace GossipCluster.Documents.Data;

/// <summary>Checks the expectations of one edit. The cursor is at the top of the document.</summary>
internal sealed class DocumentGuards(OperationStager stager)
{
    private readonly KeyCursor _cursor = stager.Cursor;
    private readonly ReadBudget _budget = new(stager);
    private readonly HashSet<ReadOnlyMemory<byte>> _expectedArrays = new(ElementList.ByContent);

    // An edit may have a guard for each element, so an array is read and indexed once. The key of a finder is the array's memory.
    private readonly Dictionary<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> _textsByPlace = new(ElementList.ByContent);
    private readonly Dictionary<ReadOnlyMemory<byte>, ElementFinder> _finders = [];

    /// <summary>True if a guard that decides has the whole array at the cursor. A local one may be missing in a retry.</summary>
    public bool ExpectArrayHere => stager.Decides && _expectedArrays.Contains(_cursor.Path.ToArray());

    public async Sliced<OperationError?> Check(EditDocument edit)
    {
        foreach (var expected in edit.Expect)
        {
            var found = await Read(expected);
            var isTooLarge = expected.Kind == ExpectationKind.Value && found.Length > stager.Ids.Limits.OperationBytesMax;
            if (_budget.IsSpent || isTooLarge) return DocumentErrors.ReadsTooMuch;
            if (IsMet(expected, found)) continue;

            var needsDocument = edit.Root is DocumentStep.Enter && !_cursor.HasValue;
            return needsDocument ? DocumentErrors.NoObject(_cursor.Path) : DocumentErrors.Unexpected(expected);
        }

        return null;
    }

    private static bool IsMet(Expectation expected, ReadOnlyMemory<byte> found) => expected.Kind switch
    {
        ExpectationKind.Presence => !found.IsEmpty,
        ExpectationKind.Hash => !found.IsEmpty && SHA256.HashData(found.Span).AsSpan().StartsWith(expected.Json.Span),
        _ => JsonText.AreEqual(found, expected.Json),
    };

    /// <summary>The JSON of the member; empty if it is missing. If only its presence matters, any JSON stands for it.</summary>
    private async Sliced<ReadOnlyMemory<byte>> Read(Expectation expected)
    {
        var path = expected.Path;
        using var start = _cursor.Here;
        var depth = DocumentMember.EnterObjects(_cursor, path);
        if (depth == path.Count && expected.Kind == ExpectationKind.Presence)
            return DocumentMember.BaseAt(_cursor) is null ? default : MemberVersion.Zero.Text;

        var place = _cursor.Path.ToArray();
        if (depth == path.Count || !_textsByPlace.TryGetValue(place, out var json))
        {
            var member = await DocumentMember.Read(_cursor, stager.Slicer);
            json = await member.ToJson(stager.Slicer);
            _budget.Spend(json.Length);
        }

        if (depth < path.Count) _textsByPlace[place] = json;
        else if (expected.Kind == ExpectationKind.Value && JsonText.IsArray(json.Span)) _expectedArrays.Add(place);

        var before = stager.GuardBytes;
        foreach (var token in path.Skip(depth)) json = PartOf(json, token);
        await stager.Slicer.Visit(stager.GuardBytes - before + json.Length);
        return json;
    }

    private ReadOnlyMemory<byte> PartOf(ReadOnlyMemory<byte> json, ReadOnlyMemory<byte> token)
    {
        if (ElementSelector.Of(token) is not { } selector)
        {
            _budget.Spend(json.Length);
            return JsonText.PartOf(json, token.Span);
        }

        if (!JsonText.IsArray(json.Span)) return default;
        if (!_finders.TryGetValue(json, out var finder))
        {
            finder = new ElementFinder(JsonText.PartsOf(json).ConvertAll(part => part.Text), _budget);
            _finders.Add(json, finder);
        }

        var element = finder.First(selector) is { } index ? finder.Elements[index] : default;
        _budget.Spend(element.Length);
        return element;
    }
}
