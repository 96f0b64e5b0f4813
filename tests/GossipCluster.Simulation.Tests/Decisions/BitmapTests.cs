using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>Clients set bits in three chunks, with the faults of a <see cref="DecidingRun"/> (see <c>BitmapLayout</c>).</summary>
public sealed class BitmapTests
{
    // The values of a run. Each has its own bit, whose offset is a hundred times the value.
    private static readonly string[] Values = [.. Enumerable.Range(100, 100).Select(value => $"{value}")];
    private static readonly string Read = $"BITFIELD_RO {string.Join(' ', Values.Select(value => $"GET u1 {value}00"))}";

    private static readonly Workload Growing = new("bitmap", Read, ["SETBIT #00 1", "BITFIELD INCRBY u1 #00 1"], LostBits);

    private static readonly Workload Replaced = new(
        "replaced bitmap", Read, [.. Growing.Writes, .. Growing.Writes, $"~{Read}; DEL", $"~{Read}; SET same"], ReturnedBits);

    [Fact]
    public void No_acknowledged_bit_is_lost_and_no_deleted_bit_returns() => Seeds.Run(
        countDefault: 40, [Workload.Kept, Promise.Converges],
        (seed, trace) => new DecidingRun(seed, random => new KeyClients(random, [Growing, Replaced]), trace: trace));

    [Fact]
    public void Bits_are_lost_if_their_writes_do_not_decide()
    {
        var mutant = Growing with { Writes = [$"~{Read}; SETBIT #00 1"] };

        Seeds.AssertAny(0, seed => Seeds.Shows(new DecidingRun(seed, random => new KeyClients(random, [mutant])), "lacks the bit"));
    }

    private static IEnumerable<string> LostBits(Simulation world, List<Call> calls)
    {
        var writes = calls.FindAll(call => call.Commands != Read);
        var reads = calls.FindAll(call => call is { Decides: true, IsAnswered: true });
        foreach (var read in reads)
        {
            var acknowledged = writes.Where(write => write.End < read.Start && (write.Decides || write.IsOnVoters));
            var owed = acknowledged.Select(write => write.Value).Union(reads.Where(other => other.End < read.Start).SelectMany(BitsOf));
            foreach (var value in owed.Except(BitsOf(read))) yield return $"the read at {read.Start} lacks the bit of {value}";
            foreach (var value in BitsOf(read).Except(writes.Select(write => write.Value))) yield return $"nobody set the bit of {value}";
        }
    }

    private static IEnumerable<string> ReturnedBits(Simulation world, List<Call> calls) =>
        from delete in calls
        where delete is { Decides: false, IsOnVoters: true }
        from read in calls
        where read is { Decides: true, IsAnswered: true } && read.Start > delete.End
        from value in BitsOf(read).Intersect(BitsOf(delete))
        select $"the bit of {value} returns at {read.Start}";

    private static IEnumerable<string> BitsOf(Call call) => Values.Where((_, index) => call.Seen[index] == "1");
}
