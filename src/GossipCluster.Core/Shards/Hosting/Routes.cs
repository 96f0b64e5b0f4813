using System.Diagnostics;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>Where a message or an effect comes from, and which replica it concerns.</summary>
public readonly record struct Arrival(NodeName From, ReplicaAddress Replica)
{
    /// <summary>The size of a message of a replica or of its auditor.</summary>
    internal int Bytes { get; init; }

    /// <summary>The most that the sender's monotonic clock can be ahead of this node's. May be negative.</summary>
    internal TimeSpan ClockAhead { get; init; }

    /// <summary>Traces a forwarded write; null if it is not traced.</summary>
    internal IWriteTrace? Trace { get; init; }
}

/// <summary>Passes each message and effect to the parts that handle its type. A part ignores answers to the calls of others.</summary>
public sealed class Routes
{
    private readonly List<(Type Type, Action<Arrival, object> Handle)> _routes = [];
    private readonly Dictionary<Type, Action<Arrival, object>[]> _handlers = [];

    /// <summary>Adds a handler for a type and its subtypes. Handlers run in the order in which they were added.</summary>
    public void On<T>(Action<Arrival, T> handle) => _routes.Add((typeof(T), (arrival, input) => handle(arrival, (T)input)));

    internal bool Handles(Type type) => HandlersOf(type).Length > 0;

    internal void Deliver(in Arrival arrival, object input)
    {
        var handlers = HandlersOf(input.GetType());
        if (handlers.Length == 0) throw new UnreachableException($"No part of the shard handles {input.GetType().Name}.");
        foreach (var handle in handlers) handle(arrival, input);
    }

    private Action<Arrival, object>[] HandlersOf(Type type) => _handlers.TryGetValue(type, out var known) ? known : Find(type);

    private Action<Arrival, object>[] Find(Type type)
    {
        Action<Arrival, object>[] found = [.. _routes.Where(route => route.Type.IsAssignableFrom(type)).Select(route => route.Handle)];
        _handlers.Add(type, found);
        return found;
    }
}
