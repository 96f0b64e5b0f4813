using System.Collections.Immutable;
using System.Reflection;
using Akka.Actor;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Feeds;
using GossipCluster.Node.Tests.Http.Cluster;

namespace GossipCluster.Node.Tests.Released;

/// <summary>Makes values in which nothing is null or empty, so that an answer shows also the members that it seldom has.</summary>
internal static class Sample
{
    private static readonly object[] Simple =
    [
        true, 3, 3L, 3UL, (Int128)3, 3.0, "a", TimeSpan.FromSeconds(3), DateTimeOffset.UnixEpoch, RingStanding.Member,
        NodeName.Of("a"), Key.Of("a", "a", "a"), DotSet.Empty, new Address("akka", "a"), new MemoryCluster(8, "b").State.Ring,
        new MemoryCluster(8, "b").WithMemory(n: 1, partitionBytes: 100).Memory,
    ];

    /// <summary>A value of the type. For an interface, every method returns such a value.</summary>
    public static T Of<T>() => (T)Of(typeof(T))!;

    private static object? Of(Type type)
    {
        if (Array.Find(Simple, type.IsInstanceOfType) is { } simple) return simple;
        if (type == typeof(void) || type == typeof(FeedPosition)) return null;
        if (type.IsEnum) return Enum.GetValues(type).GetValue(0);
        if (type.IsGenericType && OfGeneric(type.GetGenericTypeDefinition(), type.GenericTypeArguments[0]) is { } wrapped) return wrapped;
        if (type.IsInterface) return Proxy.Of(type, (method, _) => Of(method.ReturnType));
        if (type.IsAbstract) return Of(type.GetNestedTypes().First(type.IsAssignableFrom));

        var constructor = type.GetConstructors().MaxBy(one => one.GetParameters().Length)
            ?? throw new NotSupportedException($"Add a value of {type} to {nameof(Sample)}.{nameof(Simple)}.");
        var value = constructor.Invoke([.. constructor.GetParameters().Select(parameter => Of(parameter.ParameterType))]);
        foreach (var property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(property => property.CanWrite))
            property.SetValue(value, Of(property.PropertyType));
        return value;
    }

    private static object? OfGeneric(Type generic, Type item) =>
        generic == typeof(Nullable<>) ? Of(item)
        : generic == typeof(ValueTask<>) ? Call(nameof(Result), item)
        : generic == typeof(ImmutableArray<>) || generic == typeof(IReadOnlyList<>) ? Call(nameof(List), item)
        : generic == typeof(IAsyncEnumerable<>) ? Call(nameof(Stream), item)
        : null;

    private static object? Call(string method, Type item) =>
        typeof(Sample).GetMethod(method, BindingFlags.NonPublic | BindingFlags.Static)!.MakeGenericMethod(item).Invoke(null, null);

    private static ValueTask<T> Result<T>() => new(Of<T>());

    private static ImmutableArray<T> List<T>() => [Of<T>()];

    private static IAsyncEnumerable<T> Stream<T>() => List<T>().ToAsyncEnumerable();
}
