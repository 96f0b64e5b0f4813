using System.Text.Json;
using GossipCluster.Cli.Writing;

namespace GossipCluster.Cli.Backup;

/// <summary>How one key of a backup is written into a cluster that is in use, by <c>restore-keys</c> or <c>show --put</c>.</summary>
internal sealed class KeyPlan
{
    private const string LargeValue = "the very large value";

    private readonly Write _write;
    private readonly KeyContent _key;

    // A creation keeps these parts only if it finds that the key exists.
    private readonly IReadOnlyList<string> _kept;

    private KeyPlan(Write write, KeyContent key, params IReadOnlyList<string> kept)
    {
        _write = write;
        _key = key;
        _kept = kept;
    }

    private enum Write
    {
        Nothing,
        Replace,
        Create,
        CreateDocument,
        Merge,
    }

    public static KeyPlan Replace(KeyContent key) => new(Write.Replace, key);

    /// <summary>Writes the key only if it is missing.</summary>
    public static KeyPlan Create(KeyContent key) => new(Write.Create, key, key.Parts is null ? "the value" : LargeValue);

    /// <summary>Adds what a <see cref="MergePlan"/> allows. A very large key cannot be compared, so it is only created.</summary>
    /// <param name="key">The key in the backup.</param>
    /// <param name="present">Its value in the cluster: null if it is missing, and undefined if it is too large to read.</param>
    public static KeyPlan Merge(KeyContent key, JsonElement? present)
    {
        if (key.Parts is not null || present is { ValueKind: JsonValueKind.Undefined })
            return present is null ? Create(key) : new(Write.Nothing, key, LargeValue);

        var merge = new MergePlan(key, present);
        return merge.Writes switch
        {
            null => new(Write.Nothing, key, merge.Kept),
            { Datatype: "document" } => new(Write.CreateDocument, key, "the document"),
            var part => new(Write.Merge, part, merge.Kept),
        };
    }

    /// <summary>Returns the parts that keep their present values, such as <c>the counter 'visits'</c>.</summary>
    /// <exception cref="CommandException">The cluster refuses the value, or does not answer.</exception>
    public async Task<IReadOnlyList<string>> ApplyAsync(KeyWriter writer, CancellationToken cancel)
    {
        switch (_write)
        {
            case Write.Create:
                return await writer.TryCreateAsync(_key, cancel) ? [] : _kept;
            case Write.CreateDocument:
                return await writer.CreateDocumentAsync(_key, cancel) ? [] : _kept;
            case Write.Replace:
                await writer.ReplaceAsync(_key, cancel);
                break;
            case Write.Merge:
                await writer.MergeAsync(_key, cancel);
                break;
        }

        return _kept;
    }
}
