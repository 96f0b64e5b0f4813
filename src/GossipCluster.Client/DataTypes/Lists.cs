using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client;

public sealed partial class GossipClusterClient
{
    /// <inheritdoc/>
    public ListType Lists => new(this, "lists");
}

public partial class Operation
{
    /// <summary>Starts a change to a list. Add the elements to the result.</summary>
    public static ListOperation List() => new();
}

/// <summary>Changes to one list, applied together. Removes come first.</summary>
public sealed class ListOperation : Operation
{
    internal ListOperation()
        : base(new JsonObject())
    {
    }

    /// <summary>Adds elements at the end.</summary>
    public ListOperation Append(params IEnumerable<string> elements) => With("append", elements);

    /// <summary>Adds elements at the start. All prepended elements of one operation keep the order in which they are given.</summary>
    public ListOperation Prepend(params IEnumerable<string> elements) => With("prepend", elements);

    /// <summary>Removes every element that has one of these values. A value that is not in the list is no error.</summary>
    public new ListOperation Remove(params IEnumerable<string> values) => With("remove_all", values);

    private ListOperation With(string list, IEnumerable<string> elements)
    {
        AddTo(list, elements.Select(element => (JsonNode)element));
        return this;
    }
}

/// <summary>Lists of one bucket type. They grow at their ends, and all concurrent adds stay.</summary>
/// <remarks>Writes that one client awaits one after another keep their order. Between clients, their clocks decide.</remarks>
public class ListType(IGossipCluster client, string bucketType) : BucketType<IReadOnlyList<string>>(client, bucketType, Parse, [])
{
    /// <summary>Adds one element at the end.</summary>
    public Task<Written<IReadOnlyList<string>>> AppendAsync(
        string bucket, string? key, string element, WriteOptions? options = null, CancellationToken cancel = default) =>
        UpdateAsync(bucket, key, Operation.List().Append(element), options, cancel);

    /// <summary>Adds one element at the start.</summary>
    public Task<Written<IReadOnlyList<string>>> PrependAsync(
        string bucket, string? key, string element, WriteOptions? options = null, CancellationToken cancel = default) =>
        UpdateAsync(bucket, key, Operation.List().Prepend(element), options, cancel);

    /// <summary>Removes every element with this value; with <see cref="WriteOptions.Context"/>, only those that it covers.</summary>
    public Task<Written<IReadOnlyList<string>>> RemoveAsync(
        string bucket, string key, string value, WriteOptions? options = null, CancellationToken cancel = default) =>
        UpdateAsync(bucket, key, Operation.List().Remove(value), options, cancel);

    /// <summary>Adds and removes elements in one write.</summary>
    public Task<Written<IReadOnlyList<string>>> UpdateAsync(
        string bucket, string? key, ListOperation change, WriteOptions? options = null, CancellationToken cancel = default) =>
        WriteAsync(bucket, key, change, options, cancel);

    /// <summary>Reads some elements by their ranks.</summary>
    public Task<ValuePart<string>> ReadPartAsync(
        string bucket, string key, PartRange range, ReadOptions? options = null, CancellationToken cancel = default) =>
        ReadPartAsAsync(bucket, key, range, RegisterType.Parse, options, cancel);

    private static IReadOnlyList<string> Parse(JsonElement json) => [.. json.EnumerateArray().Select(RegisterType.Parse)];
}
