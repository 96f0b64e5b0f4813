using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis.Notifications;

/// <summary>Collects the events of the commands that one request runs on one key.</summary>
/// <remarks>
/// A command that creates the key begins with <c>new</c>, and one that removes it ends with <c>del</c>. The events in between come from
/// <see cref="EventRules"/>. If its reply does not show what a command has done, the command calls <see cref="Add"/> itself.
/// </remarks>
internal sealed class CommandEvents(Key name)
{
    public const string New = "new";
    public const string Deleted = "del";

    // The place of the first event of the running command.
    private int _start;

    public List<KeyEvent> All { get; } = [];

    /// <summary>Adds an event of the running command, unless that command has it already.</summary>
    public void Add(string eventName)
    {
        var added = new KeyEvent(name, eventName);
        if (All.IndexOf(added, _start) < 0) All.Add(added);
    }

    /// <summary>Runs the body of a command that may write.</summary>
    public async Sliced<RedisReply> Observe(string command, Func<KeyDraft, Arguments, Sliced<RedisReply>> run, KeyDraft key, Arguments args)
    {
        var before = key.View;
        var existed = key.Exists;
        var words = args.Words;
        _start = All.Count;
        RedisReply reply;
        try
        {
            reply = await run(key, args);
        }
        catch (RedisCommandException)
        {
            All.RemoveRange(_start, All.Count - _start);
            throw;
        }

        await key.Refresh();
        var events = EventRules.Of(command, new FinishedCommand(words, reply, before, key.View));
        All.InsertRange(_start, events.Select(eventName => new KeyEvent(name, eventName)));
        if (!existed && key.Exists) All.Insert(_start, new KeyEvent(name, New));
        if (existed && !key.Exists) Add(Deleted);
        return reply;
    }
}
