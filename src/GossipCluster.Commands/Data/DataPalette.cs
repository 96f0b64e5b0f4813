using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;

namespace GossipCluster.Commands.Data;

/// <summary>The commands of <c>data</c>: they read and change one key at a time, and list keys and changes.</summary>
public static class DataPalette
{
    private static readonly CommandArgument Type = new(
        "TYPE",
        "Bucket type: documents, counters, sets, gsets, hlls, limits, lists, sortedsets, maps, registers, flags, or one that you created.")
    {
        IsRequired = true,
        Names = KnownNames.BucketTypes,
    };
    private static readonly CommandArgument Bucket = new("BUCKET", "Bucket.") { IsRequired = true };
    private static readonly CommandArgument Key = new("KEY", "Key.") { IsRequired = true };
    private static readonly CommandArgument Field = new(
        "FIELD",
        "For maps: the field, such as visits, or address/street for a field of the inner map address. "
        + "For documents: a pointer, such as /lines/0/price.");
    private static readonly CommandArgument Context = new(
        "--context",
        "The context from an earlier answer for the key. Only what that answer had seen is removed. "
        + "[default: read the key first, and use that context]");
    private static readonly CommandArgument AtLeast = new("--at-least", "Context from an earlier answer for the key. The read returns a value at least as new.");
    private static readonly CommandArgument Timeout = new("--timeout", "How long the node may wait for replicas. [default: the node's setting, 5s]", ArgumentKind.Duration);
    private static readonly CommandArgument TimeToLive = new(
        "--ttl",
        "The key expires after this time, counted from now; 0s for never. [default: keep the key's expiry]",
        ArgumentKind.Duration);
    private static readonly CommandArgument NewTimeToLive = new("TTL", "The time from now, such as 30m; 0s if the key shall not expire.", ArgumentKind.Duration) { IsRequired = true };
    private static readonly CommandArgument R = QuorumOption("--r", "How many replicas must answer");
    private static readonly CommandArgument PR = QuorumOption("--pr", "How many primaries must answer");
    private static readonly CommandArgument W = QuorumOption("--w", "How many copies must be acknowledged");
    private static readonly CommandArgument DW = QuorumOption("--dw", "How many copies must be on disk");
    private static readonly CommandArgument PW = QuorumOption("--pw", "How many primaries must acknowledge the write");
    private static readonly CommandArgument Regions = new(
        "--regions",
        "With all, wait for replicas in every region. With local, wait only for those in the node's own region.")
    { Choices = ["local", "all"] };
    private static readonly CommandArgument Decide = new(
        "--decide", "Make the request linearizable. It then needs a majority of the key's primaries.", ArgumentKind.Flag);
    private static readonly CommandArgument IfMatch = new(
        "--if-match", "Change the key only if it still has this etag, which 'get --output json' shows. Otherwise exit with 6.");
    private static readonly CommandArgument IfAbsent = new(
        "--if-absent", "Write only if the key does not exist. Otherwise exit with 6.", ArgumentKind.Flag);

    /// <summary>Creates the palette.</summary>
    public static CommandPalette Create() =>
        new("data", "Reads and changes data.", [.. Definitions().Select(RedisDatabases.Checked)]) { IsTopLevel = true };

    private static CommandDefinition[] Definitions() =>
    [
        new("get", "Reads a key, a field of a map, or a member of a document. Exit code 5: it does not exist.", GetAsync,
            Type, Bucket, Key, Field, R, PR, AtLeast, Timeout, Decide, Regions),
        .. DataTypes.Verbs.Select(verb => new CommandDefinition(
            verb.Name, verb.Description, (run, cancel) => ChangeAsync(run, verb, cancel),
            [
                Type, Bucket, Key, verb.Values, .. verb.Options, verb.IsRemoval ? Context : IfAbsent, IfMatch, Decide,
                TimeToLive, W, DW, PW, Regions, Timeout,
            ])),
        new("touch", "Changes when a key expires, and nothing else. Exit code 5: the key does not exist.", TouchAsync, Type, Bucket, Key, NewTimeToLive),
        new("delete",
            "Deletes a key. Changes that other clients make at the same time stay, except edits of a document. "
            + "Exit code 5: the key does not exist.",
            DeleteAsync, Type, Bucket, Key, Context, IfMatch, Decide, Regions),
        WatchVerb.Definition(Type, Bucket),
        KeysVerb.Definition(Type),
        QueryVerb.Definition(Type, Bucket),
    ];

    private static async Task<int> GetAsync(CommandRun run, CancellationToken cancel)
    {
        var key = KeyOf(run);
        var options = new ReadOptions
        {
            R = QuorumOf(run, R), PR = QuorumOf(run, PR), AtLeast = run.TextOf(AtLeast), Timeout = run.DurationOf(Timeout),
            Decides = run.Has(Decide), AllRegions = run.TextOf(Regions) == "all",
        };
        var read = await run.Node.ReadJsonAsync(key, options, cancel);
        var field = run.TextOf(Field);
        var typeMatters = read.Value.ValueKind == JsonValueKind.Object && (field is not null || !run.IsJson);
        var isDocument = typeMatters && await HoldsDocumentsAsync(run, key, cancel);
        var value = read.Exists ? PartOf(read.Value, field, isDocument) : null;
        if (run.IsJson)
        {
            run.JsonLine(new
            {
                type = key.BucketType, bucket = key.Bucket, key = key.Key, field, exists = value is not null, value,
                context = read.Context, ttl = read.TimeToLive?.TotalSeconds, etag = read.ETag,
            });
        }
        else if (value is { } json && isDocument) DocumentText.Write(run.Output, json);
        else if (value is { } found) ValueText.Write(run.Output, found);
        return value is not null ? ExitCode.Done : run.IsJson ? ExitCode.NotFound : throw Missing(key, read.Exists ? field : null);
    }

    private static JsonElement? PartOf(JsonElement value, string? field, bool isDocument) =>
        field is null ? value : isDocument ? DocumentText.Find(value, field) : MapFields.Find(value, MapFields.Parse(field))?.Value;

    /// <summary>Asks about the bucket, because a token for one bucket may not read the list of types.</summary>
    private static async Task<bool> HoldsDocumentsAsync(CommandRun run, DataKey key, CancellationToken cancel)
    {
        var path = $"/types/{Uri.EscapeDataString(key.BucketType)}/buckets/{Uri.EscapeDataString(key.Bucket)}/props";
        return (await run.Node.GetAsync(path, cancel)).GetProperty("props").TextOf("datatype") == DocumentText.DataType;
    }

    private static async Task<int> ChangeAsync(CommandRun run, ChangeVerb verb, CancellationToken cancel)
    {
        var key = KeyOf(run);
        var type = await DataTypeAsync(run, cancel);
        bool Changes(ChangeVerb any) => type == "map" ? any.ChangesMaps : any.Types.Contains(type, StringComparer.Ordinal);
        if (!Changes(verb))
        {
            var others = DataTypes.Verbs.Where(Changes).Select(other => other.Name).ToList();
            if (others.Count == 0)
                throw new CommandException($"'{key.BucketType}' holds {type}s. gossip only reads them: change them over HTTP.",
                    ExitCode.Usage);
            throw new CommandException($"'{key.BucketType}' holds {type}s, which this command does not change. Commands for {type}s: {string.Join(", ", others)}", ExitCode.Usage);
        }

        var texts = run.TextsOf(verb.Values);
        if (type != "map" && !verb.Values.IsRequired && !texts.IsEmpty) throw new CommandException($"'{key.BucketType}' holds {type}s, and only maps have fields.", ExitCode.Usage);

        var seen = verb.IsRemoval ? await SeeAsync(run, key, cancel) : null;
        if (type != "map" && verb.IsRemoval) RequireAny(seen!.Value, texts, key.Key!);
        var operation = type == "map" ? new Operation(MapChange(run, verb, key, seen?.Value)) : verb.Operation(run, texts);
        var options = OptionsOf(run, seen) with { ReturnBody = type is "counter" or "limit" };
        var written = await WriteAsync(run, key, operation, options, cancel);
        JsonElement? value = options.ReturnBody ? written.Value : null;
        if (run.IsJson) run.JsonLine(new { type = key.BucketType, bucket = key.Bucket, key = key.Key, value, copies = written.Copies, context = written.Context });
        else
        {
            var copies = written.Copies == 1 ? "Acknowledged by one node; the others do not have it yet." : $"Acknowledged by {written.Copies} nodes.";
            run.Output.Line($"{(value is { } now ? $"New value: {now}" : "Done")}. {copies}");
        }

        return ExitCode.Done;
    }

    /// <summary>A decision removes what the key has at that moment, so it does not use the context of the read before.</summary>
    private static WriteOptions OptionsOf(CommandRun run, Datum<JsonElement>? seen) => new()
    {
        W = QuorumOf(run, W), DW = QuorumOf(run, DW), PW = QuorumOf(run, PW), Timeout = run.DurationOf(Timeout),
        Context = ContextOf(run) ?? (Decides(run) ? null : seen?.Context), TimeToLive = TimeToLiveOf(run, TimeToLive),
        AllRegions = run.TextOf(Regions) is { } regions ? regions == "all" : null,
        Decides = Decides(run), IfMatch = run.Has(IfMatch) ? run.TextOf(IfMatch) ?? string.Empty : null, IfAbsent = run.Has(IfAbsent),
    };

    /// <summary>An empty context, as from a variable without a value, would remove everything.</summary>
    private static string? ContextOf(CommandRun run) =>
        run.TextOf(Context) is "" ? throw new CommandException("--context must not be empty.", ExitCode.Usage) : run.TextOf(Context);

    private static bool Decides(CommandRun run) => run.Has(Decide) || run.Has(IfMatch);

    /// <summary>Programs learn from the output why a decrement was refused.</summary>
    private static async Task<Written<JsonElement>> WriteAsync(
        CommandRun run, DataKey key, Operation operation, WriteOptions options, CancellationToken cancel)
    {
        try
        {
            return await run.Node.WriteJsonAsync(key, operation, options, cancel);
        }
        catch (GossipClusterException refused) when (run.IsJson && refused.Title == "limit-reached")
        {
            var stock = refused.IsSoldOut ? "sold-out" : "out-of-reach";
            run.JsonLine(new { type = key.BucketType, bucket = key.Bucket, key = key.Key, stock });
            throw;
        }
        catch (GossipClusterException refused) when (refused is { Title: "not-found", MayHaveBeenApplied: false })
        {
            throw Missing(key, null);
        }
    }

    /// <summary>Makes one operation from the changes of all fields that were given, as <c>FIELD</c> or <c>FIELD=VALUE</c>.</summary>
    private static JsonObject MapChange(CommandRun run, ChangeVerb verb, DataKey key, JsonElement? current)
    {
        var map = new JsonObject();
        var fields = run.TextsOf(verb.Values).Select(text => text.Split('=', 2)).GroupBy(parts => parts[0], parts => parts.ElementAtOrDefault(1), StringComparer.Ordinal).ToArray();
        if (fields.Length == 0) throw new CommandException("Name a field of the map, for example: gossip inc maps users ann visits", ExitCode.Usage);
        foreach (var field in fields)
        {
            var (names, values) = (MapFields.Parse(field.Key), field.OfType<string>().ToArray());
            if (verb.Values.IsRequired && values.Length == 0 && !verb.IsRemoval) throw new CommandException($"'{field.Key}' has no value. For a map, write FIELD={verb.Values.Name}.", ExitCode.Usage);
            if (!verb.Values.IsRequired && values.Length > 0)
            {
                var advice = verb.Options is [var amount] ? $" For an amount, use {amount.Name}." : string.Empty;
                throw new CommandException($"{verb.Name} takes fields without values, not '{field.Key}={values[0]}'.{advice}",
                    ExitCode.Usage);
            }

            // One operation changes a counter or a register only once.
            if (verb.Types[0] is "counter" or "register" && field.Skip(1).Any())
                throw new CommandException($"The field '{field.Key}' is named twice.", ExitCode.Usage);

            // Only a removal reads the current value. It removes the whole field if no element is given.
            var isWhole = verb.Values.IsRequired && values.Length == 0;
            var typed = isWhole ? names : MapFields.WithTypes(names, verb.Types[0]);
            if (current is { } value)
            {
                var found = MapFields.Find(value, typed) ?? throw Missing(key, field.Key);
                RequireAny(found.Value, values, field.Key);
                typed = found.Names;
            }

            MapFields.Change(map, typed, isWhole ? null : verb.Operation(run, values).Json.DeepClone());
        }

        return map;
    }

    private static async Task<int> DeleteAsync(CommandRun run, CancellationToken cancel)
    {
        var key = KeyOf(run);
        var seen = run.Has(Context) || Decides(run) ? null : await SeeUnlessTooLargeAsync(run, key, cancel);
        if (!await run.Node.DeleteWithAsync(key, OptionsOf(run, seen), cancel)) throw Missing(key, null);
        if (run.IsJson) run.JsonLine(new { type = key.BucketType, bucket = key.Bucket, key = key.Key, deleted = true });
        else run.Output.Line("Deleted.");
        return ExitCode.Done;
    }

    private static async Task<int> TouchAsync(CommandRun run, CancellationToken cancel)
    {
        var key = KeyOf(run);
        var timeToLive = TimeToLiveOf(run, NewTimeToLive)!.Value;
        if (!await run.Node.TouchAsync(key, timeToLive, cancel)) throw Missing(key, null);
        var expires = timeToLive != System.Threading.Timeout.InfiniteTimeSpan;
        if (run.IsJson) run.JsonLine(new { type = key.BucketType, bucket = key.Bucket, key = key.Key, ttl = expires ? timeToLive.TotalSeconds : (double?)null });
        else run.Output.Line(expires ? $"The key expires in {run.TextOf(NewTimeToLive)}." : "The key does not expire.");
        return ExitCode.Done;
    }

    private static TimeSpan? TimeToLiveOf(CommandRun run, CommandArgument argument) =>
        run.DurationOf(argument) is { } time && time == TimeSpan.Zero ? System.Threading.Timeout.InfiniteTimeSpan : run.DurationOf(argument);

    /// <summary>Reads the current value, with the context that a removal needs.</summary>
    private static async Task<Datum<JsonElement>> SeeAsync(CommandRun run, DataKey key, CancellationToken cancel) =>
        await run.Node.ReadJsonAsync(key, new ReadOptions { Timeout = run.DurationOf(Timeout), Decides = Decides(run) }, cancel)
            is { Exists: true } seen ? seen : throw Missing(key, null);

    /// <summary>Null for a key that cannot be read whole. A delete without a context removes all of it.</summary>
    private static async Task<Datum<JsonElement>?> SeeUnlessTooLargeAsync(CommandRun run, DataKey key, CancellationToken cancel)
    {
        try
        {
            return await SeeAsync(run, key, cancel);
        }
        catch (GossipClusterException refusal) when (refusal.Title is "value-too-large")
        {
            return null;
        }
    }

    private static void RequireAny(JsonElement set, IReadOnlyCollection<string> elements, string name)
    {
        // A member of a sorted set comes with its score.
        static string NameOf(JsonElement element) => (element.ValueKind == JsonValueKind.Array ? element[0] : element).ToString();
        if (elements.Count == 0 || set.EnumerateArray().Any(element => elements.Contains(NameOf(element), StringComparer.Ordinal))) return;
        throw new CommandException($"'{name}' does not contain {string.Join(" or ", elements.Select(element => $"'{element}'"))}. Nothing was removed.", ExitCode.NotFound);
    }

    /// <summary>Looks up the data type of the bucket type, which decides how values are parsed.</summary>
    private static async Task<string> DataTypeAsync(CommandRun run, CancellationToken cancel)
    {
        var name = run.TextOf(Type);
        var types = (await run.Node.GetAsync("/types", cancel)).GetProperty("types").EnumerateArray()
            .ToDictionary(type => type.TextOf("name"), type => type.TextOf("datatype"), StringComparer.Ordinal);
        var names = string.Join(", ", types.Keys.Order(StringComparer.Ordinal));
        return types.GetValueOrDefault(name!) ?? DataTypes.Offered.GetValueOrDefault(name!) ?? throw new CommandException(
            $"There is no bucket type '{name}'. Existing types: {names}. To create it: gossip types create {name} DATATYPE");
    }

    private static DataKey KeyOf(CommandRun run) => new(run.TextOf(Type)!, run.TextOf(Bucket)!, run.TextOf(Key));

    private static CommandException Missing(DataKey key, string? field) =>
        new(field is null ? $"There is no key '{key.Key}' in {key.BucketType}/{key.Bucket}." : $"'{key.Key}' has no field '{field}'.", ExitCode.NotFound);

    private static CommandArgument QuorumOption(string name, string what) => new(name, $"{what}: a number, one, quorum or all. [default: the bucket's setting]");

    private static Quorum QuorumOf(CommandRun run, CommandArgument option) => run.TextOf(option) is not { } text
        ? Quorum.BucketDefault
        : Quorum.TryParse(text) ?? throw new CommandException($"{option.Name} must be a number, one, quorum or all, not '{text}'.", ExitCode.Usage);
}
