using System.Linq.Expressions;

namespace GossipCluster.Client;

/// <summary>Changes to members of one document, applied together. The document and the objects above the members must exist.</summary>
/// <remarks>
/// <see cref="Expect"/> and the bound of <see cref="Increment"/> are guards. A change with a guard needs a majority of the key's
/// primaries. If a guard fails, nothing is changed, and the write throws with <see cref="GossipClusterException.IsConditionFailed"/>.
/// </remarks>
/// <typeparam name="T">The class of the document.</typeparam>
public sealed class DocumentChange<T>
{
    private readonly DocumentJson _json;
    private readonly DocumentSteps _steps = new();

    private DocumentChange(DocumentJson json) => _json = json;

    /// <summary>Sets a member. Of concurrent sets, the later one wins.</summary>
    public DocumentChange<T> Set<TValue>(Expression<Func<T, TValue>> member, TValue value)
    {
        var target = DocumentMember.Of(member, _json);
        _steps.Set(target.Pointer, target.Write(value));
        return this;
    }

    /// <summary>Removes a member, or an entry of a dictionary. It is no error if it is missing.</summary>
    public DocumentChange<T> Remove(Expression<Func<T, object?>> member)
    {
        _steps.Remove(DocumentMember.Of(member, _json).Pointer);
        return this;
    }

    /// <summary>Adds to an integer. All concurrent increments count.</summary>
    /// <param name="member">The integer. If it is missing, it starts at 0.</param>
    /// <param name="by">The amount, which may be negative.</param>
    /// <param name="atLeast">A guard: the smallest result that is allowed.</param>
    public DocumentChange<T> Increment(Expression<Func<T, long?>> member, long by = 1, long? atLeast = null)
    {
        _steps.Increment(DocumentMember.Of(member, _json).Pointer, by, atLeast);
        return this;
    }

    /// <summary>Adds an element at the end of an array, which starts empty if it is missing. All concurrent appends stay.</summary>
    public DocumentChange<T> Append<TElement>(Expression<Func<T, IEnumerable<TElement>?>> member, TElement element)
    {
        var target = DocumentMember.Of(member, _json).Element()
            ?? throw new ArgumentException($"'{member}' is not serialized as a collection.", nameof(member));
        _steps.Append(target.Pointer, target.Write(element));
        return this;
    }

    /// <summary>A guard: the member must be stored with this value before the change.</summary>
    public DocumentChange<T> Expect<TValue>(Expression<Func<T, TValue>> member, TValue value)
    {
        var target = DocumentMember.Of(member, _json);
        _steps.Expect(target.Pointer, target.Write(value));
        return this;
    }

    internal static DocumentSteps StepsOf(Action<DocumentChange<T>> change, DocumentJson json)
    {
        ArgumentNullException.ThrowIfNull(change);
        var built = new DocumentChange<T>(json);
        change(built);
        return built._steps.IsEmpty ? throw new ArgumentException("The change has no step.", nameof(change)) : built._steps;
    }
}
