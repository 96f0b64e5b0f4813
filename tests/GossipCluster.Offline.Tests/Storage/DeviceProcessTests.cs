using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Offline.Tests.Storage;

public sealed class DeviceProcessTests : FileTest
{
    private static readonly string Program = typeof(Totals).Assembly.Location;

    [Fact]
    public async Task Every_sale_that_a_killed_device_has_confirmed_counts_once()
    {
        var kills = LongTests.AreOn ? 20 : 2;
        HashSet<string> confirmed = [];
        for (var kill = 0; kill < kills; kill++)
        {
            using var device = Launch("dotnet", Program, "sell", Folder, Url);
            try
            {
                for (var sale = 0; sale < 10 + (3 * kill); sale++) confirmed.Add((await device.StandardOutput.ReadLineAsync(Cancel))!);
                if (kill == 0) await Assert.ThrowsAsync<IOException>(() => StartAsync());
            }
            finally
            {
                device.Kill();
            }

            while (await device.StandardOutput.ReadLineAsync(Cancel) is { } key) confirmed.Add(key);
            await device.WaitForExitAsync(Cancel);
        }

        var shop = await StartSyncedAsync();

        var orders = shop.Keys("order-").ToHashSet();
        Assert.Superset(confirmed, orders);
        Assert.InRange(orders.Count - confirmed.Count, 0, kills);
        Assert.Equal(orders.Count, CountIn(shop));
        Assert.Empty(shop.FailedChanges());
    }

    [Slow]
    [Fact]
    public async Task A_device_that_is_killed_while_it_changes_its_key_loses_no_sale()
    {
        HashSet<string> confirmed = [];
        for (var kill = 0; kill < (LongTests.AreOn ? 20 : 2); kill++)
        {
            using var device = Launch("dotnet", Program, "rekey", Folder, Url);
            try
            {
                confirmed.Add((await device.StandardOutput.ReadLineAsync(Cancel))!);

                // The pause only varies the step at which the device dies.
                await Task.Delay(3 + (2 * kill), Cancel);
            }
            finally
            {
                device.Kill();
            }

            while (await device.StandardOutput.ReadLineAsync(Cancel) is { } key) confirmed.Add(key);
            await device.WaitForExitAsync(Cancel);
            Assert.False(FolderHas("order-"));
        }

        var shop = await StartSyncedAsync(options: Keyed("a", previous: "b"));

        Assert.Superset(confirmed, shop.Keys("order-").ToHashSet());
        Assert.Equal(shop.Keys("order-").Count, CountIn(shop));
    }

    [Fact]
    public async Task A_device_restarts_on_a_full_disk_and_goes_on_when_there_is_room()
    {
        OwnDisk.Require();

        var lines = await RunAsync([.. new OwnDisk("till", megabytes: 2).LauncherFor(Folder), "dotnet", Program, "fill", Folder, Url]);

        var shop = await StartSyncedAsync();
        var isError = lines.ToLookup(line => line.StartsWith("The disk is full", StringComparison.Ordinal));
        Assert.NotEmpty(isError[true]);
        Assert.Equal(isError[false].Order(StringComparer.Ordinal), shop.Keys("order-"));
        Assert.Equal(isError[false].Count(), CountIn(shop));
    }
}
