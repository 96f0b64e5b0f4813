using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>Writes objects that do not mix with concurrent ones. Where a node cannot do that, they are written member by member.</summary>
internal static class WholeObjects
{
    /// <summary>Two plain puts of different subclasses would give a document with the members of both.</summary>
    public static Task<Written<JsonElement>> PutAsync(
        IGossipCluster client, DataKey key, JsonObject document, WriteOptions options, CancellationToken cancel)
    {
        var whole = new DocumentSteps();
        whole.Replace(string.Empty, document);
        var plain = DocumentOperation.Put(document);
        return OlderNodes.SendAsync(client, form => form == StepForm.Older
            ? client.WriteJsonAsync(key, plain, options, cancel)
            : WriteAsync(client, key, whole, () => plain, options, cancel));
    }

    public static Task<Written<JsonElement>> EditAsync(
        IGossipCluster client, DataKey key, DocumentSteps steps, WriteOptions options, CancellationToken cancel) =>
        WriteAsync(client, key, steps, () => WithSets(steps), options, cancel);

    /// <summary>A whole object has the size limit of an array.</summary>
    private static async Task<Written<JsonElement>> WriteAsync(
        IGossipCluster client, DataKey key, DocumentSteps steps, Func<Operation> plain, WriteOptions options, CancellationToken cancel)
    {
        try
        {
            return await client.WriteJsonAsync(key, DocumentOperation.Edit(steps), options, cancel);
        }
        catch (GossipClusterException large) when (
            large.Status == HttpStatusCode.RequestEntityTooLarge && steps.Json.ContainsKey(EditGrammar.NameOf(EditKind.Replace)))
        {
            return await client.WriteJsonAsync(key, plain(), large.MayHaveBeenApplied ? SameWrite(large) : options, cancel);
        }

        WriteOptions SameWrite(GossipClusterException failed) => options with { IdempotencyKey = failed.IdempotencyKey };
    }

    private static Operation WithSets(DocumentSteps steps)
    {
        var plain = new DocumentSteps();
        var replace = EditGrammar.NameOf(EditKind.Replace);
        foreach (var (name, part) in steps.Json.Where(part => part.Key != replace)) plain.Json[name] = part!.DeepClone();
        foreach (var (pointer, value) in steps.Json[replace]!.AsObject()) plain.Set(pointer, value);
        return DocumentOperation.Edit(plain);
    }
}
