// An application as users write it: a client, an endpoint for devices, or the devices. Tests run it with the packages of two releases.
// It checks each result, and prints the name of each part that has passed.
using GossipCluster.Client;
using GossipCluster.TestApplication;

if (args is not [var role, var node, .. var rest]) return await UsageAsync();

using var store = new GossipClusterClient(node);
switch (role, rest)
{
    case ("client", [var name]):
        await new DataTypeTour(store, name).RunAsync();
        await new DocumentTour(store, name).RunAsync();
        await new ScanTour(store, name).RunAsync();
        return 0;
    case ("endpoint", []):
        await SyncEndpoint.RunAsync(node);
        return 0;
    case ("work", [var endpoint, var folder]):
        await new Technicians(store, new Uri(endpoint), folder).WorkAsync();
        await new Timekeeper(store, new Uri(endpoint), folder).WorkAsync();
        return 0;
    case ("resume", [var endpoint, var folder]):
        await new Technicians(store, new Uri(endpoint), folder).ResumeAsync();
        await new Timekeeper(store, new Uri(endpoint), folder).ResumeAsync();
        return 0;
    default:
        return await UsageAsync();
}

static async Task<int> UsageAsync()
{
    await Console.Error.WriteLineAsync("Usage: client NODE NAME | endpoint NODE | work NODE ENDPOINT FOLDER | resume NODE ENDPOINT FOLDER");
    return 2;
}
