using System.Collections.Immutable;
using System.Linq.Expressions;
using GossipCluster.Client;
using GossipCluster.Client.Queries;

namespace GossipCluster.Extensions;

/// <summary>Some documents of a bucket, for <see cref="OfflineAccess.Only"/> and <see cref="OfflineAccess.Writing"/>.</summary>
public sealed class OfflineSelection
{
    private OfflineSelection()
    {
    }

    /// <summary>Null if it selects by <see cref="Keys"/>.</summary>
    internal Type? Class { get; private init; }

    internal ImmutableList<LambdaExpression> Predicates { get; private init; } = [];

    internal Clause Keys { get; private init; } = Clause.False;

    /// <summary>All documents of a class, which needs a <see cref="KeyPrefixAttribute"/> or a discriminator.</summary>
    public static OfflineSelection Of<T>() => new() { Class = typeof(T) };

    /// <summary>The documents of such a class that meet a condition.</summary>
    /// <param name="condition">
    /// As in a query, and for reading it needs the same index. Its variables are read for each request. If one is null or empty, as
    /// after a missing claim, the device gets 503 and the cause is logged.
    /// </param>
    public static OfflineSelection Of<T>(Expression<Func<T, bool>> condition)
    {
        ArgumentNullException.ThrowIfNull(condition);
        return Of<T>().And(condition);
    }

    /// <summary>The document with this key.</summary>
    public static OfflineSelection OfKey(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        return new OfflineSelection { Keys = Clause.OneOf(Subject.Key, Scalars.Of(key)) };
    }

    /// <summary>The documents whose keys begin with a text. End it with a separator: <c>shop-1</c> also selects <c>shop-17</c>.</summary>
    public static OfflineSelection OfKeyPrefix(string prefix)
    {
        ArgumentException.ThrowIfNullOrEmpty(prefix);
        return new OfflineSelection { Keys = new Clause.Prefix(Subject.Key, prefix) };
    }

    internal OfflineSelection And(LambdaExpression predicate) => new() { Class = Class, Predicates = Predicates.Add(predicate) };
}
