using System.Runtime.CompilerServices;
using System.Text.Json;

namespace GossipCluster.Client;

/// <summary>Runs the callback of an edit on the object of a document.</summary>
internal static class ObjectEdit
{
    public static Func<T, T> InPlace<T>(Action<T> edit)
    {
        ArgumentNullException.ThrowIfNull(edit);
        if (edit.Method.IsDefined(typeof(AsyncStateMachineAttribute), inherit: false))
            throw new ArgumentException("The callback must not be async: changes after its first await would be lost.", nameof(edit));
        return document =>
        {
            edit(document);
            return document;
        };
    }

    /// <summary>Edits the stored document, or else a copy of the initial object. Errors name the <paramref name="place"/>.</summary>
    public static (T Edited, DocumentDifference Difference) Run<T>(
        JsonElement? stored, T? initial, Func<T, T> edit, DocumentJson json, string place)
        where T : class
    {
        var tracked = new TrackedObject<T>(stored, initial, json, place);
        var document = tracked.Value;
        var edited = edit(document) ?? throw new InvalidOperationException("The edit has returned null. To delete, use DeleteAsync.");
        if (!ReferenceEquals(edited, document) && IsMemberOf(document, edited, json))
            throw new InvalidOperationException("The edit has returned a member of the document. Use braces: x => { x.Parent = y; }");

        return (edited, tracked.DifferenceTo(edited));
    }

    /// <summary>For <c>item => item.Parent = other</c>, the compiler chooses the overload that would store the other item.</summary>
    private static bool IsMemberOf<T>(T document, T edited, DocumentJson json)
        where T : class => json.ContractOf(typeof(T)).Properties
        .Any(property => property.PropertyType.IsInstanceOfType(edited) && ReferenceEquals(property.Get?.Invoke(document), edited));
}
