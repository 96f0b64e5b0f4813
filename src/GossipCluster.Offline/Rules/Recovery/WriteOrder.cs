using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules.Recovery;

/// <summary>Finds the changes that a change must not overtake if they are parked. It takes the changes of a device in order.</summary>
/// <remarks>Order matters for writes of the same top-level member, unless both only add to it.</remarks>
internal sealed class WriteOrder
{
    private const string WholeDocument = "";

    private readonly Dictionary<string, Dictionary<string, Writers>> _documents = new(StringComparer.Ordinal);

    /// <summary>The ids of the changes directly before this one; null if there are none.</summary>
    public IReadOnlyList<long>? Add(Change change)
    {
        SortedSet<long> earlier = [];
        foreach (var step in change.ShownSteps)
        {
            _documents.TryAdd(step.Key, new(StringComparer.Ordinal));
            foreach (var (member, adds) in WritesOf(step)) Add(change.Id, _documents[step.Key], member, adds, earlier);
        }

        earlier.Remove(change.Id);
        return earlier.Count > 0 ? [.. earlier] : null;
    }

    private static void Add(long id, Dictionary<string, Writers> members, string member, bool adds, SortedSet<long> earlier)
    {
        if (member == WholeDocument)
        {
            earlier.UnionWith(members.Values.SelectMany(writers => writers.All));
            members.Clear();
        }

        var before = members.GetValueOrDefault(member) ?? new Writers(members.GetValueOrDefault(WholeDocument)?.Assigning ?? [], []);
        earlier.UnionWith(adds ? before.Assigning : before.All);
        members[member] = adds ? before : new Writers([id], []);
        if (adds) before.Adding.Add(id);
    }

    private static IEnumerable<(string Member, bool Adds)> WritesOf(Step step) => step.Kind switch
    {
        StepKind.Number => [],
        StepKind.Edit =>
            from write in step.ParseEdit().Steps
            where write.IsWrite
            select (string.Join('/', write.Pointer.Split('/').Take(2)), write.Kind is EditKind.Increment or EditKind.Append),
        _ => [(WholeDocument, false)],
    };

    /// <summary>The last change that has assigned a member, if any, and those that have added to it since.</summary>
    private sealed record Writers(long[] Assigning, List<long> Adding)
    {
        public IEnumerable<long> All => Assigning.Concat(Adding);
    }
}
