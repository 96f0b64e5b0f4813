// A till for tests that kill it. It answers each line of its input with one line, and ends with its input. It syncs only in the background.
using System.Globalization;
using GossipCluster.Offline;
using GossipCluster.Till;

if (args is not [var file, var shopName, var url, var proxy, var certificate])
{
    await Console.Error.WriteLineAsync("Usage: GossipCluster.Till FILE SHOP URL PROXY CERTIFICATE");
    return 2;
}

using var http = new Uplink(new Uri(url), new Uri(proxy), certificate).ClientOf(shopName);
var options = new OfflineOptions { JsonContext = TillJson.Default, RetryDelayMax = TimeSpan.FromSeconds(2) };
await using var copy = await OfflineCopy.OpenAsync(file, http, options);
var shop = copy.Bucket(shopName);

while (await Console.In.ReadLineAsync() is { } line)
{
    Console.WriteLine(line.Split(' ') switch
    {
        ["sell", var sale, var cents] => await SellAsync(sale, int.Parse(cents, CultureInfo.InvariantCulture)),
        ["show"] => Tally.Describe(shop.Entries<Tally>()),
        ["status"] => shop.Status is { IsOnline: true, WaitingCount: 0 } ? "synced" : shop.Status.ToString().ReplaceLineEndings(" "),
        ["failed"] => string.Join(' ', shop.FailedChanges().Select(change => $"{change.Keys[0]}:{change.Error}")),
        _ => throw new InvalidOperationException($"Unknown command: {line}"),
    });
}

return 0;

async Task<string> SellAsync(string sale, int cents)
{
    await Tally.SellAsync(shop, sale, cents);
    return "sold";
}
