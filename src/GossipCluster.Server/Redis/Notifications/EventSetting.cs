using System.Text;
using GossipCluster.Actors.Metadata;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Redis.Notifications;

namespace GossipCluster.Node.Redis.Notifications;

/// <summary>The setting <c>notify-keyspace-events</c>, which is an entry of the cluster's metadata. Thread-safe.</summary>
internal sealed class EventSetting(ClusterDirectory directory)
{
    public const string Name = "notify-keyspace-events";

    private const string Failed = $"ERR CONFIG SET failed (possibly related to argument '{Name}') - ";

    private volatile Parsed _parsed = new(MetadataTable.Empty, EventClasses.None);

    /// <summary>Shards read it here and not from their view, which they may get after the change was confirmed.</summary>
    public EventClasses Classes
    {
        get
        {
            var table = directory.Table;
            var parsed = _parsed;
            if (ReferenceEquals(parsed.Table, table)) return parsed.Classes;

            var entry = table.Find(MetadataName.SettingPrefix + Name);
            var classes = entry is null ? EventClasses.None : EventClasses.Of(Encoding.UTF8.GetString(entry.Value.Span));
            _parsed = new Parsed(table, classes);
            return classes;
        }
    }

    /// <summary>True if commands in plain databases shall use <see cref="EventSteps"/>.</summary>
    public bool UsesEventSteps => Classes.HasWrites && !HasOlderMember;

    private bool HasOlderMember => directory.View.HasMemberWithout(Capability.KeyEvents);

    /// <summary>Replies when all reachable nodes use the new value.</summary>
    public async Task<RedisReply> SetAsync(RedisConnection client, ReadOnlyMemory<byte> value)
    {
        var wanted = Parse(value);
        Admit(client, wanted);
        var isChange = wanted != Classes;
        var change = new MetadataProtocol.PutSetting(Name, wanted.ToString());
        var reply = await directory.ChangeAsync(change, client.Server.Stopping);
        if (reply is ChangeReply.Refused refused) throw new RedisCommandException(Failed + refused.Error.Sentence);
        if (reply is ChangeReply.Undecided undecided) throw new RedisCommandException($"UNCERTAIN {undecided.Sentence}");

        if (isChange) client.Server.Audit.Add(client.Address, client.Caller, $"{Name} '{wanted}'", "done");
        return RedisReply.Ok;
    }

    private static EventClasses Parse(ReadOnlyMemory<byte> value)
    {
        RedisLimits.Check(value.Length, RedisLimits.NameBytesMax, "bytes in a name");
        var letters = Encoding.Latin1.GetString(value.Span);
        if (letters.Contains('m', StringComparison.Ordinal))
            throw new RedisCommandException(Failed + "Reads of missing keys have no events here. Leave out the class 'm'.");

        return letters.All(EventClasses.IsKnown)
            ? EventClasses.Of(letters)
            : throw new RedisCommandException(Failed + "Invalid event class character. Use 'Ag$lshzxeKEtdn'.");
    }

    /// <summary>Libraries add their classes with the token of an application. Removing one can break other applications.</summary>
    private void Admit(RedisConnection client, EventClasses wanted)
    {
        var present = Classes;
        client.Require(Access.Write, wanted.Covers(present) ? ChannelCommands.Bucket : string.Empty);
        if (!client.Server.Keyspace.Status.IsReady)
            throw new RedisCommandException("LOADING This node is starting. Use another node, or try again in a moment.");
        if (!present.Covers(wanted) && HasOlderMember)
            throw new RedisCommandException($"{Failed}A node of version 0.5 would report no events. {KeyCommand.Upgrade}");
    }

    private sealed record Parsed(MetadataTable Table, EventClasses Classes);
}
