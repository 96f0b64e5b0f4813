using System.Diagnostics;
using System.Reflection;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>Compiles blueprints into one assembly, with the compiler and the source generator of the SDK.</summary>
internal static class ClassCompiler
{
    private const string Usings = """
        using System;
        using System.Collections.Generic;
        using System.Linq;
        using System.Text.Json;
        using System.Text.Json.Serialization;
        using GossipCluster.Client;
        using GossipCluster.Offline.Tests.Laws;
        using static GossipCluster.Offline.Tests.Laws.Samples;
        """;

    public static async Task<GeneratedClass[]> CompileAsync(IReadOnlyList<Blueprint> blueprints, string folder, CancellationToken cancel)
    {
        var file = Path.Combine(folder, $"Generated{Guid.NewGuid():N}");
        string[] source =
        [
            Usings,
            $"namespace Newer {{ {Blueprint.Newer(Traits.Types)} }}",
            $"namespace Older {{ {Blueprint.Older(Traits.Types)} }}",
            .. blueprints.Select((blueprint, place) => blueprint.ToSource(NameAt(place))),
        ];
        await File.WriteAllLinesAsync($"{file}.cs", source, cancel);
        await File.WriteAllLinesAsync($"{file}.rsp", ArgumentsFor(file), cancel);

        var start = new ProcessStartInfo("dotnet", [Setting("Compiler"), $"@{file}.rsp"])
        {
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        using var compiler = Platform.Start(start);
        var errors = await compiler.StandardOutput.ReadToEndAsync(cancel);
        await compiler.WaitForExitAsync(cancel);
        Assert.True(compiler.ExitCode == 0, errors);

        var assembly = Assembly.Load(await File.ReadAllBytesAsync($"{file}.dll", cancel));
        return [.. blueprints.Select((_, place) => Create(assembly.GetType($"Newer.{NameAt(place)}.Entry")!))];

        static GeneratedClass Create(Type entry) => (GeneratedClass)entry.GetMethod("Create")!.Invoke(null, parameters: null)!;
    }

    private static string NameAt(int place) => FormattableString.Invariant($"Class{place}");

    private static string Setting(string name) =>
        typeof(ClassCompiler).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == name).Value!;

    private static IEnumerable<string> ArgumentsFor(string file)
    {
        var pack = Setting("TargetingPack");
        var references = Directory.GetFiles(Path.Combine(pack, "ref"), "*.dll", SearchOption.AllDirectories)
            .Append(typeof(DocumentType).Assembly.Location)
            .Append(typeof(ClassCompiler).Assembly.Location);
        var generator = Path.Combine(pack, "analyzers", "dotnet", "cs", "System.Text.Json.SourceGeneration.dll");
        return
        [
            "-nologo", "-target:library", "-nullable:enable", "-warn:0", "-utf8output", $"-out:\"{file}.dll\"", $"\"{file}.cs\"",
            $"-analyzer:\"{generator}\"", .. references.Select(reference => $"-reference:\"{reference}\""),
        ];
    }
}
