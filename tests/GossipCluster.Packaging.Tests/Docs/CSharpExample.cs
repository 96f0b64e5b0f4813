using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace GossipCluster.Packaging.Tests.Docs;

/// <summary>Compiles a block as <c>Program.cs</c> of a new project. It can use the assemblies of these tests.</summary>
internal static class CSharpExample
{
    private const string ConsoleUsings = "System System.Collections.Generic System.IO System.Linq System.Net.Http System.Threading "
        + "System.Threading.Tasks";

    private const string HostUsings = "Microsoft.Extensions.Configuration Microsoft.Extensions.DependencyInjection "
        + "Microsoft.Extensions.Hosting Microsoft.Extensions.Logging";

    private const string WebUsings = "System.Net.Http.Json Microsoft.AspNetCore.Builder Microsoft.AspNetCore.Hosting "
        + "Microsoft.AspNetCore.Http Microsoft.AspNetCore.Routing";

    private static readonly MetadataReference[] References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(file => file != typeof(CSharpExample).Assembly.Location && Path.GetFileName(file) != "gossip.dll")
            .Select(file => MetadataReference.CreateFromFile(file)),
    ];

    // These two warnings say that a library was built for an older version of another one. The SDK also turns them off.
    private static readonly CSharpCompilationOptions Options = new(
        OutputKind.ConsoleApplication,
        nullableContextOptions: NullableContextOptions.Enable,
        specificDiagnosticOptions: [new("CS1701", ReportDiagnostic.Suppress), new("CS1702", ReportDiagnostic.Suppress)]);

    public static CSharpCompilation Compile(Page page, string block)
    {
        var usings = string.Concat(ImplicitUsingsOf(block).Split(' ').Select(name => $"global using {name};"));
        SyntaxTree[] files = [CSharpSyntaxTree.ParseText(block, path: page.Name), CSharpSyntaxTree.ParseText(usings)];
        return CSharpCompilation.Create("Example", files, References, Options);
    }

    /// <summary>Writes the program of a block over the last of that name. Returns the arguments of <c>dotnet</c> that run it.</summary>
    public static string[] Build(Page page, string block, string name) => Build(Compile(page, block), name);

    /// <summary>The same for a program that is already compiled.</summary>
    public static string[] Build(CSharpCompilation compiled, string name)
    {
        // The program must be beside the tests to use their libraries.
        var tests = typeof(CSharpExample).Assembly.Location;
        var program = Path.Combine(AppContext.BaseDirectory, $"{name}.dll");
        using var file = File.Create(program);
        var emitted = compiled.Emit(file, cancellationToken: TestContext.Current.CancellationToken);
        Assert.True(emitted.Success, string.Join('\n', emitted.Diagnostics));
        return
        [
            "exec", "--runtimeconfig", Path.ChangeExtension(tests, "runtimeconfig.json"),
            "--depsfile", Path.ChangeExtension(tests, "deps.json"), program,
        ];
    }

    /// <summary>Those of the template that a reader would choose: web, app host or console.</summary>
    private static string ImplicitUsingsOf(string block) =>
        block.Contains("WebApplication.", StringComparison.Ordinal) ? $"{ConsoleUsings} {HostUsings} {WebUsings}"
        : block.Contains("DistributedApplication.", StringComparison.Ordinal) ? $"{ConsoleUsings} Aspire.Hosting"
        : ConsoleUsings;
}
