using System.Reflection;

namespace GossipCluster.EndToEnd.Tests.Offline;

/// <summary>The programs that are built with these tests. The project file names their paths.</summary>
internal static class BuiltProgram
{
    public static string PathOf(string name) =>
        typeof(BuiltProgram).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == name).Value!;
}
