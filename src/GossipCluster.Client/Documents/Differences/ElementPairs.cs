using System.Text.Json;

namespace GossipCluster.Client.Differences;

/// <summary>Recognizes the elements of a collection after the callback. An element without a partner was removed or added.</summary>
/// <remarks>The surest signs come first: the instance, the value and the key. Only elements without a key are paired by likeness.</remarks>
internal sealed class ElementPairs
{
    private readonly Snapshot[] _old;
    private readonly Snapshot[] _edited;
    private readonly int?[] _oldOfEdited;
    private readonly bool[] _isKept;
    private ILookup<string?, Snapshot>? _oldByKey;

    public ElementPairs(Snapshot before, Snapshot after)
    {
        _old = before.Elements;
        _edited = after.Elements;
        _oldOfEdited = new int?[_edited.Length];
        _isKept = new bool[_old.Length];

        PairInOrder(element => element.Instance, ReferenceEqualityComparer.Instance);
        PairEqual();
        if (!IsOpen) return;

        var hasPositions = _old.Length == _edited.Length && !after.IsSet;
        if (hasPositions && _old.Concat(_edited).All(element => element.Kind is not (JsonValueKind.Object or JsonValueKind.Array)))
        {
            PairCells(before, after);
            return;
        }

        PairUnique(OldLeft.Where(HasOwnKey), element => [ElementIdentity.KeyOf(element)], StringComparer.Ordinal);
        PairUnique(KeylessLeft, element => [ElementIdentity.IdsAndStringsOf(element)], StringComparer.Ordinal);
        PairUnique<object>(KeylessLeft, StringsOf, ReferenceEqualityComparer.Instance);
        if (!after.IsSet && IsOpen) PairInPlace();
    }

    public int Count { get; private set; }

    /// <summary>True if the callback has assigned other coordinates. A merge of two such lists would have too many.</summary>
    public bool IsNewVector { get; private set; }

    public IEnumerable<int> Removed => OldLeft;

    public IEnumerable<Snapshot> Added => EditedLeft.Select(index => _edited[index]);

    public IEnumerable<(int Old, Snapshot Edited)> Changed => All.Where(pair => !_old[pair.Old].IsSame(pair.Edited));

    public IEnumerable<int> Unchanged => All.Where(pair => _old[pair.Old].IsSame(pair.Edited)).Select(pair => pair.Old);

    private IEnumerable<(int Old, Snapshot Edited)> All =>
        _oldOfEdited.Zip(_edited).Where(pair => pair.First is not null).Select(pair => (pair.First!.Value, pair.Second));

    private IEnumerable<int> OldLeft => Enumerable.Range(0, _old.Length).Where(index => !_isKept[index]);

    private IEnumerable<int> KeylessLeft => OldLeft.Where(index => !HasOwnKey(index));

    private IEnumerable<int> EditedLeft => Enumerable.Range(0, _edited.Length).Where(index => _oldOfEdited[index] is null);

    private bool IsOpen => Count < _old.Length && Count < _edited.Length;

    /// <summary>The index that an element had before the callback; null if it is new.</summary>
    public int? OldOf(int index) => _oldOfEdited[index];

    /// <exception cref="InvalidOperationException">An element with unknown members may have been either changed or replaced.</exception>
    public void RequireRecognized(string pointer, ElementOrigins origins)
    {
        if (!IsOpen || !OldLeft.Any(old => _old[old].Key.Count == 0 && StoredValues.HasUnknown(origins.ValueOf(old), _old[old]))) return;

        throw new InvalidOperationException(
            $"An element of {pointer} has members that its class does not know, and the edit may have changed or replaced that element. "
            + "Nothing was written. Give the class an Id or a property with [JsonExtensionData], or remove and add in two edits.");
    }

    /// <summary>A read makes a new instance of each string, so only a copy, as by <c>with</c>, has the same one.</summary>
    private static IEnumerable<object?> StringsOf(Snapshot element) => element.Parts
        .Where(part => part is { Kind: JsonValueKind.String, IsComputed: false })
        .Select(part => part.Member?.ValueIn(element.Instance))
        .Where(value => value is string { Length: > 0 } text && !ReferenceEquals(string.IsInterned(text), text));

    private static bool MayComeFrom(Snapshot old, Snapshot edited) => old.Parts.Any() || old.IsSame(edited);

    /// <summary>True if both start with the same number, and have the same strings apart from optional ones, such as a note.</summary>
    private static bool HasSameNumber(Snapshot old, Snapshot edited) =>
        old.Parts.First() is { Kind: JsonValueKind.Number, Member.Name: var name } number && number.IsSame(edited[name])
        && old.Members.All(member =>
            member.Value is not { Kind: JsonValueKind.String, Member.IsNullable: false } || member.Value.IsSame(edited[member.Key]));

    private bool HasOwnKey(int old)
    {
        if (ElementIdentity.KeyOf(_old[old]) is not { } key) return false;

        _oldByKey ??= _old.ToLookup(ElementIdentity.KeyOf, StringComparer.Ordinal);
        return _oldByKey[key].Count() == 1;
    }

    private void PairEqual()
    {
        if (!IsOpen) return;

        var numbers = new Dictionary<JsonElement, int>(JsonValues.Comparer);
        int[] old = [.. OldLeft];
        int[] edited = [.. EditedLeft];
        var oldNumbers = Array.ConvertAll(old, index => NumberOf(_old[index]));
        var editedNumbers = Array.ConvertAll(edited, index => NumberOf(_edited[index]));
        var common = Sequences.LongestCommon(oldNumbers, editedNumbers).ToList();

        // Among equal elements, prefer those that are still in their place.
        var unmoved = Enumerable.Range(0, Math.Min(old.Length, edited.Length)).Where(at => oldNumbers[at] == editedNumbers[at]).ToList();
        if (unmoved.Count == common.Count) common = unmoved.ConvertAll(at => (at, at));
        foreach (var pair in common) Pair(old[pair.Old], edited[pair.New]);
        PairInOrder(NumberOf, EqualityComparer<int>.Default);

        int NumberOf(Snapshot element) => numbers.TryAdd(element.Json, numbers.Count) ? numbers.Count - 1 : numbers[element.Json];
    }

    /// <summary>After <c>scores[2] = 5</c>, the position identifies a value. In a list of tags, only the value does.</summary>
    private void PairCells(Snapshot before, Snapshot after)
    {
        var isShifted = _old.Zip(_edited).Count(pair => pair.First.IsSame(pair.Second)) < Count;
        if (isShifted) return;

        var isAssigned = after.IsAssignedOver(before);
        var hasMeasures = after.Instance is IEnumerable<double> or IEnumerable<float> or IEnumerable<decimal>;
        IsNewVector = isAssigned && (hasMeasures || (after.Instance is Array && _edited[0].Kind == JsonValueKind.Number));
        var hasDuplicates = _old.DistinctBy(element => element.Json, JsonValues.Comparer).Count() < _old.Length;
        if (!hasDuplicates && !hasMeasures && (isAssigned || after.Instance is not Array)) return;

        Count = 0;
        for (var index = 0; index < _old.Length; index++) Pair(index, index);
    }

    /// <summary>Pairs a new element with the similar one whose position it has taken.</summary>
    private void PairInPlace()
    {
        var identities = _old.ToLookup(ElementIdentity.BestOf, StringComparer.Ordinal);
        foreach (var index in KeylessLeft.Where(index => index < _edited.Length && _oldOfEdited[index] is null))
        {
            var old = _old[index];
            var edited = _edited[index];
            var identity = ElementIdentity.BestOf(old);
            if (old.Kind != edited.Kind || !old.Parts.Any()) continue;

            if (identity != ElementIdentity.BestOf(edited))
            {
                if (HasSameNumber(old, edited)) Pair(index, index);
                continue;
            }

            // At the end of a list, a remove and an append look the same.
            var isAlike = index < _edited.Length - 1 || old.Parts.Zip(edited.Parts, MayComeFrom).Contains(value: true);
            if (identity is null ? isAlike && _old.Length == _edited.Length : identities[identity].Count() == 1) Pair(index, index);
        }
    }

    /// <summary>Pairs the elements that have the same mark. Null is no mark.</summary>
    private void PairInOrder<TMark>(Func<Snapshot, TMark> markOf, IEqualityComparer<TMark> same)
    {
        var edited = EditedLeft.ToLookup(index => markOf(_edited[index]), same);
        foreach (var group in OldLeft.ToLookup(index => markOf(_old[index]), same).Where(group => group.Key is not null))
        {
            foreach (var pair in group.Zip(edited[group.Key])) Pair(pair.First, pair.Second);
        }
    }

    /// <summary>Pairs the elements that are the only ones with one of their marks, both before and after the callback.</summary>
    private void PairUnique<TMark>(IEnumerable<int> old, Func<Snapshot, IEnumerable<TMark?>> marksOf, IEqualityComparer<TMark?> same)
        where TMark : class
    {
        if (!IsOpen) return;

        var edited = ByMark(EditedLeft, _edited);
        foreach (var group in ByMark(old, _old).Where(group => group.Key is not null))
        {
            if (group.ToArray() is not [var one] || edited[group.Key].ToArray() is not [var other]) continue;
            if (!_isKept[one] && _oldOfEdited[other] is null) Pair(one, other);
        }

        ILookup<TMark?, int> ByMark(IEnumerable<int> indexes, Snapshot[] elements) => indexes
            .SelectMany(index => marksOf(elements[index]), (index, mark) => (Index: index, Mark: mark))
            .ToLookup(entry => entry.Mark, entry => entry.Index, same);
    }

    private void Pair(int old, int edited)
    {
        _oldOfEdited[edited] = old;
        _isKept[old] = true;
        Count++;
    }
}
