using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace GossipCluster.Node.Tests.Released;

/// <summary>Implements any interface with one function.</summary>
[SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from this class.")]
internal class Proxy : DispatchProxy
{
    private Func<MethodInfo, object?[], object?> _answer = null!;

    public static object Of(Type type, Func<MethodInfo, object?[], object?> answer)
    {
        var proxy = (Proxy)Create(type, typeof(Proxy));
        proxy._answer = answer;
        return proxy;
    }

    public static T Of<T>(Func<MethodInfo, object?[], object?> answer) => (T)Of(typeof(T), answer);

    /// <summary>Passes all calls on to a collection, and reports each name that is looked up in it.</summary>
    public static T Watching<T>(T collection, Action<string> read) => Of<T>((method, arguments) =>
    {
        if (arguments is [string name, ..]) read(name);
        return method.Invoke(collection, arguments);
    });

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => _answer(targetMethod!, args!);
}
