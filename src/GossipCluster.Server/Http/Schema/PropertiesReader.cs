using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Documents.Indexes;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Schema;

/// <summary>Parses <c>{"props":{…}}</c> and applies it to existing properties. Properties that are not given keep their values. Values that would have no effect are refused, so that GET always shows what PUT accepted.</summary>
internal sealed class PropertiesReader
{
    private const string NotInteger = "not_integer";

    private readonly string _name;
    private readonly string? _bucket;
    private readonly BucketType? _existing;
    private readonly IndexProperties _indexes = new();
    private BucketProperties _properties;
    private DataType? _type;
    private int? _n;
    private bool _hasPrecision;
    private bool _isAtomic;
    private bool _hasDecide;

    private PropertiesReader(string name, BucketType? existing, string? bucket, BucketProperties properties) =>
        (_name, _existing, _bucket, _properties, _type, _n) = (name, existing, bucket, properties, existing?.DataType, existing?.N);

    /// <summary>Riak properties that have a fixed value here, as Riak shows them for data types. GET returns them, and PUT accepts only these values.</summary>
    public static JsonObject Fixed { get; } = JsonNode.Parse("""
        {
          "active":true, "allow_mult":true, "big_vclock":50, "chash_keyfun":{"mod":"riak_core_util","fun":"chash_std_keyfun"}, "dvv_enabled":true, "last_write_wins":false,
          "linkfun":{"mod":"riak_kv_wm_link_walker","fun":"mapreduce_linkfun"}, "old_vclock":86400, "postcommit":[], "precommit":[], "rw":"quorum", "small_vclock":50,
          "sync_on_write":"backend", "young_vclock":20
        }
        """)!.AsObject();

    /// <summary>Parses the properties of an existing type or bucket.</summary>
    /// <param name="body">The request body.</param>
    /// <param name="type">The bucket type.</param>
    /// <param name="current">The current properties.</param>
    /// <param name="bucket">The bucket; null for the type.</param>
    /// <param name="change">The type with the new properties; valid only if the result is null.</param>
    /// <returns>Null, or the errors by property; empty if the whole body is invalid.</returns>
    public static SortedDictionary<string, string>? Read(
        ReadOnlyMemory<byte> body, BucketType type, BucketProperties current, string? bucket, out TypeChange change)
    {
        var reader = new PropertiesReader(type.Name, type, bucket, type.Properties with
        {
            Quorums = current.Quorums,
            HllPrecision = current.HllPrecision,
            DecidesAll = current.DecidesAll && (bucket is null || current.OverridesDecide),
            OverridesDecide = current.OverridesDecide,
            RefusesMultiKey = current.RefusesMultiKey && (bucket is null || current.OverridesMulti),
            OverridesMulti = current.OverridesMulti,
        });
        var reasons = reader.Read(body);
        change = reader._indexes.ChangeOf(type with { Properties = reader._properties });
        return reasons;
    }

    /// <summary>Parses a new bucket type. <c>datatype</c> is required, and <c>n_val</c> is 3 by default.</summary>
    public static SortedDictionary<string, string>? ReadNew(ReadOnlyMemory<byte> body, string name, out BucketType type)
    {
        var reader = new PropertiesReader(name, null, null, BucketProperties.Standard);
        var reasons = reader.Read(body);
        if (reasons is null && reader._type is null) reasons = new(StringComparer.Ordinal) { ["datatype"] = $"is required: {TypeJson.Names}" };

        // Every limit can expire.
        if (reader._type == DataType.Limit) reader._properties = reader._properties with { TimeToLive = reader._properties.TimeToLive ?? TimeToLive.Never };
        type = reader.TypeWith(reader._properties);
        return reasons;
    }

    private BucketType TypeWith(BucketProperties properties) =>
        new(_name, _type ?? default, _n ?? 3, properties) { IsAtomic = _existing?.IsAtomic ?? _isAtomic };

    private SortedDictionary<string, string>? Read(ReadOnlyMemory<byte> body)
    {
        var reasons = new SortedDictionary<string, string>(StringComparer.Ordinal);
        try
        {
            using var document = JsonDocument.Parse(body);
            foreach (var property in document.RootElement.GetProperty("props").EnumerateObject())
            {
                _indexes.HasOthers |= !IndexProperties.Has(property.Name);
                if (Take(property.Name, property.Value) is { } reason) reasons[property.Name] = reason;
            }
        }
        catch (Exception bad) when (bad is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            // Not JSON, not text, or no such object.
            reasons.Clear();
            return reasons;
        }

        if (_hasPrecision && _type is { } other and not DataType.Hll) reasons.TryAdd("hll_precision", $"is a property of the data type hll, not of {TypeJson.Of(other).Name}");
        if (_properties.Evict && _type == DataType.Limit) reasons.TryAdd("evict", "would let the stock of a limit be sold again");
        if (_properties.Evict && _properties.TimeToLive is null) reasons.TryAdd("evict", "needs a bucket type with the property ttl");
        if (_properties.DecidesAll && _type == DataType.Limit) reasons.TryAdd("decide", "is not for limits, which need no majority");
        if (_isAtomic && !_hasDecide) _properties = _properties with { DecidesAll = true };
        _properties = _indexes.ChangeOf(TypeWith(_properties)).ApplyTo(present: null).Properties;
        var type = _bucket is null ? TypeWith(_properties) : _existing!;
        foreach (var (property, reason) in type.ConflictsOf(_properties)) reasons.TryAdd(property, reason);
        if (reasons.Count > 0) return reasons;
        foreach (var error in _properties.Quorums.Validate(_n ?? 3)) reasons[error.Name] = $"must be an integer from 0 to {_n ?? 3}, or 'one', 'quorum', 'all' or 'default'";
        return reasons.Count > 0 ? reasons : null;
    }

    /// <summary>Applies one property. Returns an error, or null.</summary>
    private string? Take(string name, JsonElement value) => name switch
    {
        "r" => TakeQuorum(value, (quorums, r) => quorums with { R = r }),
        "pr" => TakeQuorum(value, (quorums, pr) => quorums with { Pr = pr }),
        "w" => TakeQuorum(value, (quorums, w) => quorums with { W = w }),
        "dw" => TakeQuorum(value, (quorums, dw) => quorums with { Dw = dw }),
        "pw" => TakeQuorum(value, (quorums, pw) => quorums with { Pw = pw }),
        "node_confirms" => TakeQuorum(value, (quorums, nodes) => quorums with { NodeConfirms = nodes }),
        "notfound_ok" => TakeBoolean(value, isOk => _properties with { Quorums = _properties.Quorums with { NotFoundOk = isOk } }),
        "basic_quorum" => TakeBoolean(value, isBasic => _properties with { Quorums = _properties.Quorums with { BasicQuorum = isBasic } }),
        "retired" when _bucket is null => TakeBoolean(value, isRetired => _properties with { Retired = isRetired }),
        "retired" => Unless(value.ValueKind == (_properties.Retired ? JsonValueKind.True : JsonValueKind.False), "belongs to the bucket type. Change it there"),
        "evict" when _bucket is null => TakeBoolean(value, evicts => _properties with { Evict = evicts }),
        "evict" => Unless(
            value.ValueKind == (_properties.Evict ? JsonValueKind.True : JsonValueKind.False),
            "belongs to the bucket type. Change it there"),
        "regions" => TakeRegions(value.ValueKind == JsonValueKind.String ? RequestParameters.WaitsForRegions(value.GetString()) : null),
        "decide" => TakeDecide(value),
        "atomic" => TakeAtomic(value),
        "multi" when _name != BucketType.Redis.Name => "is a property of the bucket type redis",
        "multi" => TakeChoice(
            value, "any", "one-key", isOneKey => _properties with { RefusesMultiKey = isOneKey, OverridesMulti = _bucket is not null }),
        _ when IndexProperties.Has(name) => _indexes.Take(name, value) ?? TakeIndexes(name),
        "n_val" => TakeN(value),
        "datatype" => TakeType(value),
        "hll_precision" => TakePrecision(value),
        "priority" => TakePriority(value),
        "retry_window" => TakeRetryWindow(value),
        "scan_budget" => TakeScanBudget(value),
        "storage" => TakeStorage(value),
        "ttl" => TakeTimeToLive(value),
        "name" when _bucket is not null => Unless(value.ValueKind == JsonValueKind.String && value.ValueEquals(_bucket), "is the name of the bucket and cannot be changed"),
        _ when Fixed[name] is { } only => Unless(
            JsonNode.DeepEquals(JsonSerializer.SerializeToNode(value, Messages.Answer.Options), only),
            $"cannot be changed from {only.ToJsonString()}"),
        _ => "is not a property of buckets with data types",
    };

    private string? TakeQuorum(JsonElement value, Func<QuorumProperties, QuorumValue, QuorumProperties> with)
    {
        if (value.ValueKind is not (JsonValueKind.String or JsonValueKind.Number) || !QuorumValue.TryParse(value.ToString(), out var quorum))
            return "must be an integer, or 'one', 'quorum', 'all' or 'default'";
        _properties = _properties with { Quorums = with(_properties.Quorums, quorum) };
        return null;
    }

    private string? TakeBoolean(JsonElement value, Func<bool, BucketProperties> with)
    {
        if (value.ValueKind is not (JsonValueKind.True or JsonValueKind.False)) return "not_boolean";
        _properties = with(value.GetBoolean());
        return null;
    }

    private string? TakeChoice(JsonElement value, string off, string on, Func<bool, BucketProperties> with)
    {
        var word = value.ToString();
        _properties = with(word == on);
        return Unless(word == off || word == on, $"must be '{off}' or '{on}'");
    }

    private string? TakeDecide(JsonElement value)
    {
        _hasDecide = true;
        return TakeChoice(value, "auto", "all", isAll => _properties with { DecidesAll = isAll, OverridesDecide = _bucket is not null });
    }

    private string? TakeAtomic(JsonElement value)
    {
        if (value.ValueKind is not (JsonValueKind.True or JsonValueKind.False)) return "not_boolean";
        if (_existing is not null) return Unless(value.GetBoolean() == _existing.IsAtomic, "can be set only when a bucket type is created");

        _isAtomic = value.GetBoolean();
        return null;
    }

    private string? TakeRegions(bool? waits)
    {
        if (waits is null) return "must be 'local' or 'all'";
        if (_bucket is not null) return Unless(waits == _properties.WaitsForRegions, "belongs to the bucket type. Change it there");
        _properties = _properties with { WaitsForRegions = waits.Value };
        return null;
    }

    private string? TakeIndexes(string name)
    {
        if (name != IndexProperties.All) return Unless(_bucket is null, "belongs to the bucket type. Change it there");

        var indexes = new IndexList(_indexes.NamesOf(name));
        if (_bucket is not null) return Unless(indexes == _properties.Indexes, "belongs to the bucket type. Change it there");
        _properties = _properties with { Indexes = indexes };
        return null;
    }

    private string? TakeN(JsonElement value)
    {
        if (!TryInteger(value, out var n)) return NotInteger;
        if (_existing is not null) return Unless(n == _existing.N, $"belongs to the bucket type and cannot be changed from {_existing.N}");
        _n = n;
        return Unless(n is >= 1 and <= QuorumProperties.NMax, $"must be an integer from 1 to {QuorumProperties.NMax}");
    }

    private string? TakeType(JsonElement value)
    {
        if (value.ValueKind != JsonValueKind.String || TypeJson.Named(Encoding.UTF8.GetBytes(value.GetString()!)) is not { Type: var type }) return $"must be {TypeJson.Names}";
        if (_existing is not null) return Unless(type == _existing.DataType, $"belongs to the bucket type and cannot be changed from {TypeJson.Of(_existing.DataType).Name}");
        _type = type;
        return null;
    }

    private string? TakePrecision(JsonElement value)
    {
        _hasPrecision = true;
        if (!TryInteger(value, out var precision)) return NotInteger;
        if (precision is < 4 or > 14) return "must be an integer from 4 to 14";
        if (precision > _properties.HllPrecision) return $"can only be reduced; it is {_properties.HllPrecision} now";
        _properties = _properties with { HllPrecision = precision };
        return null;
    }

    private string? TakePriority(JsonElement value)
    {
        if (!TryInteger(value, out var priority)) return NotInteger;
        if (_bucket is not null) return Unless(priority == _properties.Priority, $"belongs to the bucket type, where it is {_properties.Priority}. Change it there");
        _properties = _properties with { Priority = priority };
        return Unless(priority is >= 0 and <= Replica.PriorityMax, $"must be an integer from 0 to {Replica.PriorityMax}");
    }

    private string? TakeRetryWindow(JsonElement value)
    {
        if (!TryInteger(value, out var seconds)) return NotInteger;
        if (_bucket is not null) return Unless(seconds == (int)_properties.RetryWindow.TotalSeconds, $"belongs to the bucket type, where it is {(int)_properties.RetryWindow.TotalSeconds}. Change it there");
        _properties = _properties with { RetryWindow = TimeSpan.FromSeconds(seconds) };
        return Unless(
            seconds is >= BucketProperties.RetrySecondsMin and <= BucketProperties.RetrySecondsMax,
            $"must be an integer from {BucketProperties.RetrySecondsMin} to {BucketProperties.RetrySecondsMax}: the seconds in which a write may be repeated");
    }

    private string? TakeScanBudget(JsonElement value)
    {
        if (!TryInteger(value, out var documents)) return NotInteger;
        if (_bucket is not null) return Unless(documents == _properties.ScanBudget, "belongs to the bucket type. Change it there");

        _properties = _properties with { ScanBudget = documents };
        return Unless(documents >= 0, "must be 0 or more: the documents that a query may read if no index fits it");
    }

    private string? TakeStorage(JsonElement value)
    {
        var wasOnDisk = _properties.IsOnDisk;
        return TakeChoice(value, "memory", "disk", isOnDisk => _properties with { IsOnDisk = isOnDisk })
            ?? Unless(_bucket is null || _properties.IsOnDisk == wasOnDisk, "belongs to the bucket type. Change it there");
    }

    private string? TakeTimeToLive(JsonElement value)
    {
        if (!TryInteger(value, out var seconds)) return NotInteger;
        if (_existing is not null && _properties.TimeToLive is null)
            return "can be set only when a type is created. Send ttl with the writes";
        var timeToLive = seconds == 0 ? TimeToLive.Never : TimeSpan.FromSeconds(seconds);
        if (_bucket is not null) return Unless(timeToLive == _properties.TimeToLive, "belongs to the bucket type. Change it there");
        _properties = _properties with { TimeToLive = timeToLive };
        return Unless(seconds is >= 0 and <= BucketProperties.TimeToLiveSecondsMax, $"must be an integer from 0 to {BucketProperties.TimeToLiveSecondsMax}: the seconds after which new keys expire, or 0 if they do not");
    }

    private static bool TryInteger(JsonElement value, out int number)
    {
        number = 0;
        return value.ValueKind == JsonValueKind.Number && value.TryGetInt32(out number);
    }

    private static string? Unless(bool isGood, string reason) => isGood ? null : reason;
}
