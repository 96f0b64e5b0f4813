using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Offline.Writes;

namespace GossipCluster.Simulation.Tests.Devices.Crews;

/// <summary>A job. Each migration moves its time into the next unit. Each entry has a digit of its own in a sum, to the base 4.</summary>
internal sealed record WorkOrder(
    int Version, [Sum] long Hours, [Sum] long Minutes, [Sum] long Seconds, [Sum] long RemovedTicks, List<Chore> Chores, int Note,
    string[] Owners)
{
    public const int VersionMax = 2;
    public const int DigitsMax = 24;

    public static readonly string[] Keys = ["job-0", "job-1"];

    public static WorkOrder New(string owner) => new(0, 0, 0, 0, 0, [new(1, 0), new(2, 0), new(3, 0)], Note: 0, [owner]);

    public static WorkOrder Parse(string text) => JsonSerializer.Deserialize<WorkOrder>(text, JsonSerializerOptions.Web)!;

    public static DocumentUpgrade UpgradeTo(int version) => DocumentUpgrade.Of<WorkOrder>(
        "jobs", (WorkOrder job) => job.Version, version - 1, version, job => job.Migrated(), keyPrefix: null, DocumentJson.Default);

    public JsonObject ToJson() => JsonSerializer.SerializeToNode(this, JsonSerializerOptions.Web)!.AsObject();

    public WorkOrder Migrated() => Version == 0
        ? this with { Hours = 0, Minutes = Minutes + (60 * Hours) }
        : this with { Minutes = 0, Seconds = Seconds + (60 * Minutes) };

    public WorkOrder With(Entry entry) => (entry.Chore, Version) switch
    {
        ( > 0, _) => this with { Chores = Chores.ConvertAll(chore => chore.With(entry)) },
        (_, 0) => this with { Hours = Hours + entry.Amount },
        (_, 1) => this with { Minutes = Minutes + (60 * entry.Amount) },
        _ => this with { Seconds = Seconds + (3600 * entry.Amount) },
    };

    public WorkOrder Without(Chore chore) => this with { Chores = [.. Chores.Except([chore])], RemovedTicks = RemovedTicks + chore.Ticks };

    public bool HasOnlyItsUnit() => new[] { Hours, Minutes, Seconds }.Where((_, unit) => unit != Version).All(time => time == 0);

    /// <summary>The sum of all entries.</summary>
    public long Total() => Hours + (Minutes / 60) + (Seconds / 3600) + RemovedTicks + Chores.Sum(chore => chore.Ticks);
}

internal sealed record Chore(int Id, [Sum] long Ticks)
{
    public Chore With(Entry entry) => Id == entry.Chore ? this with { Ticks = Ticks + entry.Amount } : this;
}

/// <summary>One piece of work on a job: some time, or else a tick of a chore.</summary>
internal sealed record Entry(string Key, int Digit, int Chore)
{
    public long Amount => 1L << (2 * Digit);

    public int CountIn(long total) => (int)((total >> (2 * Digit)) & 3);

    public override string ToString() => FormattableString.Invariant($"{Key}#{Digit}{(Chore > 0 ? " (a tick)" : string.Empty)}");
}
