using System.Diagnostics;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Redis;

namespace GossipCluster.Node.Http.Data;

/// <summary>The answer to a read with <c>view=full</c>: a key as its clients see it, with all that is needed to write it again.</summary>
/// <param name="Type">The bucket type of the key.</param>
/// <param name="Expires">When the key expires; null if it does not.</param>
/// <param name="Now">The time of the node.</param>
internal readonly record struct FullView(BucketType Type, DateTimeOffset? Expires, DateTimeOffset Now)
{
    /// <summary>Reads the parameter <c>view</c>.</summary>
    public static Refusal? Parse(HttpRequest request, out bool isFull)
    {
        var view = request.QueryString.HasValue ? request.Query.First("view") : null;
        isFull = view == "full";
        return isFull || view is null ? null : Refusal.BadParameter("view query parameter must be 'full'");
    }

    /// <summary>The time to live of a key that exists, so at least 1.</summary>
    public static long SecondsLeft(DateTimeOffset end, DateTimeOffset now) => (long)Math.Max(1, Math.Ceiling((end - now).TotalSeconds));

    /// <summary>Writes the answer for one key.</summary>
    public void WriteDatum(JsonBuffer json, DataValue value, string? context, bool allVersions)
    {
        WriteMembers(json.Raw((byte)'{'), value, allVersions);
        if (context is not null) json.Name("context"u8).String(context);
        json.Raw((byte)'}');
    }

    /// <summary>Writes into an open object. Type and expiry come first, for clients that read only the start of a large value.</summary>
    public void WriteMembers(JsonBuffer json, DataValue value, bool allVersions)
    {
        var redis = Type.IsRedis && value is DataValue.Map map ? RedisValue.Of(map, Type.IsAtomic) : null;
        json.Name("type"u8).String(redis is null ? TypeJson.Of(value.Type).Name : "redis");
        if (redis is not null) json.Name("redis_type"u8).String(redis.Type);
        if (Expires is { } end) json.Name("ttl"u8).Number(SecondsLeft(end, Now)).Name("expires"u8).String(Answer.Time(end));
        json.Name("value"u8);
        if (redis is null) Write(json, value, allVersions);
        else Write(json, redis);
    }

    /// <summary>Writes a value, with the registers behind an estimate and the initial stock of a limit, which a restore needs.</summary>
    public static void Write(JsonBuffer json, DataValue value, bool allVersions)
    {
        TypeJson.WriteValue(json, value, allVersions);
        if (value is DataValue.Hll hll) json.Name("registers"u8).String(Convert.ToBase64String(hll.ToRegisters()));
        if (value is DataValue.Limit limit) json.Name("initial"u8).Number(limit.Initial);
    }

    private static void Write(JsonBuffer json, RedisValue value)
    {
        switch (value)
        {
            case RedisValue.Text text:
                json.Bytes(text.Bytes.Span);
                break;
            case RedisValue.Hash hash:
                json.Raw((byte)'{');
                foreach (var (name, content) in hash.Fields) json.Comma().String(name.Span).Raw((byte)':').Bytes(content.Span);
                json.Raw((byte)'}');
                break;
            case RedisValue.Members members:
                Write(json, members.Content, allVersions: false);
                break;
            case RedisValue.StreamEntries stream:
                RedisStreamJson.Write(json, stream);
                break;
            case RedisValue.HyperLogLog hll:
                Write(json, hll.Content, allVersions: false);
                if (hll.HashFunctionName is { } function) json.Name("hash_function"u8).String(function);
                break;
            default:
                throw new UnreachableException($"No JSON for a Redis {value.Type}.");
        }
    }
}
