using GossipCluster.Client;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules.Recovery;

/// <summary>Devices return to a restored cluster in any order, so a change can arrive before those that it depends on.</summary>
internal sealed class Parking(StoredBucket stored)
{
    private readonly DocumentIdentities _identities = new(stored);

    /// <summary>True if the changes of other devices can still remove the cause of a refusal.</summary>
    public static bool Takes(Change failed, IEnumerable<Change> bases)
    {
        if (failed.Refusal is not { Error: var error } || failed.Attempts >= Change.AttemptsMax || failed.HasLostBase) return false;
        if (error == Refusal.FollowsRefused.Error)
        {
            var failedBases = bases.Where(one => one.HasFailed).ToList();
            return failedBases is [] ? failed.AtRestore != AtRestore.None : failedBases.TrueForAll(one => one.IsParked);
        }

        var lacksDocument = error is Problem.NotFound or Refusal.Replaced
            || (error == Problem.ConditionFailed && failed.Steps.Any(step => step.Kind is StepKind.Put or StepKind.Delete));
        if (lacksDocument) return failed.AtRestore != AtRestore.None;

        // For a change that has never been applied, these are ordinary conflicts. An older copy of the file sends 'uncertain'.
        var mayFitLater = error is Problem.GuardFailed or Problem.DocumentMismatch or Refusal.Migrated || error == Refusal.Uncertain.Error;
        return mayFitLater && failed.AtRestore == AtRestore.Applied;
    }

    /// <summary>A delete that arrives before its document must wait for it, or the document would stay.</summary>
    public static IReadOnlyList<Step> StepsToSend(Change change)
    {
        if (change.AtRestore == AtRestore.None || change.Identities is not { } named) return change.Steps;

        var untouched = named.Keys.ToHashSet(StringComparer.Ordinal);
        List<Step> steps = [];
        foreach (var step in change.Steps)
        {
            var isFirst = untouched.Remove(step.Key);
            steps.Add(isFirst && step.Kind == StepKind.Delete ? step with { MustExist = true } : step);
        }

        return steps;
    }

    /// <summary>True if somebody has stored what the change creates. It must not count again when that is deleted one day.</summary>
    public bool IsSuperseded(Change parked) =>
        FirstStepsOf(parked).Any(step => step.Kind == StepKind.Create && stored.Exists(step.Key));

    public bool IsDue(Change parked)
    {
        var isBehindParked = parked.Behind?.Any(id => stored.Outbox.Find(id) is { IsParked: true }) == true;
        if (isBehindParked && !CreatesForEarlier(parked)) return false;

        return !stored.LacksBase(parked) && FirstStepsOf(parked).All(step => IsBack(step, parked));
    }

    private static IEnumerable<Step> FirstStepsOf(Change change) =>
        change.Steps.Where(step => !step.OnlyDefaults).DistinctBy(step => step.Key, StringComparer.Ordinal);

    /// <summary>The repeat of a creation can come after an edit of its document. Each would then wait for the other.</summary>
    private bool CreatesForEarlier(Change parked) => parked is { Repeats: not null, Creates: { } created } && stored.Outbox.Failed.Values
        .TakeWhile(earlier => earlier.Id < parked.Id)
        .Any(earlier => earlier.IsParked && earlier.Identities?.Intersect(created).Any(document => !stored.Exists(document.Key)) == true);

    private bool IsBack(Step step, Change parked)
    {
        var named = DocumentIdentities.Find(parked.Identities, step.Key);
        if (!stored.Exists(step.Key)) return DocumentIdentities.MayCreate(step) || (step.Kind == StepKind.Delete && named is null);
        if (!stored.Rules.NamesIdentities) return true;
        if (_identities.Of(step.Key) is not { } present) return named is null;
        if (present == named) return true;

        // Only a document that has started from defaults is sure to lack this change. Another one may have been rescued by hand.
        return (step.IsOrCreate || named is null) && DocumentIdentities.IsFromDefaults(present);
    }
}
