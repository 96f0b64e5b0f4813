using System.Text.Json;
using GossipCluster.Client;

namespace GossipCluster.Commands.Data;

/// <summary>The commands of <c>devices</c>.</summary>
internal static class DevicePalette
{
    private static readonly CommandArgument Type = new("TYPE", "An atomic bucket type of documents.") { IsRequired = true };
    private static readonly CommandArgument Bucket = new("BUCKET", "Bucket.") { IsRequired = true };
    private static readonly CommandArgument User = new("USER", "The user, as shown by: devices list") { IsRequired = true };
    private static readonly CommandArgument Device = new("DEVICE", "The device, as shown by: devices list") { IsRequired = true };
    private static readonly CommandArgument Idle =
        new("--idle-days", "Lists only devices that have not synced for so many days.", ArgumentKind.Number);

    public static CommandPalette Create() => new("devices", "Lists and forgets the devices that have offline copies of a bucket.",
    [
        new("list", "Lists the devices of a bucket with their last sync, which can be ten minutes behind.", ListAsync, Type, Bucket, Idle),
        new(
            "forget",
            "Forgets a device. If it returns, its waiting changes become uncertain. Exit code 5: there is no such device.",
            ForgetAsync, Type, Bucket, User, Device),
    ]);

    private static async Task<int> ListAsync(CommandRun run, CancellationToken cancel)
    {
        var devices = await ReadAllAsync(run, cancel);
        var total = devices.Count;
        var now = DateTimeOffset.UtcNow;
        if (run.NumberOf(Idle) is { } days) devices.RemoveAll(device => AgeOf(device, now).TotalDays < days);

        if (run.IsJson) run.JsonLine(new { total, devices });
        else if (total == 0) run.Output.Line("The bucket has no devices.");
        else if (devices.Count == 0) run.Output.Line("All devices have synced within that time.");
        else run.Output.Table(["user", "device", "last sync", "ago", "changes", "refused"], devices.ConvertAll(one => RowOf(one, now)));
        return ExitCode.Done;
    }

    private static async Task<int> ForgetAsync(CommandRun run, CancellationToken cancel)
    {
        var user = run.TextOf(User)!;
        var device = run.TextOf(Device)!;
        try
        {
            var path = $"{PathOf(run)}?user={Uri.EscapeDataString(user)}&device={Uri.EscapeDataString(device)}";
            await run.Node.JsonAsync(HttpMethod.Delete, path, cancel: cancel);
        }
        catch (GossipClusterException unknown) when (unknown.Title == "unknown-device")
        {
            throw new CommandException($"{unknown.Sentence} To list the devices: gossip devices list", ExitCode.NotFound);
        }

        if (run.IsJson) run.JsonLine(new { user, device });
        else run.Output.Line("The device is forgotten. It can register again, unless the application locks its user out.");
        return ExitCode.Done;
    }

    private static async Task<List<JsonElement>> ReadAllAsync(CommandRun run, CancellationToken cancel)
    {
        List<JsonElement> devices = [];
        var query = string.Empty;
        while (true)
        {
            var page = await run.Node.GetAsync(PathOf(run) + query, cancel);
            devices.AddRange(page.GetProperty("devices").EnumerateArray());
            if (page.TextOf("next") is not { Length: > 0 } next) return devices;

            query = $"?after={Uri.EscapeDataString(next)}";
        }
    }

    private static IReadOnlyList<string> RowOf(JsonElement device, DateTimeOffset now) =>
    [
        device.TextOf("user"), device.TextOf("device"), device.TextOf("last_sync"), Units.Duration(AgeOf(device, now)),
        device.GetProperty("changes").GetRawText(), device.GetProperty("refused").GetRawText(),
    ];

    private static TimeSpan AgeOf(JsonElement device, DateTimeOffset now)
    {
        var last = device.GetProperty("last_sync").GetDateTimeOffset();
        return last < now ? now - last : TimeSpan.Zero;
    }

    private static string PathOf(CommandRun run) => (run.TextOf(Type), run.TextOf(Bucket)) is ([_, ..] type, [_, ..] bucket)
        ? $"/types/{Uri.EscapeDataString(type)}/buckets/{Uri.EscapeDataString(bucket)}/devices"
        : throw new CommandException("TYPE and BUCKET must not be empty.", ExitCode.Usage);
}
