using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Documents.Data.DocumentStep;

namespace GossipCluster.Documents.Data;

/// <summary>Stages one step on the elements of the array at the cursor (see <see cref="ArrayElements"/>).</summary>
internal sealed class ArrayStaging(OperationStager stager, TextStaging texts, EditedText array, IReadOnlyList<Creation> owners)
{
    private readonly KeyCursor _cursor = stager.Cursor;
    private readonly DocumentWriter _writer = new(stager);
    private readonly ArrayElements _elements = new(array);
    private readonly OrderedDictionary<ArrayElement, DocumentStep> _steps = [];

    // The owners of edits in the array's own text.
    private List<Creation> _versions = [];

    public async Sliced<OperationError?> Change(OnElements step)
    {
        if (_elements.Visible.Count > ElementFinder.ElementsMax) return DocumentErrors.TooManyElements(_cursor.Path);

        var finder = new ElementFinder(_elements.Visible.ConvertAll(element => element.Value.ToJson()), texts.Budget);
        var work = finder.Elements.Sum(element => element.Length + ReadBudget.ElementBytes);
        texts.Budget.Spend(work);
        await stager.Visit(work);

        var mismatch = Resolve(step.Elements, finder);
        var placed = Arrange(step.Placements, finder);
        if (texts.Budget.IsSpent) return DocumentErrors.ReadsTooMuch;
        if (mismatch is not null) return mismatch;

        List<ReadOnlyMemory<byte>> added =
            [.. step.Placements.Where(each => each.Moved is null).Select(each => each.Inserted), .. step.Appended];
        if (_steps.Count + placed.Count + added.Count == 0) return null;

        var count = _elements.Visible.Count(element => !IsRemoved(element)) + added.Count;
        if (count > ElementFinder.ElementsMax) return DocumentErrors.TooManyElements(_cursor.Path);

        var text = DocumentText.ArrayOf(added);
        if (added.Count > 0 && BytesLeftBeside(finder.Elements) < text.Length)
            return DocumentErrors.ArrayFull(_cursor.Path, _writer.BytesMax);

        _versions = _writer.BeginEditOfText(array.Node, owners);
        var staying = _elements.Visible.Where(element => !IsRemoved(element)).Select(element => element.Append).ToHashSet();
        var dropped = DropEmptied(staying);

        // An array that has only appends must not disappear with its last element, even if two nodes remove one each.
        var needsAppend = added.Count > 0 || (array.Stored is null && !_elements.Appends.Exists(append => append.IsEmpty));
        var firstId = needsAppend ? _writer.AddAppend(text, orderBefore: _elements.Visible is [.., var last] ? last.Rank[0] : 0) : 0;
        return await ChangeElements(dropped) ?? await WriteRanks(placed, firstId);
    }

    private OperationError? Resolve(IReadOnlyList<ElementStep> steps, ElementFinder finder)
    {
        foreach (var (number, (selector, given)) in steps.Index())
        {
            var step = given is Default { Then: Remove remove } ? remove : given;
            var found = finder.All(selector);
            if (found is [] && step is not Remove) return DocumentErrors.NoElement(_cursor.Path, selector);

            foreach (var index in step is Remove ? found : found[..1])
            {
                var element = _elements.Visible[index];
                if (!texts.Budget.TrySpend(ReadBudget.ElementBytes)) return DocumentErrors.ReadsTooMuch;
                if (step is Remove && IsRemoved(element)) continue;
                if (!_steps.TryAdd(element, step)) return DocumentErrors.ElementTwice(_cursor.Path, selector);

                texts.Matches.Add(number, element.Part);
            }
        }

        return null;
    }

    private List<Arrangement.Row> Arrange(IReadOnlyList<Placement> placements, ElementFinder finder)
    {
        if (placements is []) return [];

        var arrangement = new Arrangement(_elements.Visible, finder);
        foreach (var (number, placement) in placements.Index())
        {
            arrangement.Apply(placement);
            if (placement.Moved is { } moved && finder.First(moved) is { } index) texts.Matches.Add(~number, _elements.Visible[index].Part);
        }

        return arrangement.Finish(_writer.Stamp).FindAll(row => row.Element is null || !IsRemoved(row.Element));
    }

    /// <summary>Removed elements leave room, although their text may still be stored.</summary>
    private long BytesLeftBeside(List<ReadOnlyMemory<byte>> elements) => _writer.BytesMax
        - elements.Where((_, index) => !IsRemoved(_elements.Visible[index])).Sum(text => text.Length + 1L)
        - _elements.Appends.Sum(append => (long)append.Attempts[0].Path.Length);

    /// <summary>Supersedes the items whose elements are all removed, and returns such appends.</summary>
    /// <param name="staying">The appends that still have an element, and null for the array's own text.</param>
    private HashSet<ArrayAppend> DropEmptied(HashSet<ArrayAppend?> staying)
    {
        if (!DocumentRules.In(stager.Settled.Features).DropsEmptiedTexts) return [];
        if (_versions.Count > 0 && !staying.Contains(null)) _writer.EmptyArray(array.Stored!.Value, owners);

        var emptied = _elements.Appends.FindAll(append => !staying.Contains(append) && !append.IsEmpty);
        foreach (var attempt in emptied.SelectMany(append => append.Attempts)) _writer.Superseded.TakeOnly(attempt, ItemPath.Element);
        return [.. emptied];
    }

    private async Sliced<OperationError?> ChangeElements(HashSet<ArrayAppend> dropped)
    {
        foreach (var gone in _elements.Gone.Where(element => element.Append is { } append && dropped.Contains(append)))
            await RemoveAt(gone.Part, isMarked: false, gone);

        foreach (var (element, step) in _steps)
        {
            await stager.Visit(_cursor.Path.Length);
            if (step is Remove)
            {
                await RemoveAt(element.Part, isMarked: element.Append is null || !dropped.Contains(element.Append), element);
                await RemoveAt(element.Part.Rank, isMarked: false, element);
                continue;
            }

            using var place = _cursor.Enter(element.Part.Field);
            if (await texts.Change(step, element.Value, OwnersOf(element)) is { } error) return error;
        }

        return null;
    }

    private async Sliced RemoveAt(TextPart part, bool isMarked, ArrayElement element)
    {
        using var place = _cursor.Enter(part.Field);
        await texts.RemoveAll(array.Node?[part], isMarked, OwnersOf(element));
    }

    private async Sliced<OperationError?> WriteRanks(List<Arrangement.Row> placed, ulong firstId)
    {
        foreach (var row in placed)
        {
            var part = row.Element?.Part ?? new TextPart(unchecked(firstId + (uint)row.InsertIndex), IsHeld: true);
            using var place = _cursor.Enter(part.Rank.Field);
            var rank = ElementRank.ToBytes(row.Rank);
            if (await texts.Replace(array.Node?[part.Rank], rank, OwnersOf(row.Element)) is { } error) return error;
        }

        return null;
    }

    private bool IsRemoved(ArrayElement element) => _steps.GetValueOrDefault(element) is Remove;

    /// <summary>An element that this write adds needs no owners, because its items arrive together.</summary>
    private IReadOnlyList<Creation> OwnersOf(ArrayElement? element) => element switch
    {
        null => [],
        { Append: { } append } => append.Attempts.ConvertAll(CreationOf),
        { Part.IsHeld: true } => _versions,
        _ => owners,
    };

    private Creation CreationOf(ItemEdit item) =>
        new DocumentItem(item.Content).CreationAt(new Dot(_cursor.Table[item.Slot], item.Counter));
}
