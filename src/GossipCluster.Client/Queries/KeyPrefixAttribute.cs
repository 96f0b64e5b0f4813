using System.Reflection;
using System.Runtime.CompilerServices;

namespace GossipCluster.Client;

/// <summary>Tells the documents of a class from the others in their bucket: their keys begin with this text, and no others do.</summary>
/// <remarks>Queries, indexes, watches and migrations of the class see only these keys. Using it with another key throws.</remarks>
/// <param name="prefix">Such as <c>ticket/</c>. A subclass inherits it, and can make it longer.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
public sealed class KeyPrefixAttribute(string prefix) : Attribute
{
    private static readonly ConditionalWeakTable<Type, string?> Known = [];

    /// <summary>The text with which the keys begin.</summary>
    public string Prefix { get; } = prefix ?? throw new ArgumentNullException(nameof(prefix));

    /// <summary>Null if neither the class nor a base class has the attribute.</summary>
    internal static string? Of(Type type) => Known.GetOrAdd(type, Find);

    /// <summary>Under another key, a document would escape the queries and unique indexes of its class.</summary>
    internal static void Require(string? key, object? document)
    {
        if (document is not null) RequireFor(document.GetType(), key);
    }

    /// <summary>Checks the key now, and again after the edit, which can return a subclass with a longer prefix.</summary>
    internal static Func<T, T> Guard<T>(string key, Func<T, T> edit)
    {
        RequireFor(typeof(T), key);
        return document =>
        {
            var edited = edit(document);
            Require(key, edited);
            return edited;
        };
    }

    /// <summary>Another key names a document of another class, which a read would misread and a change would corrupt.</summary>
    internal static void RequireFor(Type type, string? key)
    {
        if (Of(type) is not { Length: > 0 } prefix) return;
        if (key?.StartsWith(prefix, StringComparison.Ordinal) == true) return;

        var given = key is null ? "A generated key" : $"'{key}'";
        throw new ArgumentException($"The key of a {type.Name} must begin with its [KeyPrefix] '{prefix}'. {given} does not.", nameof(key));
    }

    private static string? Find(Type type)
    {
        var own = type.GetCustomAttribute<KeyPrefixAttribute>()?.Prefix;
        var inherited = type.BaseType is { } parent ? Of(parent) : null;
        if (own is null || inherited is null || own.StartsWith(inherited, StringComparison.Ordinal)) return own ?? inherited;

        throw new InvalidOperationException(
            $"The [KeyPrefix] of {type.Name} must begin with '{inherited}'. Otherwise, queries of its base class would miss it.");
    }
}
