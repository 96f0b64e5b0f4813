using System.Collections.Concurrent;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Conflicts;

namespace GossipCluster.Offline.Sync;

/// <summary>The handler of conflicts for one class.</summary>
/// <param name="Class">The class.</param>
/// <param name="Served">That class and its listed subclasses, by the names that steps have.</param>
/// <param name="KeyPrefix">Empty if the class has none.</param>
/// <param name="Resolve">Returns null if the application gives no result.</param>
internal sealed record ConflictHandler(
    Type Class, IReadOnlyList<string> Served, string KeyPrefix, Func<DocumentConflict, Resolution?> Resolve);

/// <summary>Finds the handler for a step. The step may be older than the application, whose class has got another name since.</summary>
internal sealed class ConflictHandlers
{
    private readonly ConcurrentDictionary<Type, ConflictHandler> _byClass = new();

    public bool IsEmpty => _byClass.IsEmpty;

    public void Set(ConflictHandler handler) => _byClass[handler.Class] = handler;

    public ConflictHandler? For(Step step) => step.Class is { } name && !IsEmpty ? For(name) ?? ForRenamed(name, step.Key) : null;

    /// <summary>The handler of a class, or else of its nearest base class.</summary>
    public ConflictHandler? For(string name) =>
        _byClass.Values.Where(handler => handler.Served.Contains(name, StringComparer.Ordinal)).MinBy(one => one.Served.Count);

    private static string WithoutNamespace(string name) =>
        name.Contains('[', StringComparison.Ordinal) ? name : name[(name.LastIndexOfAny(['.', '+']) + 1)..];

    private ConflictHandler? ForRenamed(string name, string key)
    {
        var possible = _byClass.Values.Where(handler => key.StartsWith(handler.KeyPrefix, StringComparison.Ordinal)).ToList();
        var namesakes = possible.FindAll(handler => handler.Served.Any(served => WithoutNamespace(served) == WithoutNamespace(name)));
        return namesakes is [var only] ? only : possible.Where(handler => handler.KeyPrefix.Length > 0).MaxBy(one => one.Served.Count);
    }
}
