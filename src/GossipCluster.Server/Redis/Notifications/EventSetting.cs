using System.Text;
using GossipCluster.Actors.Metadata;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Redis;
using GossipCluster.Redis.Notifications;

namespace GossipCluster.Node.Redis.Notifications;

/// <summary>The setting <c>notify-keyspace-events</c>. Thread-safe.</summary>
/// <remarks>Each letter is an entry of the cluster's metadata, so that concurrent additions merge.</remarks>
internal sealed class EventSetting(ClusterDirectory directory)
{
    public const string Name = "notify-keyspace-events";

    private const string EntryPrefix = $"{MetadataName.SettingPrefix}{Name}/";
    private const string On = "on";
    private const string Off = "off";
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

            var chosen = table.Under(EntryPrefix).Where(entry => Ascii.Equals(entry.Value.Span, On));
            var classes = EventClasses.Of(string.Concat(chosen.Select(entry => entry.Name[EntryPrefix.Length..])));
            _parsed = new Parsed(table, classes);
            return classes;
        }
    }

    /// <summary>True if commands in plain databases shall use <see cref="EventSteps"/>.</summary>
    public bool UsesEventSteps => Classes.HasWrites;

    /// <summary>Replies when all reachable nodes use the new value.</summary>
    public async Task<RedisReply> SetAsync(RedisConnection client, ReadOnlyMemory<byte> value)
    {
        var wanted = Parse(value);
        var present = Classes;
        Admit(client, present, wanted);
        var letters = wanted.Letters.Union(present.Letters);
        await Task.WhenAll(letters.Select(letter => PutAsync(client, letter, wanted.Letters.Contains(letter))));

        if (wanted != present) client.Server.Audit.Add(client.Address, client.Caller, $"{Name} '{wanted}'", "done");
        return RedisReply.Ok;
    }

    private async Task PutAsync(RedisConnection client, char letter, bool isOn)
    {
        var change = new MetadataProtocol.PutSetting($"{Name}/{letter}", isOn ? On : Off);
        var reply = await directory.ChangeAsync(change, client.Server.Stopping);
        if (reply is ChangeReply.Refused refused) throw new RedisCommandException(Failed + refused.Error.Sentence);
        if (reply is ChangeReply.Undecided undecided) throw new RedisCommandException($"UNCERTAIN {undecided.Sentence}");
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
    private static void Admit(RedisConnection client, EventClasses present, EventClasses wanted)
    {
        client.Require(Access.Write, wanted.Covers(present) ? ChannelCommands.Bucket : string.Empty);
        if (!client.Server.Keyspace.Status.IsReady)
            throw new RedisCommandException("LOADING This node is starting. Use another node, or try again in a moment.");
    }

    private sealed record Parsed(MetadataTable Table, EventClasses Classes);
}
