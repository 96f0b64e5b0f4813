using System.Text.Json;
using System.Text.Json.Serialization;
using GossipCluster.Client;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>Classes whose serializer leaves out default values.</summary>
public sealed class OmittedDefaultTests : DeviceTest
{
    private static readonly JsonSerializerOptions Omitting =
        new(JsonSerializerOptions.Web) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault };

    [Fact]
    public async Task A_struct_with_only_defaults_does_not_get_its_initial_values()
    {
        var documents = Cluster.With(Omitting);

        await documents.PutAsync("shop", "k", new Box { Label = default }, cancel: Cancel);

        Assert.Null((await documents.ReadAsync<Box>("shop", "k", cancel: Cancel)).Value!.Label.Text);
    }

    [Fact]
    public async Task A_reset_of_a_member_that_was_renamed_meanwhile_is_not_lost()
    {
        await StoreAsync("k", """{"Left":1,"Weight":1}""");
        var shop = await StartSyncedAsync(options: new() { SyncsInBackground = false, JsonOptions = Omitting });
        await shop.EditAsync<Box>("k", box => box with { Left = 0 }, cancel: Cancel);
        await Cluster.With(Omitting).EditAsync<Box>("shop", "k", box => box with { Weight = 2 }, cancel: Cancel);

        await shop.SyncAsync(Cancel);

        Assert.Equal("guard-failed", Assert.Single(shop.FailedChanges()).Error);
    }

    private sealed record Box(int Left = 0, int Weight = 0)
    {
        public Label Label { get; init; } = new();
    }

    private record struct Label()
    {
        public string? Text { get; init; } = "none";
    }
}
