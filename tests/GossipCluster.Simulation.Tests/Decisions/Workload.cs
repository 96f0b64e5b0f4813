using System.Globalization;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>The clients of one key: what they send, and what their answers must show.</summary>
/// <param name="Key">The key.</param>
/// <param name="Read">Reads all of it.</param>
/// <param name="Writes">"#" is a new value, "?" an earlier one, and "~" marks a plain write. Others read first.</param>
/// <param name="Violations">Checks the calls that were not refused. The last one is a read after all faults.</param>
internal sealed record Workload(string Key, string Read, string[] Writes, Func<Simulation, List<Call>, IEnumerable<string>> Violations)
{
    public static readonly Promise Kept = new("decisions are linearizable", _ => true);

    /// <summary>An acknowledged plain write is excused unless <see cref="Call.IsOnVoters"/> holds.</summary>
    /// <remarks>The first 150 seeds excuse 32 %. The rest of the bound is for changes of the code, which give other runs.</remarks>
    public static readonly Promise SeesPlainWrites = new("decisions see acknowledged plain writes", _ => false) { ExcusedShareMax = .38 };

    /// <summary>The most by which two clocks differ in runs with a lease.</summary>
    public static readonly TimeSpan SkewMax = TimeSpan.FromMilliseconds(150);

    private static readonly TimeSpan LeaseTime = TimeSpan.FromMilliseconds(300);

    public static Workload Lease { get; } = new("lease", "GET", ["SET # NX PX 300", "SET # NX PX 300", "PEXPIRE 300"], OfLease);

    public static Workload[] All { get; } =
    [
        new("string", "GET", ["SET #", "SET # NX", "SET # IFEQ ?", "DELIFEQ ?", "DEL"], OfString),
        new("log", "LRANGE 0 -1", ["RPUSH #"], OfLog),
        new("pair", "HMGET a b", ["HINCRBY a 1; HINCRBY b 1"], OfPair),
        new("set", "SMEMBERS", ["~SADD #", "~SADD #", "SREM ?"], OfSet),
        new("queue", "LRANGE 0 -1", ["~RPUSH #", "LPOP"], OfQueue),
        new("sum", "GET", ["~INCR", "INCR"], OfSum),
        Lease,
    ];

    public Call CallOf(Simulation world, string? write, string value = "", string earlier = "")
    {
        var text = write?.Replace("#", value, StringComparison.Ordinal).Replace("?", earlier, StringComparison.Ordinal);
        var named = write?.Contains('#', StringComparison.Ordinal) == true ? value : earlier;
        return text is ['~', ..] ? new Call(world, Key, text[1..], Deciding.Never) { Value = named }
            : new Call(world, Key, text is null ? Read : $"{Read}; {text}", Deciding.Always) { Value = named };
    }

    private static IEnumerable<string> OfString(Simulation world, List<Call> calls)
    {
        var named = calls.SelectMany(call => (string[])[call.Text, Has(call, "IFEQ") ? call.Commands.Split(' ')[^1] : ""]).ToHashSet();
        return Search(calls, value => value.Length == 0 || named.Contains(value), (call, value) => call.Commands.Split(' ') switch
        {
            [_, "SET", var next] => next,
            [_, "SET", var next, "NX"] when value.Length == 0 => next,
            [_, "SET", var next, "IFEQ", var expected] when value == expected => next,
            [_, "DELIFEQ", var expected] when value == expected => string.Empty,
            [_, "DEL"] => string.Empty,
            _ => value,
        });
    }

    private static IEnumerable<string> OfLog(Simulation world, List<Call> calls) => Search(
        calls, value => calls[^1].Text.StartsWith(value, StringComparison.Ordinal),
        (call, value) => Has(call, "RPUSH") ? $"{value} {call.Value}".TrimStart() : value);

    private static IEnumerable<string> OfPair(Simulation world, List<Call> calls) => Search(calls, _ => true, (call, value) =>
        Has(call, "HINCRBY") && NumberOf(value.Split(' ')[0]) + 1 is var next ? $"{next} {next}" : value);

    /// <summary>A member that a decision has seen, or that the voters have acknowledged, stays until one decision removes it.</summary>
    private static IEnumerable<string> OfSet(Simulation world, List<Call> calls)
    {
        CountPlainWrites(world, calls);
        var answered = calls.FindAll(call => call is { Decides: true, IsAnswered: true });
        foreach (var add in calls.Where(call => !call.Decides))
        {
            var seeing = answered.FindAll(call => call.Seen.Contains(add.Value));
            var removes = calls.FindAll(call => Has(call, "SREM") && call.Value == add.Value);
            var seenFrom = Earliest(seeing.Select(call => call.End));
            var until = Earliest(removes.Select(call => call.Start));
            var gone = Earliest(removes.Intersect(seeing).Select(call => call.End));

            var mustSee = (Call call) => call.Start > seenFrom || (add.IsOnVoters && call.Start > add.End);
            if (answered.Except(seeing).FirstOrDefault(call => call.End < until && mustSee(call)) is { } blind)
                yield return $"{blind} does not see {add.Value}";
            if (removes.Intersect(seeing).Skip(1).Any() || seeing.Exists(call => call.Start > gone)) yield return $"{add.Value} returns";
        }
    }

    private static IEnumerable<string> OfQueue(Simulation world, List<Call> calls)
    {
        CountPlainWrites(world, calls);
        var pops = calls.FindAll(call => Has(call, "LPOP"));
        string[] known = [.. pops.SelectMany(pop => pop.Seen.Take(1)), .. calls[^1].Seen];
        var missing = calls.Count(push => push is { Decides: false, IsOnVoters: true } && !known.Contains(push.Value));

        if (known.Distinct().Count() < known.Length) yield return "an element is popped twice";
        if (missing > pops.Count(pop => !pop.IsAnswered)) yield return "an element is lost";
    }

    private static void CountPlainWrites(Simulation world, List<Call> calls)
    {
        foreach (var write in calls.Where(call => call is { Decides: false, IsAnswered: true }))
        {
            if (!world.Checks.Excuses(SeesPlainWrites, !write.IsOnVoters)) world.Checks.Count(SeesPlainWrites, 1);
        }
    }

    /// <summary>A plain increment is missing only if all its copies were on a lost disk.</summary>
    private static IEnumerable<string> OfSum(Simulation world, List<Call> calls)
    {
        var increments = calls.FindAll(call => Has(call, "INCR"));
        var sum = NumberOf(calls[^1].Text);
        var plain = increments.Count(call => call is { IsAnswered: true, Decides: false });
        var lost = world.Oracles[0].WritesOf(Core.Data.Items.Key.Of("redis", "0", "sum")).Count(write => write.HadNoCopy);
        if (sum < increments.Count(call => call.IsAnswered) - Math.Min(lost, plain)) yield return "an increment is lost";
        if (sum > increments.Count) yield return "an increment counts twice";
    }

    /// <summary>A lease lasts as long as was granted, less the difference of the clocks. Once over, it stays over.</summary>
    private static IEnumerable<string> OfLease(Simulation world, List<Call> calls)
    {
        var answered = calls.FindAll(call => call.IsAnswered);
        foreach (var grant in answered)
        {
            var isNew = Has(grant, "NX") && grant.Seen is [];
            var owner = isNew ? grant.Value : grant.Text;
            if (owner.Length == 0) continue;

            var rivals = answered.Where(call => call != grant && call.Text != owner)
                .Where(call => call.Start > grant.End || (isNew && call.Start >= grant.Start && Has(call, "NX") && call.Seen is []));
            var gone = Earliest(rivals.Select(call => call.End > grant.End ? call.End : grant.End));
            if ((isNew || Has(grant, "PEXPIRE")) && gone < grant.Start + LeaseTime - SkewMax) yield return $"{grant}: two holders";

            gone = Earliest(rivals.Where(call => call.Start > grant.End).Select(call => call.End));
            if (answered.Exists(call => call.Start > gone && call.Text == owner)) yield return $"the owner {owner} returns";
        }
    }

    private static IEnumerable<string> Search(List<Call> calls, Func<string, bool> mayBeSeen, Func<Call, string, string> effect)
    {
        var steps = calls.ConvertAll(call => new Step(call.Commands, call.Start, call.End, call.Text, value => effect(call, value)));
        return Linearizability.Holds(steps, mayBeSeen) ? [] : ["the history is not linearizable"];
    }

    private static bool Has(Call call, string word) => call.Commands.Contains(word, StringComparison.Ordinal);

    private static int NumberOf(string text) => text.Length == 0 ? 0 : int.Parse(text, CultureInfo.InvariantCulture);

    private static TimeSpan Earliest(IEnumerable<TimeSpan> times) => times.DefaultIfEmpty(TimeSpan.MaxValue).Min();
}
