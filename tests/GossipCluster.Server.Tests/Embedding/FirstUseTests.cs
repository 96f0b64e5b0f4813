using System.Reflection;
using System.Runtime.Loader;
using GossipCluster.Node.Embedding;

namespace GossipCluster.Node.Tests.Embedding;

/// <summary>Other tests have registered the modules for this process. An application has not, so this loads the product again.</summary>
public sealed class FirstUseTests
{
    [Fact]
    public void An_index_of_documents_can_be_declared_before_any_node_has_run()
    {
        var embedded = new NewProcess().LoadFromAssemblyName(typeof(DeclaredType).Assembly.GetName());
        var declaration = embedded.GetType(typeof(BucketTypeDeclaration).FullName!)!;
        var orders = Activator.CreateInstance(declaration, "orders", "document");
        ((ICollection<string>)declaration.GetProperty(nameof(BucketTypeDeclaration.Indexes))!.GetValue(orders)!).Add("/customer");
        var declarations = Array.CreateInstance(declaration, 1);
        declarations.SetValue(orders, 0);
        List<string> errors = [];

        var readAll = embedded.GetType(typeof(DeclaredType).FullName!)!.GetMethod(nameof(DeclaredType.ReadAll))!;
        var declared = readAll.Invoke(obj: null, [declarations, errors]);

        Assert.Empty(errors);
        Assert.Single((System.Collections.IEnumerable)declared!);
    }

    private sealed class NewProcess : AssemblyLoadContext
    {
        protected override Assembly? Load(AssemblyName assemblyName) =>
            assemblyName.Name!.StartsWith("GossipCluster.", StringComparison.Ordinal)
                ? LoadFromAssemblyPath(Path.Combine(AppContext.BaseDirectory, $"{assemblyName.Name}.dll"))
                : null;
    }
}
