using System.Globalization;
using GossipCluster.Client;

namespace GossipCluster.Commands.Data;

/// <summary>The commands of <c>lease</c>. Scripts pass the fencing number from one to the next.</summary>
internal static class LeasePalette
{
    private static readonly CommandArgument Bucket = new("BUCKET", "Bucket of the type registers.") { IsRequired = true };
    private static readonly CommandArgument Key = new("KEY", "Key.") { IsRequired = true };
    private static readonly CommandArgument Fence =
        new("FENCE", "The fencing number that 'lease acquire' printed.", ArgumentKind.Number) { IsRequired = true };
    private static readonly CommandArgument For = new("--for", "How long the lease lasts from now. [default: 30s]", ArgumentKind.Duration);
    private static readonly CommandArgument Owner =
        new("--owner", "The holder's name, which 'lease show' prints. [default: the name of this machine]");

    public static CommandPalette Create() => new("lease", "Takes, renews and releases locks that end by themselves.",
    [
        new(
            "acquire",
            "Takes a lease and prints its fencing number. Exit code 6: somebody already holds the lease.",
            AcquireAsync, Bucket, Key, For, Owner),
        new(
            "renew",
            "Extends a lease, even an expired one that nobody else has taken. Never shortens it. "
            + "Exit code 6: the lease was already released, or has another holder.",
            RenewAsync, Bucket, Key, Fence, For),
        new(
            "release",
            "Ends a lease. Exit code 6: the lease was already released, or has another holder.",
            ReleaseAsync, Bucket, Key, Fence),
        new("show", "Shows who holds a lease. Exit code 5: nobody holds it.", ShowAsync, Bucket, Key),
    ]);

    private static async Task<int> AcquireAsync(CommandRun run, CancellationToken cancel)
    {
        var (bucket, key, _) = LeaseOf(run);
        var owner = run.TextOf(Owner) ?? Environment.MachineName;
        var lease = await run.Node.Leases.TryAcquireAsync(bucket, key, owner, DurationOf(run), cancel)
            ?? throw new CommandException($"The lease is held. To see by whom: gossip lease show {bucket} {key}", ExitCode.ConditionFailed);
        if (run.IsJson) return Show(run, lease);
        run.Output.Line(lease.Fence.ToString(CultureInfo.InvariantCulture));
        return ExitCode.Done;
    }

    private static async Task<int> RenewAsync(CommandRun run, CancellationToken cancel) =>
        Show(run, await run.Node.Leases.RenewAsync(LeaseOf(run), DurationOf(run), cancel) ?? throw Lost());

    private static async Task<int> ReleaseAsync(CommandRun run, CancellationToken cancel)
    {
        var lease = LeaseOf(run);
        if (!await run.Node.Leases.ReleaseAsync(lease, cancel)) throw Lost();
        if (run.IsJson) run.JsonLine(new { bucket = lease.Bucket, key = lease.Key, fence = lease.Fence, released = true });
        else run.Output.Line("Released.");
        return ExitCode.Done;
    }

    private static async Task<int> ShowAsync(CommandRun run, CancellationToken cancel) =>
        Show(run, await run.Node.Leases.ReadAsync(run.TextOf(Bucket)!, run.TextOf(Key)!, cancel)
            ?? throw new CommandException("The lease is free.", ExitCode.NotFound));

    private static int Show(CommandRun run, Lease lease)
    {
        var ((bucket, key, fence), owner, until) = (lease, lease.Owner, lease.Until);
        if (run.IsJson) run.JsonLine(new { bucket, key, fence, owner, until });
        else run.Output.Line(string.Create(CultureInfo.InvariantCulture, $"Held by {owner} until {until:u}, with fencing number {fence}."));
        return ExitCode.Done;
    }

    private static Lease LeaseOf(CommandRun run) => new(run.TextOf(Bucket)!, run.TextOf(Key)!, run.NumberOf(Fence) ?? 0);

    private static TimeSpan DurationOf(CommandRun run) => (run.DurationOf(For) ?? TimeSpan.FromSeconds(30)) is { Ticks: > 0 } duration
        ? duration
        : throw new CommandException("--for must be longer than 0s.", ExitCode.Usage);

    private static CommandException Lost() => new("The lease is not held with this fencing number.", ExitCode.ConditionFailed);
}
