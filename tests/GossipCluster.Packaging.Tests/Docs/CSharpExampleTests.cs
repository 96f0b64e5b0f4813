using Microsoft.CodeAnalysis;

namespace GossipCluster.Packaging.Tests.Docs;

public sealed class CSharpExampleTests
{
    public static TheoryData<string> Pages => [.. Page.All.Where(page => page.BlocksIn("csharp").Count > 0).Select(page => page.Name)];

    [Slow]
    [Theory]
    [MemberData(nameof(Pages))]
    public void Every_block_compiles_as_a_whole_program_without_warnings(string name)
    {
        var page = Page.Of(name);

        var problems = page.BlocksIn("csharp")
            .SelectMany(block => CSharpExample.Compile(page, block).GetDiagnostics(TestContext.Current.CancellationToken))
            .Where(problem => problem.Severity >= DiagnosticSeverity.Warning);

        Assert.All(problems, problem => Assert.Fail(problem.ToString()));
    }
}
