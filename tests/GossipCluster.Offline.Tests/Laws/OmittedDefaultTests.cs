using System.Runtime.InteropServices;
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

    [Fact]
    public async Task A_merge_resets_a_member_that_was_renamed_meanwhile()
    {
        await StoreAsync("k", """{"Left":1,"Weight":1}""");
        var shop = await StartSyncedAsync(options: new() { SyncsInBackground = false, JsonOptions = Omitting });
        shop.OnConflict<Box>(conflict => conflict.Merged);
        await shop.EditAsync<Box>("k", box => box with { Left = 0 }, cancel: Cancel);
        await Cluster.With(Omitting).EditAsync<Box>("shop", "k", box => box with { Weight = 2 }, cancel: Cancel);

        await shop.SyncAsync(Cancel);

        Assert.Equal(new Box(Left: 0, Weight: 2), (await Cluster.With(Omitting).ReadAsync<Box>("shop", "k", cancel: Cancel)).Value);
    }

    [Fact]
    public async Task A_query_needs_no_struct_without_its_initial_values()
    {
        var shop = await StartSyncedAsync(options: new() { SyncsInBackground = false, JsonOptions = Omitting });
        await shop.PutAsync("k", new Desk(new Owner { Name = "ann" }), cancel: Cancel);

        Assert.Equal(1, await shop.Query<Desk>().Where(desk => desk.Owner.Login == "ANN").CountAsync(Cancel));
    }

    [Theory]
    [InlineData("{}", 5)]
    [InlineData("""{"sound":{}}""", 5)]
    [InlineData("""{"sound":{"volume":3}}""", 0)]
    public async Task A_merge_keeps_the_other_members_of_a_struct_that_had_or_gets_only_defaults(string stored, int volume)
    {
        var documents = Cluster.With(Omitting);
        await StoreAsync("k", stored);
        var shop = await StartSyncedAsync(options: new() { SyncsInBackground = false, JsonOptions = Omitting });
        shop.OnConflict<Radio>(conflict => conflict.Merged);
        await shop.EditAsync<Radio>("k", radio => new Radio(radio.Sound with { Volume = volume }), cancel: Cancel);
        await documents.EditAsync<Radio>("shop", "k", radio => new Radio(radio.Sound with { IsMuted = true }), cancel: Cancel);

        await shop.SyncAsync(Cancel);

        var merged = await documents.ReadAsync<Radio>("shop", "k", cancel: Cancel);
        Assert.Equal(new Sound(volume, IsMuted: true), merged.Value!.Sound);
    }

    [Theory]
    [InlineData("""{"sound":{"brand":"x"}}""", 5)]
    [InlineData("""{"sound":{"brand":"x","volume":3}}""", 0)]
    public async Task An_edit_keeps_the_unknown_members_of_a_struct_that_had_or_gets_only_defaults(string stored, int volume)
    {
        var documents = Cluster.With(Omitting);
        await StoreAsync("k", stored);

        await documents.EditAsync<Radio>("shop", "k", radio => new Radio(radio.Sound with { Volume = volume }), cancel: Cancel);

        var typed = await documents.ReadAsync<Radio>("shop", "k", cancel: Cancel);
        var plain = await documents.ReadAsync("shop", "k", cancel: Cancel);
        Assert.Equal(volume, typed.Value!.Sound.Volume);
        Assert.Contains("\"brand\":\"x\"", plain.Value.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"sound":{"brand":"x"}}""", 5)]
    [InlineData("""{"sound":{"brand":"x","volume":3}}""", 0)]
    public async Task A_whole_write_keeps_the_unknown_members_of_a_struct_that_had_or_gets_only_defaults(string stored, int volume)
    {
        var documents = Cluster.With(Omitting);
        await StoreAsync("k", stored);

        await documents.EditAsync<Alarm>("shop", "k", alarm => new Alarm(alarm.Sound with { Volume = volume }), cancel: Cancel);

        var typed = await documents.ReadAsync<Alarm>("shop", "k", cancel: Cancel);
        var plain = await documents.ReadAsync("shop", "k", cancel: Cancel);
        Assert.Equal(volume, typed.Value!.Sound.Volume);
        Assert.Contains("\"brand\":\"x\"", plain.Value.ToString(), StringComparison.Ordinal);
    }

    private sealed record Radio(Sound Sound);

    [Whole]
    private sealed record Alarm(Sound Sound);

    [StructLayout(LayoutKind.Auto)]
    private readonly record struct Sound(int Volume, bool IsMuted);

    private sealed record Desk(Owner Owner);

    private record struct Owner()
    {
        public string Name { get; init; } = string.Empty;

        public readonly string Login => Name.ToUpperInvariant();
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
