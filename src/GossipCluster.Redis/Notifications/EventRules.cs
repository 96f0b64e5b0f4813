namespace GossipCluster.Redis.Notifications;

/// <summary>A command on one key that has run without an error. Its words do not include the key.</summary>
internal readonly record struct FinishedCommand(IReadOnlyList<ReadOnlyMemory<byte>> Words, RedisReply Reply, KeyView Before, KeyView After)
{
    /// <summary>True if it has applied an operation, and the key exists afterwards.</summary>
    public bool HasWritten => !ReferenceEquals(Before, After) && After.Type is not null;

    /// <summary>False if the reply is nil, empty, or a count of nothing.</summary>
    public bool HasResult => Reply is not (RedisReply.Absent or RedisReply.Whole { Value: <= 0 } or RedisReply.Aggregate { Items: [] });

    /// <summary>True if an option from this place on gives the key a time to live.</summary>
    public bool HasTimeFrom(int place)
    {
        for (; place < Words.Count; place++)
        {
            var option = Arguments.TextOf(Words[place]).ToUpperInvariant();
            if (option is "EX" or "PX" or "EXAT" or "PXAT") return true;

            // The value of a condition may look like an option.
            if (option.StartsWith("IF", StringComparison.Ordinal)) place++;
        }

        return false;
    }
}

/// <summary>The events that Redis gives the commands on one key, apart from <c>new</c> and <c>del</c>.</summary>
internal static class EventRules
{
    public static string[] Of(string command, in FinishedCommand run) => command switch
    {
        "SET" when run.HasWritten => run.HasTimeFrom(2) ? ["set", "expire"] : ["set"],
        "SETEX" or "PSETEX" => ["set", "expire"],
        "SETNX" or "GETSET" when run.HasWritten => ["set"],
        "SETBIT" or "BITFIELD" when run.HasWritten => ["setbit"],
        "SETRANGE" when run.HasWritten => ["setrange"],
        "INCR" or "DECR" or "INCRBY" or "DECRBY" => ["incrby"],
        "GETEX" when run.HasWritten && run.HasTimeFrom(1) => ["expire"],
        "GETEX" when run.HasWritten && run.Before.End is not null => ["persist"],
        "EXPIRE" or "PEXPIRE" or "EXPIREAT" or "PEXPIREAT" when run.HasWritten => ["expire"],
        "HSET" or "HMSET" or "HSETNX" when run.HasWritten => ["hset"],
        "LPUSH" or "LPUSHX" when run.HasResult => ["lpush"],
        "RPUSH" or "RPUSHX" when run.HasResult => ["rpush"],
        "LTRIM" when run.Before.Type is not null => ["ltrim"],
        "PF.MERGE" or "PFIMPORT" => ["pfadd"],
        "BIT.STORE" when run.HasResult => ["set"],
        "XGROUP.CREATE" => ["xgroup-create"],
        "XGROUP.SETID" => ["xgroup-setid"],
        "XGROUP.DESTROY" when run.HasResult => ["xgroup-destroy"],
        "XGROUP.DELCONSUMER" when run.HasWritten => ["xgroup-delconsumer"],
        "S.STORE" or "Z.STORE" when run.HasResult => [EventSteps.Stored],

        // These events have the name of their command.
        "APPEND" or "INCRBYFLOAT" or "HINCRBY" or "HINCRBYFLOAT" or "LSET" or "XSETID" => [command.ToLowerInvariant()],
        "PERSIST" or "PFADD" or "HDEL" or "LPOP" or "RPOP" or "LREM" or "LINSERT" or "SADD" or "SREM" or "SPOP" or "XADD" or "XDEL"
            or "ZREM" or "ZREMRANGEBYRANK" or "ZREMRANGEBYSCORE" or "ZREMRANGEBYLEX" or "ZPOPMIN" or "ZPOPMAX"
            when run.HasResult => [command.ToLowerInvariant()],
        _ => [],
    };
}
