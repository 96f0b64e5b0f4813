using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules.Conflicts;

/// <summary>Makes failed changes of the steps that the result of a handler lacks, so that no work vanishes.</summary>
/// <remarks>
/// The web application may have the report of the whole change, which must exclude its remainder. So a remainder takes effect only after
/// the result, which has the line of the whole change. Without a result, the remainder has that line itself.
/// </remarks>
internal sealed class Remainders(StoredBucket stored, bool hasResult, IEnumerable<LeftPart> left)
{
    private readonly ILookup<long, LeftPart> _partsByChange =
        left.OrderBy(part => part.Write.Change.Id).ToLookup(part => part.Write.Change.Id);

    /// <summary>One for each change that has such parts. They have no places in the outbox yet.</summary>
    public List<Change> ToChanges() => [.. _partsByChange.Select(RemainderOf)];

    /// <summary>Gives the result one further line for each remainder, and lets the remainder wait for that line.</summary>
    public (Change Result, List<Change> Rests) Ordered(Change result)
    {
        List<Change> rests = [];
        foreach (var parts in _partsByChange)
        {
            var rest = RemainderOf(parts);
            var split = new Split([.. stored.Outbox.Failed[parts.Key].Lines()], rest.UniqueId);
            rests.Add(rest with { Awaits = [split.ResultLine()], Splits = [.. rest.Splits ?? [], split] });
            result = result with
            {
                Replaces = [.. result.Replaces ?? [], new RepeatedChange(split.ResultLine())],
                Splits = [.. result.Splits ?? [], split],
            };
        }

        return (result, rests);
    }

    private static Step StepOf(IGrouping<Step, LeftPart> parts) =>
        Step.Edit(parts.Key.Key, EditStep.JsonOf(parts.Select(one => one.Part))) with { Fallback = Fallback.Wait, Class = parts.Key.Class };

    /// <summary>Two copies of the file derive the same id, so their repeats count once.</summary>
    /// <remarks>Each attempt of a change can leave a remainder, even with equal steps. So the id covers the keys and all lines.</remarks>
    private static ulong IdOf(Change whole, Step[] steps)
    {
        var ofLines = whole.Lines().Aggregate(0UL, (id, line) => ChangeIds.Mix(id ^ line, string.Empty));
        return steps.Aggregate(ofLines, (id, step) => ChangeIds.Mix(ChangeIds.Mix(id, step.Key), step.Json!));
    }

    private Change RemainderOf(IGrouping<long, LeftPart> parts)
    {
        var whole = stored.Outbox.Failed[parts.Key];
        Step[] steps = [.. parts.GroupBy(part => part.Write.Step).Select(StepOf)];
        var keys = steps.Select(step => step.Key).ToHashSet(StringComparer.Ordinal);

        var id = IdOf(whole, steps);
        var rest = new Change(Id: 0, whole.Run, whole.Start, whole.Number, whole.MadeAt, steps, Follows: [])
        {
            State = ChangeState.Refused,
            Refusal = Refusal.LeftOut,
            UniqueId = id,
            Repeats = new RepeatedChange(id),
            Awaits = whole.Awaits,
            Splits = whole.Splits,
            Attempts = Change.AttemptsMax,
            Versions = whole.Versions?.Where(version => keys.Contains(version.Key)).ToList(),
            Identities = whole.Identities?.Where(named => keys.Contains(named.Key)).ToDictionary(StringComparer.Ordinal),
            Starts = whole.Starts is null ? null : keys.ToDictionary(key => key, StartOf, StringComparer.Ordinal),
        };
        return hasResult ? rest : rest with
        {
            Repeats = whole.FirstOfLine(), Replaces = whole.Replaces, LostPlace = whole.LostPlace, IsDone = whole.IsDone,
            IsMerged = whole.IsMerged,
        };

        StartDocument StartOf(string key) => new(stored.Starts.Of(whole, key)?.ToJsonString());
    }
}
