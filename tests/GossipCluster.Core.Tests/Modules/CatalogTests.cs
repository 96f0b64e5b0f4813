using System.Reflection;
using System.Runtime.Loader;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Modules;
using GossipCluster.Core.Shards.Atomic;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Profiling;
using GossipCluster.Core.Wire;
using GossipCluster.Documents;
using GossipCluster.Redis;

namespace GossipCluster.Core.Tests.Modules;

public sealed class CatalogTests
{
    private const byte FreeNumber = 200;

    [Fact]
    public void With_the_modules_of_a_node_it_defines_each_data_type_once() =>
        Assert.Equal(Enum.GetValues<DataType>(), Catalog.Types.Select(definition => definition.Type).Order());

    [Fact]
    public void A_module_is_added_once()
    {
        Catalog.Register(new DocumentsModule());

        Assert.Single(Catalog.Modules.OfType<DocumentsModule>());
    }

    [Theory]
    [InlineData(DataType.Counter, FreeNumber, FreeNumber)]
    [InlineData(null, RunCommands.WireCode, FreeNumber)]
    [InlineData(null, AtomicBatch.WireCode, FreeNumber)]
    [InlineData(null, OperationWire.ConditionalCode, FreeNumber)]
    [InlineData(null, (byte)DataType.Set, FreeNumber)]
    [InlineData(null, FreeNumber, 1)]
    [InlineData(null, FreeNumber, 41)]
    public void A_module_with_a_number_that_is_taken_adds_nothing(DataType? type, byte code, byte message)
    {
        Assert.Throws<InvalidOperationException>(() => Catalog.Register(new Numbered(type, code, message)));

        Assert.Empty(Catalog.Modules.OfType<Numbered>());
        Assert.Null(Catalog.FormOf(FreeNumber));
    }

    /// <summary>A second copy of the kernel has its own catalog.</summary>
    [Fact]
    public void A_data_type_without_its_module_is_an_error_and_no_damage()
    {
        var kernel = new AssemblyLoadContext("without modules").LoadFromAssemblyPath(typeof(Catalog).Assembly.Location);
        var layoutOf = kernel.GetType(typeof(ItemLayout).FullName!)!.GetMethod(nameof(ItemLayout.Of))!;

        var missing = Assert.Throws<TargetInvocationException>(() => layoutOf.Invoke(null, [(byte)DataType.Document]));

        Assert.StartsWith("No module has the data type Document.", missing.InnerException!.Message, StringComparison.Ordinal);
        Assert.NotNull(layoutOf.Invoke(null, [(byte)DataType.Counter]));
        Assert.NotNull(layoutOf.Invoke(null, [FreeNumber]));
    }

    private sealed class Numbered(DataType? type, byte code, byte message) : FeatureModule
    {
        public override IEnumerable<TypeDefinition> Types => type is { } known ? [TypeDefinition.Of(known)] : [];

        public override IEnumerable<(byte Code, ICase<Operation> Form)> Operations => [(code, AtomicBatch.Form)];

        public override IEnumerable<(byte Number, ICase<CallMessage> Form)> Messages => [(message, HoldEnd.Form)];

        public override IBucketFeature AddParts(ShardContext shard, HostedReplicas replicas, SlicedWork work) =>
            throw new InvalidOperationException("It is never registered.");

        public override FeatureSurvey NewSurvey() => throw new InvalidOperationException("It is never registered.");
    }
}
