using Tills;

// Headquarters listens on this port, the tills on the next two, and the node on two more.
var settings = new ConfigurationBuilder().AddCommandLine(args).Build();
var port = settings.GetValue("port", 5001);

await (settings["only"] switch
{
    null => ThreeProcesses.RunAsync(args, port),
    "headquarters" => Headquarters.RunAsync(BuilderFor(port), nodePort: port + 3),
    "till-1" => Till.RunAsync(BuilderFor(port + 1), "till-1", shop: "north", headquartersPort: port),
    "till-2" => Till.RunAsync(BuilderFor(port + 2), "till-2", shop: "south", headquartersPort: port),
    var other => throw new InvalidOperationException($"--only must be headquarters, till-1 or till-2, not '{other}'."),
});

WebApplicationBuilder BuilderFor(int ownPort)
{
    var builder = WebApplication.CreateBuilder(args);
    builder.WebHost.UseUrls($"http://127.0.0.1:{ownPort}");
    builder.Logging.SetMinimumLevel(LogLevel.Warning).AddFilter("Microsoft.Hosting.Lifetime", LogLevel.Information);
    return builder;
}
