using GossipCluster.Documents.Devices;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>What the application allows a user: the jobs of some owners, and the totals. Each user is one letter.</summary>
internal sealed record Grant(string ReadOwners, string WriteOwners, bool MayHandOver)
{
    public const string Index = "/owners";
    public const string TotalsPrefix = "totals";

    private static readonly IndexList Indexes = new([Index]);

    public DeviceAccess Access { get; } = new(
        Selection.Of([OwnedBy(ReadOwners), KeysWith(TotalsPrefix)], Indexes),
        Selection.Of([OwnedBy(WriteOwners), KeysWith(TotalsPrefix), KeysWith(Ledger.Key)], indexes: null),
        MayHandOver);

    public bool Reads(string key, Job job) => Contains(ReadOwners, key, job);

    public bool Allows(string key, Job? before, Job? after)
    {
        var endsInside = after is null || Contains(WriteOwners, key, after);
        if (before is null) return endsInside;

        var takesBack = after is not null && Reads(key, after) && !Reads(key, before);
        return Contains(WriteOwners, key, before) && (endsInside || MayHandOver) && !takesBack;
    }

    public override string ToString() => $"reading {ReadOwners}, writing {WriteOwners}, handing over: {MayHandOver}";

    private static bool Contains(string owners, string key, Job job) =>
        key.StartsWith(TotalsPrefix, StringComparison.Ordinal) || job.Owners.Intersect(owners).Any();

    private static Search OwnedBy(string owners) => new() { Where = $$$"""{"/owners":{"in":{{{Job.ListOf(owners)}}}}}""" };

    private static Search KeysWith(string prefix) => new() { Where = $$$"""{"$key":{"prefix":"{{{prefix}}}"}}""" };
}
