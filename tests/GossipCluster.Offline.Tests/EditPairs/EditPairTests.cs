using System.Text.Json.Nodes;
using GossipCluster.Client;

namespace GossipCluster.Offline.Tests.EditPairs;

/// <summary>Pairs of edits on one node, and on two devices. <see cref="EditPairSpec"/> has three nodes.</summary>
[Slow]
public sealed class EditPairTests : DeviceTest
{
    [Theory]
    [InlineData("documents", EditMode.Merge)]
    [InlineData("documents", EditMode.LaterWins)]
    [InlineData("shops", EditMode.Merge)]
    public Task One_after_the_other_they_end_as_on_plain_objects(string type, EditMode mode) => EditPair.ForAllAsync(async pair =>
    {
        var documents = new DocumentType(Node.Client, type).With(mode);
        await pair.PutAsync(documents, "shop");

        await pair.Subject.EditAsync(documents, "shop", pair.Key, pair.Ann);
        await pair.Subject.EditAsync(documents, "shop", pair.Key, pair.Bob);

        new Oracle(pair).RequireAnnThenBob(await pair.ReadAsync(documents, "shop"));
    });

    [Theory]
    [InlineData("documents", EditMode.Merge)]
    [InlineData("documents", EditMode.Available)]
    [InlineData("shops", EditMode.Merge)]
    public Task At_the_same_time_they_end_as_one_after_the_other(string type, EditMode mode) => EditPair.ForAllAsync(async pair =>
    {
        var documents = new DocumentType(Node.Client, type).With(mode);
        await pair.PutAsync(documents, "shop");

        await pair.RaceAsync(documents, documents, "shop");

        new Oracle(pair).RequireSerial(await pair.ReadAsync(documents, "shop"));
    });

    [Fact]
    public async Task On_one_device_they_end_as_on_plain_objects_before_and_after_the_upload()
    {
        await EditPair.ForAllAsync(pair => pair.PutAsync(Cluster, "shop"));
        var device = await StartSyncedAsync();

        await EditPair.ForAllAsync(async pair =>
        {
            await pair.Subject.EditAsync(device, pair.Key, pair.Ann);
            await pair.Subject.EditAsync(device, pair.Key, pair.Bob);
            new Oracle(pair).RequireAnnThenBob((await device.ReadAsync<JsonObject>(pair.Key, Cancel))!);
        });
        await device.SyncAsync(Cancel);

        await EditPair.ForAllAsync(async pair => new Oracle(pair).RequireAnnThenBob(await pair.ReadAsync(Cluster, "shop")));
        Assert.Empty(device.FailedChanges());
    }

    [Fact]
    public async Task On_two_devices_each_change_stays_or_loses_to_a_competing_one_or_is_reported()
    {
        await EditPair.ForAllAsync(pair => pair.PutAsync(Cluster, "shop"));
        var ann = await StartSyncedAsync("ann");
        var bob = await StartSyncedAsync("bob");

        await EditPair.ForAllAsync(pair => pair.Subject.EditAsync(ann, pair.Key, pair.Ann));
        await EditPair.ForAllAsync(pair => pair.Subject.EditAsync(bob, pair.Key, pair.Bob));
        await ann.SyncAsync(Cancel);
        await bob.SyncAsync(Cancel);

        var refused = bob.FailedChanges().ToDictionary(change => change.Keys.Single(), change => change.Message, StringComparer.Ordinal);
        await EditPair.ForAllAsync(async pair =>
        {
            var stored = await pair.ReadAsync(Cluster, "shop");
            if (refused.TryGetValue(pair.Key, out var message)) new Oracle(pair).RequireBobRefused(stored, message);
            else new Oracle(pair).RequireMerged(stored);
            Assert.True(JsonNode.DeepEquals(stored, await bob.ReadAsync<JsonObject>(pair.Key, Cancel)), "The device differs.");
        });
        Assert.Empty(ann.FailedChanges());
    }
}
