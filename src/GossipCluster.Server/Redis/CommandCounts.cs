using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>Counts for INFO. Each connection has its own and adds them to those of the node, so commands share no counter.</summary>
internal sealed class CommandCounts
{
    private long _commands;
    private long _hits;
    private long _misses;

    // The latest calls of one command, which are not in its totals yet.
    private CommandTotals? _repeated;
    private long _repeats;
    private TimeSpan _repeatsTime;

    public long Commands => _commands;

    public long Hits => _hits;

    public long Misses => _misses;

    public void AddCommand() => _commands++;

    public void AddCall(CommandTotals command, TimeSpan time, RedisReply? reply)
    {
        if (command != _repeated) MoveRepeats();
        _repeated = command;
        _repeats++;
        _repeatsTime += time;
        if (reply is RedisReply.Failure) command.AddFailed();
    }

    /// <summary>Only reads of values count: a number does not show whether the key exists.</summary>
    public void AddRead(RedisReply reply)
    {
        if (reply is RedisReply.Absent || (reply is RedisReply.Aggregate many && many.Items.All(item => item is RedisReply.Absent)))
            _misses++;
        else if (reply is RedisReply.Bulk or RedisReply.Real or RedisReply.Aggregate) _hits++;
    }

    public void MoveTo(CommandCounts total)
    {
        if (_commands > 0) Interlocked.Add(ref total._commands, _commands);
        if (_hits > 0) Interlocked.Add(ref total._hits, _hits);
        if (_misses > 0) Interlocked.Add(ref total._misses, _misses);
        (_commands, _hits, _misses) = (0, 0, 0);
        MoveRepeats();
    }

    private void MoveRepeats()
    {
        if (_repeats > 0) _repeated!.Add(_repeats, _repeatsTime);
        _repeats = 0;
        _repeatsTime = TimeSpan.Zero;
    }
}
