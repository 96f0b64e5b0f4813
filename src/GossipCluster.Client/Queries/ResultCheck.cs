using System.Text;
using System.Text.Json;
using GossipCluster.Client.Differences;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Client.Queries;

/// <summary>Leaves out the results that meet a condition as they are stored, but not as their class reads them.</summary>
/// <remarks>A stored computed member can be stale, a name can have another case, and a read can convert a value.</remarks>
internal sealed class ResultCheck
{
    private readonly QueryExpressions _query;
    private readonly bool _checksAll;
    private readonly IndexedMember[] _tested;

    /// <exception cref="NotSupportedException">A part of the query cannot be translated. The message has the cure.</exception>
    public ResultCheck(QueryExpressions query)
    {
        _query = query;
        Search = query.Translate(Used);
        _checksAll = Used.Exists(MayReadOtherwise);
        _tested = [.. Used.Select(member => member.Indexed.Pointer).Distinct(StringComparer.Ordinal).Select(one => new IndexedMember(one))];
    }

    public Search Search { get; }

    /// <summary>The members that the query tests or sorts by.</summary>
    public List<QueryMember> Used { get; } = [];

    /// <summary>True if a class may read any stored match differently.</summary>
    public bool DoubtsAll => _checksAll && !Search.Where.IsTrue && !Used.Exists(IsOnlyStored);

    public QueryPage<JsonElement> Filter(QueryPage<JsonElement> page) =>
        Search.Where.IsTrue || !page.Results.Any(IsInDoubt) || Used.Exists(IsOnlyStored)
            ? page
            : page with { Results = [.. page.Results.Where(found => !IsInDoubt(found) || Holds(found))] };

    /// <summary>True for a member that is computed from something which is not stored, so that only the stored value tells.</summary>
    private static bool IsOnlyStored(QueryMember member) => member.Place.Owners.Prepend(member.Place)
        .Any(place => place.Stored is { IsComputed: true } stored && !stored.Owner.Recomputed.Contains(stored));

    private static bool MayReadOtherwise(QueryMember member) =>
        member.Place.Owners.Prepend(member.Place).Any(place =>
            place.Stored is { IsComputed: true } or { HasSetterLogic: true } or { Owner.MayConvertOnRead: true })
        || (member.Collection is { } collection && MayReadOtherwise(collection));

    /// <summary>Most conditions test members of the root, which need no copy of the text.</summary>
    private static bool Lacks(JsonElement document, IndexedMember member) => member.Names is [var name]
        ? !document.TryGetProperty(name, out _)
        : member.TextsIn(document.Text().ToArray()).Exists(text => text.IsEmpty);

    private bool IsInDoubt(Found<JsonElement> found)
    {
        if (_checksAll) return true;

        foreach (var member in _tested)
        {
            if (Lacks(found.Value, member)) return true;
        }

        return false;
    }

    private bool Holds(Found<JsonElement> found)
    {
        // The caller reports a document that does not fit the class.
        var json = _query.Json;
        var read = ClassSamples.OrNull(() => Snapshot.Read(found.Value.ToNode()!, ClassShape.Of(json, json.ContractOf(_query.Class))));
        return read is null || Search.Where.ToCondition().Holds(Encoding.UTF8.GetBytes(found.Key), read.Json.Text().ToArray());
    }
}
