using System.Text;
using System.Text.Json.Nodes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Indexes;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>One attempt of a request to a bucket of users with unique addresses.</summary>
internal sealed class UserCall(Simulation world, Operation operation, string? key = null) : IReply<WriteReply>
{
    public const string Index = "unique(/email)";

    public static readonly Key Bucket = Key.OfAtomicBucket("users", "b");

    public WriteId? Id { get; init; }

    public WriteReply? Reply { get; private set; }

    public OperationResult? Result => (Reply as WriteReply.Written)?.Result;

    public bool IsDuplicate => Reply is WriteReply.Refused { Error.Problem: OperationProblem.Duplicate };

    /// <summary>What a batch of reads has returned.</summary>
    public List<JsonNode?> Documents => [.. ((BatchResult)Result!).ReadKeys().Select(read => NodeOf(read.Value))];

    public static void Declare(Simulation world)
    {
        world.Indexes = [new IndexDefinition(Bucket.Type, world.Plan.N, Index)];
        foreach (var node in world.Nodes) node.See(node.View);
    }

    public static BatchStep StepOf(string name, Operation? change) => new(name, new(change), TimeToLive: null, ReturnsValue: false);

    public static AtomicBatch BatchOf(params IEnumerable<BatchStep> steps) => new(DataType.Document, [.. steps]);

    public static AtomicBatch ReadOf(params IEnumerable<string> names) =>
        BatchOf(names.Select(name => StepOf(name, change: null) with { ReturnsValue = true }));

    public UserCall SendTo(SimNode node)
    {
        var n = world.Plan.N;
        var majority = (n / 2) + 1;
        var target = key is null ? Bucket : Bucket.AtomicSibling(Encoding.UTF8.GetBytes(key));
        var command = new WriteCommand(target, DataType.Document, operation, new WriteQuorum(n, majority, majority, 0, 0))
        {
            Timeout = TimeSpan.FromSeconds(2), Deciding = Deciding.Always, Id = Id, TimeToLive = null,
        };
        if (node is { IsAlive: true, KnowsTypes: true }) node.Do(shard => shard.Write(this, command, new(n, 0), trace: null));
        else Reply = new WriteReply.Unavailable("The node is down.", TimeSpan.Zero);
        return this;
    }

    public UserCall Await()
    {
        world.AdvanceUntil(() => Reply is not null);
        return this;
    }

    public void Send(WriteReply reply) => Reply = reply;
}
