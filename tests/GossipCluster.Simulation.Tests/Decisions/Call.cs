using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Redis;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>Redis commands on one key, and what their client knows of them.</summary>
internal sealed class Call(Simulation world, string key, string commands, Deciding deciding) : IReply<WriteReply>
{
    public string Key => key;

    public string Commands => commands;

    public bool Decides => deciding != Deciding.Never;

    /// <summary>The value that the commands write or remove; empty if they have none.</summary>
    public string Value { get; init; } = string.Empty;

    public TimeSpan Start { get; } = world.Now;

    /// <summary>When the client got a result; never if it was refused or stays uncertain.</summary>
    public TimeSpan End { get; private set; } = TimeSpan.MaxValue;

    public WriteReply? Reply { get; private set; }

    public bool IsAnswered => End < TimeSpan.MaxValue;

    public bool IsRefused => Reply is WriteReply.Unavailable or WriteReply.Refused;

    /// <summary>For a plain write: true if the primaries of the latest ring have acknowledged it, and no others can decide.</summary>
    public bool IsOnVoters { get; private set; }

    /// <summary>The reply to the first command.</summary>
    public string[] Seen { get; private set; } = [];

    public string Text => string.Join(' ', Seen);

    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(2);

    private SimNode At { get; set; } = null!;

    private int View { get; set; }

    public Call SendTo(SimNode node, WriteQuorum? quorum = null)
    {
        var (n, majority) = (world.Plan.N, (world.Plan.N / 2) + 1);
        var words = commands.Split("; ").Select(command => Operation.Utf8(command.Split(' ')));
        var run = new RunCommands([.. words], OnlyReads: false, R: 1, Seed: 1, IsAtomic: true);
        quorum ??= new WriteQuorum(n, majority, majority, Decides ? 0 : majority, 0);
        var command = new WriteCommand(Core.Data.Items.Key.Of("redis", "0", key), DataType.Map, run, quorum.Value)
        {
            Timeout = Timeout, TimeToLive = new TimeToLive(TimeToLive.Never), Deciding = deciding,
        };

        (At, View) = (node, node.View);
        world.Trace($"{node.Name} gets {this}");
        if (node.IsAlive) node.Do(shard => shard.Write(this, command, new ReplicaAddress(n, 0), trace: null));
        else Reply = new WriteReply.Unavailable("The node is down.", TimeSpan.Zero);
        return this;
    }

    public void Send(WriteReply reply)
    {
        Check.That(Reply is null, $"{this} is answered twice");
        Reply = reply;
        if (reply is WriteReply.Written { Replies: [var first, ..] }) (End, Seen) = (world.Now, [.. TextsOf(first)]);
        IsOnVoters = IsAnswered && View == world.Rings.Count - 1 && world.Plan.Regions == 1 && !Enumerable.Range(0, View).Any(CanDecide);
        world.Trace($"{At.Name} answers {this}: {(IsAnswered ? Text : reply.ToString())}");
    }

    public override string ToString() => $"{(Decides ? "deciding" : "plain")} {key} '{commands}' of {Start.TotalMilliseconds:0.0}";

    /// <summary>True while most voters of an earlier ring have not learned of a later one.</summary>
    private bool CanDecide(int view)
    {
        var voters = PrimariesIn(view);
        return voters.Count(voter => world.Node(voter).View <= view) > voters.Length / 2;
    }

    private NodeName[] PrimariesIn(int view) => world.Rings[view].PreferenceList(0).Primaries(world.Plan.N).ToArray();

    public static IEnumerable<string> TextsOf(RedisReply reply) => reply switch
    {
        RedisReply.Aggregate many => many.Items.SelectMany(TextsOf),
        RedisReply.Bulk text => [Encoding.ASCII.GetString(text.Bytes.Span)],
        RedisReply.Whole number => [$"{number.Value}"],
        RedisReply.Failure failure => throw new InvariantException($"a command fails: {failure.Text}"),
        _ => [],
    };
}
