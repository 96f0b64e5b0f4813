using System.Diagnostics;
using GossipCluster.Core.Modules;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Wire;

namespace GossipCluster.Simulation.Tests.Shards.Hosting;

public sealed class RoutesTests
{
    private readonly SimNode _node = new Scenario().Nodes[0];

    [Theory]
    [InlineData(typeof(PeerMessage))]
    [InlineData(typeof(CallMessage))]
    [InlineData(typeof(AuditProtocol.Message))]
    [InlineData(typeof(ShardEffect))]
    [InlineData(typeof(RepairOrder))]
    public void Every_message_and_effect_has_a_handler(Type family)
    {
        var types = TypesOf(family);

        Assert.NotEmpty(types);
        Assert.All(types, type => Assert.True(_node.Shard.Routes.Handles(type), $"No part of the shard handles {type.Name}."));
    }

    [Fact]
    public void A_message_without_a_handler_is_an_error()
    {
        var error = Assert.Throws<UnreachableException>(() => _node.Shard.Routes.Deliver(default, new Stray()));

        Assert.Equal("No part of the shard handles Stray.", error.Message);
    }

    [Fact]
    public void Every_part_takes_part_in_the_life_cycle_once()
    {
        var created = _node.Parts.Select(part => part.GetType().Name);

        Assert.Equivalent(TypesOf(typeof(ShardPart)).Select(type => type.Name), created, strict: true);
    }

    private static List<Type> TypesOf(Type family) =>
    [
        .. from assembly in Catalog.Modules.Select(module => module.GetType().Assembly).Append(typeof(Shard).Assembly)
           from type in assembly.GetTypes()
           where !type.IsAbstract && family.IsAssignableFrom(type)
           select type,
    ];

    private sealed record Stray : ShardEffect;
}
