using System.Text.Json.Nodes;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.Writing;

/// <summary>Divides the steps that build a value into as few operations as possible.</summary>
internal sealed class ValueParts(IAsyncEnumerator<JsonNode> steps, bool hasMore) : IAsyncDisposable
{
    public bool HasMore { get; private set; } = hasMore;

    public static async Task<ValueParts> OfAsync(IAsyncEnumerable<JsonNode> steps, CancellationToken cancel)
    {
        var rest = steps.GetAsyncEnumerator(cancel);
        return new ValueParts(rest, await rest.MoveNextAsync());
    }

    public async Task<JoinedOperation> NextAsync(OperationLimits limits)
    {
        var part = new JoinedOperation(limits);
        while (HasMore && part.TryAdd(steps.Current)) HasMore = await steps.MoveNextAsync();
        return part;
    }

    public ValueTask DisposeAsync() => steps.DisposeAsync();
}
