using System.Runtime.InteropServices;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests.Images;

/// <summary>The folder <c>/app</c> of the image.</summary>
/// <remarks>
/// It is built as in the Dockerfile: the COPY instructions fill an empty folder, and the RUN instructions build there.
/// If <see cref="ImageBuild"/> has done that already, it is a copy of the result.
/// </remarks>
internal static class ImageFiles
{
    public static async Task<string> MakeAsync(Dockerfile dockerfile, string folder)
    {
        var app = Path.Combine(folder, "app");
        if (Environment.GetEnvironmentVariable(ImageBuild.Variable) is { } built) Copy(built, app);
        else await BuildAsync(dockerfile, Path.Combine(folder, "source"), app);
        return app;
    }

    public static async Task BuildAsync(Dockerfile dockerfile, string source, string app)
    {
        var ignored = File.ReadAllLines(Repository.PathOf(".dockerignore"));
        foreach (var instruction in dockerfile.Instructions.Where(instruction => instruction.Stage == 0))
        {
            var words = instruction.Arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (instruction.Name == "COPY")
            {
                foreach (var from in words[..^1])
                {
                    Assert.Contains($"!{from.Split('/')[0]}", ignored);
                    var to = words[^1].EndsWith('/') ? Path.Combine(source, words[^1], Path.GetFileName(from)) : Path.Combine(source, words[^1]);
                    Copy(Repository.PathOf(from), to);
                }
            }
            else if (instruction.Name == "RUN")
            {
                var script = instruction.Arguments.Replace("/app", app, StringComparison.Ordinal);
                var environment = Environment.GetEnvironmentVariables().Cast<System.Collections.DictionaryEntry>()
                    .Where(variable => !((string)variable.Key).StartsWith("MSBuild", StringComparison.OrdinalIgnoreCase))
                    .ToDictionary(variable => (string)variable.Key, variable => (string)variable.Value!, StringComparer.Ordinal);
                environment["TARGETARCH"] = RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "amd64";
                await Command.SucceedAsync(Platform.Shell(script), source, environment);
            }
        }
    }

    private static void Copy(string from, string to)
    {
        if (File.Exists(from))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(to)!);
            File.Copy(from, to, overwrite: true);
            return;
        }

        foreach (var file in Directory.EnumerateFiles(from)) Copy(file, Path.Combine(to, Path.GetFileName(file)));
        foreach (var folder in Directory.EnumerateDirectories(from).Where(folder => Path.GetFileName(folder) is not ("bin" or "obj")))
            Copy(folder, Path.Combine(to, Path.GetFileName(folder)));
    }
}
