using System.Linq.Expressions;
using GossipCluster.Json.Edits;

#pragma warning disable RS0026 // The type of the member decides between the increments.

namespace GossipCluster.Client;

/// <summary>Changes to members of an existing document, applied together. Each acts on the value that the class reads.</summary>
/// <remarks>
/// <para>An expression can lead to or into an element, as in <c>order => order.Lines.First(line => line.Id == id).Count</c>.</para>
/// <see cref="Expect"/> and the bound of an increment are guards. A change with a guard needs a majority of the key's
/// primaries. If a guard fails, nothing is changed, and the write throws with <see cref="GossipClusterException.IsConditionFailed"/>.
/// </remarks>
/// <typeparam name="T">The class of the document.</typeparam>
public sealed partial class DocumentChange<T>
{
    private readonly DocumentJson _json;
    private readonly List<ChangeStep> _steps = [];

    private DocumentChange(DocumentJson json) => _json = json;

    /// <summary>Sets a member or element. Of concurrent sets, the later one wins, and an object stays whole.</summary>
    public DocumentChange<T> Set<TValue>(Expression<Func<T, TValue>> member, TValue value)
    {
        var target = DocumentMember.Of(member, _json);
        return Add(new ChangeStep(EditKind.Set, target, target.Write(value)) { Given = value });
    }

    /// <summary>Removes a member, an element, or an entry of a dictionary. It is no error if it is missing.</summary>
    public DocumentChange<T> Remove(Expression<Func<T, object?>> member)
    {
        // Concurrent appends can store an element of a set twice, and the class reads that as one.
        var target = DocumentMember.Of(member, _json);
        if (target is { Match: { } match, Parent: { } list } && !CollectionAccess.IsSet(list.Contract.Type))
            target = list.ElementBy(new ElementMatch(match.Pattern, number: 1));
        return Add(new ChangeStep(EditKind.Remove, target));
    }

    /// <summary>Adds to an integer. All concurrent increments count.</summary>
    /// <param name="member">The number. If it is not stored, it starts at the value that the class reads, or else at 0.</param>
    /// <param name="by">The amount, which may be negative.</param>
    /// <param name="atLeast">A guard: the smallest result that is allowed.</param>
    public DocumentChange<T> Increment(Expression<Func<T, long?>> member, long by = 1, long? atLeast = null) =>
        Add(new ChangeStep(EditKind.Increment, DocumentMember.Of(member, _json)) { By = by, AtLeast = atLeast });

    /// <summary>Adds to a decimal, without rounding. All concurrent increments count.</summary>
    /// <inheritdoc cref="Increment(Expression{Func{T, long?}}, long, long?)" path="/param"/>
    /// <exception cref="ArgumentException">The member is an integer, and the amount is not.</exception>
    public DocumentChange<T> Increment(Expression<Func<T, decimal?>> member, decimal by = 1, decimal? atLeast = null)
    {
        var target = DocumentMember.Of(member, _json);
        if (target.IsInteger && !decimal.IsInteger(by))
            throw new ArgumentException($"{target.Pointer} is an integer, so the amount cannot have a fraction.", nameof(by));

        // An integer could not read the sum 3.0.
        return Add(new ChangeStep(EditKind.Increment, target) { By = target.IsInteger ? decimal.Truncate(by) : by, AtLeast = atLeast });
    }

    /// <summary>A guard: the class must read this value before the change.</summary>
    public DocumentChange<T> Expect<TValue>(Expression<Func<T, TValue>> member, TValue value)
    {
        var target = DocumentMember.Of(member, _json);
        return Add(new ChangeStep(EditKind.Expect, target, target.Write(value)));
    }

    internal static TypedChange Of(Action<DocumentChange<T>> change, DocumentJson json)
    {
        ArgumentNullException.ThrowIfNull(change);
        var built = new DocumentChange<T>(json);
        change(built);
        var typed = new TypedChange([.. built._steps], json);
        return typed.Plain(replaces: false).IsEmpty ? throw new ArgumentException("The change has no step.", nameof(change)) : typed;
    }

    private DocumentChange<T> Add(ChangeStep step)
    {
        _steps.Add(step);
        return this;
    }
}
