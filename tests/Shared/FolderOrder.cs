using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using ArchUnitNET.Loader;

namespace GossipCluster.Tests;

/// <summary>Holds the folders of an assembly, which are its namespaces, in an order in which each uses only itself and those before it. So there is no cycle.</summary>
internal static class FolderOrder
{
    /// <param name="assembly">The assembly, whose name is its root namespace.</param>
    /// <param name="order">All folders with types in them, lowest first. A folder that is not named belongs to its parent. "." is the project's own folder.</param>
    /// <returns>One line for each use against the order: "folder uses folder: type uses type".</returns>
    public static IReadOnlyList<string> ViolationsIn(Assembly assembly, params string[] order) =>
        ViolationsIn(assembly.GetName().Name!, assembly, order);

    /// <summary>The same for an assembly with another root namespace than its name.</summary>
    public static IReadOnlyList<string> ViolationsIn(string root, Assembly assembly, params string[] order)
    {
        var types = new ArchLoader().LoadAssembly(assembly).Build().Types;
        var unknown = types.Where(type => IsBelow(root, type.Namespace?.FullName) && PlaceOf(type.Namespace.FullName, root, order) < 0).Select(type => $"{type.FullName} is in no folder of the order");
        var upward =
            from type in types
            let user = PlaceOf(type.Namespace?.FullName, root, order)
            where user >= 0
            from used in type.Dependencies.Select(dependency => dependency.Target).Distinct()
            // ArchUnitNET gives the type parameter of a lambda the namespace of any other one with the same name.
            where !used.IsGenericParameter
            let place = PlaceOf(used.Namespace?.FullName, root, order)
            where place > user
            orderby user, place
            select $"{order[user]} uses {order[place]}: {type.Name} uses {used.Name}";

        return [.. unknown, .. upward];
    }

    private static int PlaceOf(string? name, string root, string[] order)
    {
        for (; IsBelow(root, name); name = name[..name.LastIndexOf('.')])
        {
            if (Array.IndexOf(order, name[(root.Length + 1)..]) is >= 0 and var place) return place;
        }

        return name == root ? Array.IndexOf(order, ".") : -1;
    }

    private static bool IsBelow(string root, [NotNullWhen(true)] string? name) => name?.StartsWith($"{root}.", StringComparison.Ordinal) == true;
}
