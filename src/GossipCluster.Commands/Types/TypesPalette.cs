using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Commands.Data;

namespace GossipCluster.Commands.Types;

/// <summary>The commands of <c>types</c>. A bucket type defines the data type of its keys and how many copies they have.</summary>
public static class TypesPalette
{
    private static readonly CommandArgument Name = new("NAME", "Bucket type.") { IsRequired = true, Names = KnownNames.BucketTypes };
    private static readonly CommandArgument DataType = new("DATATYPE", $"The data type of its keys: {string.Join(", ", DataTypes.Names)}. It cannot be changed later.") { IsRequired = true, Choices = DataTypes.Names };
    private static readonly CommandArgument Properties = new(
        "PROPERTY=VALUE",
        "Properties, such as n_val=5 w=quorum pr=1 priority=9 atomic=true. n_val and atomic cannot be changed later. "
        + "With ttl=1800, new keys expire after 1,800 seconds; with ttl=0, a key expires only if a write gives it a ttl. "
        + "With indexes=/customer,/total, queries can find documents by these members. "
        + "Put other kinds of indexes in quotes: 'indexes=(/state,/created),lower(/email)'.")
    { IsRepeated = true };

    private static readonly CommandArgument Changes = new(
        "PROPERTY=VALUE",
        "Properties, such as w=all pw=quorum priority=9. "
        + "With retired=true, keys can only be read and deleted; retired=false reverts that. "
        + "add_indexes=/total and remove_indexes=/total keep the other indexes. "
        + "indexes=/customer,/total replaces the list of indexes, and indexes=none drops all.")
    { IsRepeated = true, IsRequired = true };
    private static readonly CommandArgument Bucket = new("--bucket", "Change only this bucket. [default: change the type and all its buckets without their own properties]");

    /// <summary>Creates the palette.</summary>
    public static CommandPalette Create() => new("types", "Shows, creates and changes bucket types.",
    [
        new("list", "Lists all bucket types with their quorums.", ListAsync),
        new("create", "Creates a bucket type and shows on how many nodes it is active.", CreateAsync, Name, DataType, Properties),
        new("set", "Changes properties of a bucket type or a bucket, and shows on how many nodes the change is active.", SetAsync, Name, Changes, Bucket),
        new("retire", "Retires a bucket type: its keys can then only be read and deleted. To revert it: gossip types set NAME retired=false", (run, cancel) => PutAsync(run, $"{PathOf(run)}/props", new JsonObject { ["retired"] = true }, "is retired", cancel), Name),
    ]);

    private static async Task<int> ListAsync(CommandRun run, CancellationToken cancel)
    {
        var types = (await run.Node.GetAsync("/types", cancel)).GetProperty("types").EnumerateArray().ToArray();
        var all = await Task.WhenAll(types.Select(async type => (await run.Node.GetAsync($"/types/{Uri.EscapeDataString(type.TextOf("name"))}/props", cancel)).GetProperty("props")));
        if (run.IsJson) run.JsonLine(new { types = types.Zip(all, (type, props) => new { name = type.TextOf("name"), props }) });
        else
        {
            run.Output.Table(
                ["name", "holds", "n_val", "r", "pr", "w", "dw", "pw", "priority", ""],
                [.. types.Zip(all, (type, props) => (IReadOnlyList<string>)
                [
                    type.TextOf("name"), props.TextOf("datatype"),
                    .. ((string[])["n_val", "r", "pr", "w", "dw", "pw", "priority"]).Select(name => props.GetProperty(name).ToString()),
                    string.Join(' ', NotesOf(props)),
                ])]);
        }

        return ExitCode.Done;
    }

    private static IEnumerable<string> NotesOf(JsonElement props)
    {
        if (props.GetProperty("retired").GetBoolean()) yield return "retired";
        if (props.TryGetProperty("atomic", out _)) yield return "atomic";
        if (props.TryGetProperty("decide", out var decide)) yield return $"decide={decide}";
        if (props.TryGetProperty("multi", out var multi)) yield return $"multi={multi}";
        if (props.TryGetProperty("indexes", out var indexes))
            yield return $"indexes={IndexNames.Join([.. indexes.EnumerateArray().Select(index => index.GetString()!)])}";
    }

    private static Task<int> CreateAsync(CommandRun run, CancellationToken cancel)
    {
        var props = PropertiesOf(run.TextsOf(Properties));
        if (props["datatype"] is { } other && other.ToString() != run.TextOf(DataType))
            throw new CommandException($"datatype={other} contradicts the data type {run.TextOf(DataType)}.", ExitCode.Usage);
        props["datatype"] = run.TextOf(DataType);
        return PutAsync(run, PathOf(run), props, "exists", cancel);
    }

    private static async Task<int> SetAsync(CommandRun run, CancellationToken cancel)
    {
        await RedisDatabases.RequireRightTypeAsync(run.Node, run.TextOf(Name)!, run.TextOf(Bucket), cancel);
        var path = run.TextOf(Bucket) is { } bucket ? $"{PathOf(run)}/buckets/{Uri.EscapeDataString(bucket)}/props" : $"{PathOf(run)}/props";
        return await PutAsync(run, path, PropertiesOf(run.TextsOf(Changes)), "is changed", cancel);
    }

    private static async Task<int> PutAsync(CommandRun run, string path, JsonObject props, string done, CancellationToken cancel)
    {
        using var answer = await run.Node.SendAsync(HttpMethod.Put, path, new JsonObject { ["props"] = props }.ToJsonString(), cancel: cancel);
        var members = (await run.Node.GetAsync("/cluster/members", cancel)).GetProperty("members").GetArrayLength();
        var nodes = answer.Headers.TryGetValues("GossipCluster-Nodes", out var active) ? int.Parse(active.First(), CultureInfo.InvariantCulture) : 0;
        var (name, bucket) = (run.TextOf(Name), run.TextOf(Bucket));
        if (run.IsJson) run.JsonLine(new { name, bucket, created = answer.StatusCode == HttpStatusCode.Created, nodes, members });
        else
        {
            var subject = bucket is null ? $"'{name}'" : $"Bucket '{bucket}' of '{name}'";
            var result = answer.StatusCode == HttpStatusCode.Created ? "is created" : done;
            run.Output.Line(string.Create(CultureInfo.InvariantCulture, $"{subject} {result}. Active on {nodes} of {members} nodes."));
            if (nodes < members) run.Output.Line("The other nodes get the change when they are reachable again.");
        }

        return ExitCode.Done;
    }

    private static string PathOf(CommandRun run) => $"/types/{Uri.EscapeDataString(run.TextOf(Name)!)}";

    /// <summary>Converts values to JSON numbers and booleans where possible. The node validates the properties.</summary>
    private static JsonObject PropertiesOf(ImmutableArray<string> texts)
    {
        var props = new JsonObject();
        foreach (var text in texts)
        {
            var at = text.IndexOf('=', StringComparison.Ordinal);
            if (at <= 0) throw new CommandException($"'{text}' is not a property. Write PROPERTY=VALUE, for example w=quorum.", ExitCode.Usage);
            var value = text[(at + 1)..];
            var name = text[..at];
            if (name is "add_indexes" or "remove_indexes" && props[name] is JsonArray earlier)
            {
                foreach (var index in IndexesOf(value)) earlier.Add(index!.DeepClone());
                continue;
            }

            props[name] = name is "indexes" or "add_indexes" or "remove_indexes" ? IndexesOf(value) : ValueOf(value);
        }

        return props;
    }

    private static JsonNode ValueOf(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number
        : bool.TryParse(text, out var truth) ? truth
        : text;

    /// <summary>Dropping all takes a word, because a shell turns <c>indexes=$key</c> into an empty list.</summary>
    private static JsonArray IndexesOf(string text)
    {
        if (text == "none") return [];

        var indexes = IndexNames.Split(text);
        if (indexes.TrueForAll(index => index.Length > 0)) return [.. indexes.Select(index => (JsonNode?)index)];
        throw new CommandException("An index is empty. Put '$key' in single quotes. To drop all indexes: indexes=none", ExitCode.Usage);
    }
}
