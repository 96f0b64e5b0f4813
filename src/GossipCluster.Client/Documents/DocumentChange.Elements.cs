using System.Linq.Expressions;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <content>Steps that add, move and remove elements. They find an element in the collection as it was before the change.</content>
public sealed partial class DocumentChange<T>
{
    /// <summary>Adds an element at the end of a collection. A null one starts empty. All concurrent appends stay.</summary>
    public DocumentChange<T> Append<TElement>(Expression<Func<T, IEnumerable<TElement>?>> member, TElement element)
    {
        var list = CollectionOf(member);
        return Add(new ChangeStep(EditKind.Append, list, list.Element()!.Write(element)));
    }

    /// <summary>Adds an element at the start of a collection.</summary>
    public DocumentChange<T> Prepend<TElement>(Expression<Func<T, IEnumerable<TElement>?>> member, TElement element)
    {
        var list = CollectionOf(member);
        return Add(new ChangeStep(EditKind.Arrange, list, list.Element()!.Write(element)) { IsAfter = true });
    }

    /// <summary>Adds an element in front of another one, or at the end if that is missing.</summary>
    public DocumentChange<T> InsertBefore<TElement>(Expression<Func<T, TElement>> other, TElement element) =>
        Insert(ElementOf(other), element, isAfter: false);

    /// <summary>Adds an element behind another one, or at the end if that is missing.</summary>
    public DocumentChange<T> InsertAfter<TElement>(Expression<Func<T, TElement>> other, TElement element) =>
        Insert(ElementOf(other), element, isAfter: true);

    /// <summary>Moves an element in front of another one. If either is missing, nothing moves.</summary>
    public DocumentChange<T> MoveBefore(Expression<Func<T, object?>> element, Expression<Func<T, object?>> other) =>
        Move(ElementOf(element), ElementOf(other), isAfter: false);

    /// <summary>Moves an element behind another one. If either is missing, nothing moves.</summary>
    public DocumentChange<T> MoveAfter(Expression<Func<T, object?>> element, Expression<Func<T, object?>> other) =>
        Move(ElementOf(element), ElementOf(other), isAfter: true);

    /// <summary>Makes an element the first. It is no error if it is missing.</summary>
    public DocumentChange<T> MoveToStart(Expression<Func<T, object?>> element) => Move(ElementOf(element), other: null, isAfter: true);

    /// <summary>Makes an element the last. It is no error if it is missing.</summary>
    public DocumentChange<T> MoveToEnd(Expression<Func<T, object?>> element) => Move(ElementOf(element), other: null, isAfter: false);

    /// <summary>Removes all elements that meet a condition, such as <c>tag => tag == "new"</c> or <c>line => line.Id == id</c>.</summary>
    /// <exception cref="ArgumentException">The condition has more than <c>==</c> and <c>&amp;&amp;</c>.</exception>
    public DocumentChange<T> RemoveAll<TElement>(
        Expression<Func<T, IEnumerable<TElement>?>> member, Expression<Func<TElement, bool>> condition)
    {
        ArgumentNullException.ThrowIfNull(condition);
        return Add(new ChangeStep(EditKind.Remove, CollectionOf(member).ElementWhere(condition)!));
    }

    private DocumentChange<T> Insert(DocumentMember other, object? element, bool isAfter) =>
        Add(new ChangeStep(EditKind.Arrange, other.Parent!, other.Write(element)) { Neighbour = other, IsAfter = isAfter });

    private DocumentChange<T> Move(DocumentMember element, DocumentMember? other, bool isAfter)
    {
        if (other is not null && other.Parent!.Pointer != element.Parent!.Pointer)
            throw new ArgumentException($"An element cannot move from {element.Parent.Pointer} to {other.Parent.Pointer}.", nameof(other));
        return Add(new ChangeStep(EditKind.Arrange, element.Parent!) { Moved = element, Neighbour = other, IsAfter = isAfter });
    }

    private DocumentMember CollectionOf(LambdaExpression member)
    {
        var found = DocumentMember.Of(member, _json);
        if (found.Element() is not null) return found;
        throw new ArgumentException($"'{member}' is not serialized as a collection.", nameof(member));
    }

    private DocumentMember ElementOf(LambdaExpression element) => DocumentMember.Of(element, _json) is { Match: not null } found
        ? found
        : throw new ArgumentException($"'{element}' names no element. End it like Lines.First(line => line.Id == id).", nameof(element));
}
