using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.Loader;
using GossipCluster.Client;

namespace GossipCluster.Benchmarks.Compare;

/// <summary>Edits that run with the client of any version since 0.5. Each takes a key, and creates its document at the first use.</summary>
internal static class ClientEdits
{
    /// <summary>Loads this class again, bound to the client in the folder of a node, and calls one of its methods.</summary>
    public static Func<string, CancellationToken, Task> Load(string folder, string method, Uri[] nodes, string? token)
    {
        var assembly = new VersionContext(folder).LoadFromAssemblyPath(typeof(ClientEdits).Assembly.Location);
        var create = assembly.GetType(typeof(ClientEdits).FullName!)!.GetMethod(method)!;
        return (Func<string, CancellationToken, Task>)create.Invoke(null, [nodes, token])!;
    }

    public static Func<string, CancellationToken, Task> OfMember(Uri[] nodes, string? token) =>
        Of(nodes, token, lines: 3, order => order.Views++);

    public static Func<string, CancellationToken, Task> OfElement(Uri[] nodes, string? token) =>
        Of(nodes, token, lines: 1000, order => order.Lines[Random.Shared.Next(order.Lines.Count)].Quantity++);

    public static Func<string, CancellationToken, Task> OfIncrement(Uri[] nodes, string? token)
    {
        var documents = DocumentsOf(nodes, token);
        var created = new ConcurrentDictionary<string, Lazy<Task>>();
        return async (key, cancel) =>
        {
            await created.GetOrAdd(key, _ => new(() => documents.PutAsync("edits", key, new Order()))).Value;
            await documents.IncrementAsync<Order>("edits", key, order => order.Views, cancel: cancel);
        };
    }

    private static DocumentType DocumentsOf(Uri[] nodes, string? token)
    {
        var options = new GossipClusterClientOptions { Nodes = nodes, Token = token, RequestTimeout = TimeSpan.FromMinutes(1) };
        return new GossipClusterClient(options).Documents;
    }

    private static Func<string, CancellationToken, Task> Of(Uri[] nodes, string? token, int lines, Action<Order> edit)
    {
        var documents = DocumentsOf(nodes, token);
        var initial = new Order { Lines = [.. Enumerable.Range(1, lines).Select(id => new Line { Id = id })] };
        return async (key, cancel) =>
        {
            var edited = await documents.EditAsync("edits", key, edit, cancel: cancel);
            if (!edited.Exists) await documents.PutAsync("edits", key, initial, cancel: cancel);
        };
    }

    private sealed class VersionContext(string folder) : AssemblyLoadContext
    {
        protected override Assembly? Load(AssemblyName assemblyName) =>
            assemblyName.Name == "GossipCluster.Client" ? LoadFromAssemblyPath(Path.Combine(folder, "GossipCluster.Client.dll")) : null;
    }

    private sealed class Order
    {
        public string Customer { get; set; } = "Ann Miller";

        public Address Address { get; set; } = new("Main Street 1", "Ulm");

        public int Views { get; set; }

        public List<Line> Lines { get; set; } = [];
    }

    private sealed record Address(string Street, string City);

    private sealed class Line
    {
        public int Id { get; set; }

        public string Item { get; set; } = "green tea";

        public int Quantity { get; set; }
    }
}
