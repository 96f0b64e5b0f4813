using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Cluster;

/// <summary>Changes the ring and, if requested, waits until the data has moved.</summary>
internal static class RingChange
{
    // A load balancer that picks one of three nodes at random picks the same one so often in one of 177,000 tries.
    private const int ReceiverChecks = 12;

    private static readonly CommandArgument Wait = new("--wait", "Wait until the data has moved. Progress goes to standard error.", ArgumentKind.Flag);
    private static readonly CommandArgument Timeout = new(
        "--timeout",
        "How long to wait; implies --wait. After that, the exit code is 4, and the data keeps moving. [default: 10m]",
        ArgumentKind.Duration);
    private static readonly TimeSpan PatienceStandard = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>The arguments of every command that changes the ring.</summary>
    public static CommandArgument[] Arguments => [Wait, Timeout, MemoryPreview.IfFits];

    /// <summary>Sends a change of one node to <c>/cluster/members/NAME/...</c>.</summary>
    /// <param name="run">The command.</param>
    /// <param name="name">The node that changes; null for the one that receives the command.</param>
    /// <param name="change">The last part of the path, which is also the parameter of its plan.</param>
    /// <param name="weight">The new weight; null for other changes.</param>
    /// <param name="sentence">What is true of the node afterwards.</param>
    /// <param name="cancel">Stops the wait.</param>
    public static async Task<int> ApplyAsync(
        CommandRun run, string? name, string change, long? weight, string sentence, CancellationToken cancel)
    {
        name ??= await ReceiverAsync(run, cancel);
        var planned = weight is null ? name : $"{name}:{weight}";
        var plan = await MemoryPreview.PlanAsync(run, $"{change}={Uri.EscapeDataString(planned)}", cancel);
        var warning = await MemoryPreview.WarnAsync(run, plan, asks: change == "leave", cancel);
        if (change == "leave") await LossPreview.ConfirmAsync(run, plan, member => member.Name == name, cancel);

        var method = weight is null ? HttpMethod.Post : HttpMethod.Put;
        var json = weight is null ? null : $$"""{"weight":{{weight}}}""";
        var accepted = await run.Node.JsonAsync(method, $"/cluster/members/{Uri.EscapeDataString(name)}/{change}", json, cancel);
        return await FollowAsync(
            run, accepted, [name], $"{name} {sentence}", seconds => new { node = name, done = true, seconds, warning }, cancel);
    }

    /// <summary>Removes all members of a region.</summary>
    public static async Task<int> RemoveRegionAsync(CommandRun run, string region, CancellationToken cancel)
    {
        var plan = await MemoryPreview.PlanAsync(run, $"leave_region={Uri.EscapeDataString(region)}", cancel);
        var warning = await MemoryPreview.WarnAsync(run, plan, asks: true, cancel);
        await LossPreview.ConfirmAsync(run, plan, member => member.Region == region, cancel);

        var accepted = await run.Node.JsonAsync(HttpMethod.Post, $"/cluster/regions/{Uri.EscapeDataString(region)}/leave", null, cancel);
        string[] names = [.. accepted.GetProperty("nodes").EnumerateArray().Select(node => node.ToString())];
        var sentence = $"The region {region} ({string.Join(", ", names)}) has left the ring";
        return await FollowAsync(run, accepted, names, sentence, seconds => new { region, done = true, seconds, warning }, cancel);
    }

    /// <summary>The node that receives the command. Behind a load balancer, that would be any node.</summary>
    private static async Task<string> ReceiverAsync(CommandRun run, CancellationToken cancel)
    {
        var name = (await run.Node.GetAsync<ClusterAnswer>("/cluster/members", cancel)).Node;
        for (var check = 1; check < ReceiverChecks; check++)
        {
            using var newConnection = run.Node.ForOther(run.Node.Nodes[0], run.Node.Options.RequestTimeout);
            var other = (await newConnection.GetAsync<ClusterAnswer>("/cluster/members", cancel)).Node;
            if (other != name)
                throw new CommandException($"Both {name} and {other} answer at this address. Name the node that leaves.", ExitCode.Usage);
        }

        return name;
    }

    private static async Task<int> FollowAsync(
        CommandRun run, JsonElement accepted, string[] names, string sentence, Func<double, object> resultAfter, CancellationToken cancel)
    {
        if ((run.DurationOf(Timeout) ?? (run.Has(Wait) ? PatienceStandard : null)) is not { } patience)
        {
            run.Output.Line(
                run.IsJson ? accepted.GetRawText() : $"{sentence}. Its data is moving. To see the progress: gossip cluster status");
            return ExitCode.Done;
        }

        run.Output.Progress($"{sentence}. Waiting until the data has moved.");
        var watch = Stopwatch.StartNew();
        var wait = new HandoffWait(run, names, accepted.TextOf("standing"));
        var last = string.Empty;
        while (true)
        {
            var (isDone, progress) = await wait.CheckAsync(cancel);
            if (progress != last) run.Output.Progress(progress);
            last = progress;
            if (isDone) break;
            if (watch.Elapsed >= patience)
            {
                var late = $"The ring is changed, but after {watch.Elapsed.TotalSeconds:0} s the change is not complete.";
                throw new CommandException($"{late} {progress}{await wait.DiskTroublesAsync(cancel)}", ExitCode.NotYet);
            }

            await Task.Delay(CheckInterval, cancel);
        }

        if (run.IsJson) run.JsonLine(resultAfter(Math.Round(watch.Elapsed.TotalSeconds, 1)));
        else run.Output.Line(string.Create(CultureInfo.InvariantCulture, $"Done after {watch.Elapsed.TotalSeconds:0.0} s."));
        return ExitCode.Done;
    }
}
