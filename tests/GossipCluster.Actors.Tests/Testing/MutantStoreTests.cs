using System.Text;
using GossipCluster.Actors.Feeds;
using GossipCluster.Actors.Testing;
using GossipCluster.Actors.Tests.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Actors.Tests.Testing;

public sealed class MutantStoreTests
{
    private static readonly Key Fruit = Key.Of("sets", "b", "fruit");

    [Fact]
    public async Task A_removed_element_is_back_when_the_remove_is_answered()
    {
        await using var stores = new TestStores(new WatchOptions());
        await stores.WaitSyncedAsync(TestContext.Current.CancellationToken);
        var mutant = new MutantStore(stores.Nodes[0], Mutant.Resurrect);
        ReadOnlyMemory<byte> apple = "apple"u8.ToArray();
        await WriteAsync(mutant, new Operation.UpdateSet(Add: [apple], Remove: []));

        await WriteAsync(mutant, new Operation.UpdateSet(Add: [], Remove: [apple]));

        var read = await stores.Nodes[1].ReadAsync(new ReadCommand(Fruit, new ReadQuorum(3, 3, 0)));
        var found = Assert.IsType<ReadReply.Found>(read);
        var set = Assert.IsType<DataValue.Elements>(found.Value);
        Assert.Equal(["apple"], set.Items.Select(element => Encoding.UTF8.GetString(element.Span)));
    }

    private static async Task WriteAsync(MutantStore store, Operation operation)
    {
        var command = new WriteCommand(Fruit, DataType.Set, operation, new WriteQuorum(3, 3, 3, 0, 0)) { TimeToLive = null };
        Assert.IsType<WriteReply.Written>(await store.WriteAsync(command));
    }
}
