using System.Globalization;
using System.Linq.Expressions;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client.Queries;

/// <summary>Turns the totals of stored values into those of the values that a class reads. Several spellings can mean one value.</summary>
internal sealed class QueryGroups<TKey, TNumber>
    where TNumber : INumber<TNumber>
{
    private readonly QueryMember _member;

    // A dictionary takes no null as a key.
    private readonly Dictionary<ValueTuple<TKey>, TNumber> _totals = [];

    /// <exception cref="NotSupportedException">The selector cannot be translated. The message has the cure.</exception>
    public QueryGroups(QueryExpressions query, LambdaExpression selector)
    {
        _member = query.MemberOf(selector);
        new MemberTests(_member.Wrapped ?? _member).RequireComparable();
        if (_member.Case == LetterCase.Upper) throw Untranslatable.Because(selector, "For groups without case, use ToLowerInvariant.");
        if (!typeof(TKey).IsAssignableFrom(_member.Type))
            throw Untranslatable.Because(selector, $"Group by the {_member.Type.Name} itself, and convert the keys of the result.");
    }

    public async Task<IReadOnlyList<KeyValuePair<TKey, TNumber>>> RunAsync(IQueryRun run, CancellationToken cancel)
    {
        var stored = _member.Wrapped ?? _member;
        foreach (var (value, amount) in await run.GroupsAsync(stored.Subject, Clause.True, cancel))
        {
            if (value.ValueKind == JsonValueKind.Undefined) await AddMissingAsync(run, stored, amount, cancel);
            else Add(value, amount, hasOwner: true);
        }

        var totals = _totals.Select(total => KeyValuePair.Create(total.Key.Item1, total.Value));
        if (_member.Type == typeof(string)) return [.. totals.OrderBy(total => (string?)(object?)total.Key, StringComparer.Ordinal)];
        return _member.Type.IsAssignableTo(typeof(IComparable)) ? [.. totals.OrderBy(total => total.Key)] : [.. totals];
    }

    /// <summary>If a member can be missing for several causes, each cause needs a request.</summary>
    private async Task AddMissingAsync(IQueryRun run, QueryMember stored, string amount, CancellationToken cancel)
    {
        var absences = MissingMembers.AbsencesOf(stored.Place);
        foreach (var (cause, standard, hasOwner) in absences)
        {
            var groups = absences.Count == 1 ? [new StoredGroup(default, amount)] : await run.GroupsAsync(stored.Subject, cause, cancel);
            var value = hasOwner ? MissingMembers.ResultOf(stored.Subject, standard) : Scalars.Null;
            foreach (var group in groups) Add(value, group.Amount, hasOwner);
        }
    }

    private void Add(JsonElement value, string amount, bool hasOwner)
    {
        var key = ValueTuple.Create(KeyOf(value, hasOwner));
        var part = TNumber.Parse(amount, NumberStyles.Float, CultureInfo.InvariantCulture);
        _totals[key] = checked(_totals.GetValueOrDefault(key, TNumber.Zero) + part);
    }

    private TKey KeyOf(JsonElement value, bool hasOwner)
    {
        if (value.ValueKind == JsonValueKind.Undefined)
            throw new InvalidOperationException($"Some documents lack {_member}, and it has no constant initial value to group them by.");

        if (_member.Wrapped is { } inner && hasOwner)
            value = Scalars.Of(new JsonObject { [inner.Place.Name!] = JsonValue.Create(value) });
        if (value.ValueKind != JsonValueKind.Null) return (TKey)value.Deserialize(_member.Contract)!;
        return default(TKey) is null
            ? default!
            : throw new InvalidOperationException($"In some documents, {_member} is null. Cast it to {_member.Type.Name}? to group them.");
    }
}
