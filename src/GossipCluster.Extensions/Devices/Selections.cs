using System.Linq.Expressions;
using GossipCluster.Json.Devices.Requests;

namespace GossipCluster.Extensions.Devices;

/// <summary>The selections of an access. A chain of calls that could mean either "and" or "or" is refused.</summary>
/// <param name="Reads">Null for the whole bucket.</param>
/// <param name="Writes">Null for the same documents.</param>
/// <param name="MayHandOver">Whether an edit may move a document out of those that the device can write.</param>
internal sealed record Selections(OfflineSelection[]? Reads, OfflineSelection[]? Writes, bool MayHandOver)
{
    private const string ListThem = "To give a device several kinds of documents, list all in one call: "
        + "Only(OfflineSelection.Of<A>(a => ...), OfflineSelection.Of<B>(b => ...)).";

    public static Selections Whole { get; } = new(Reads: null, Writes: null, MayHandOver: false);

    public Selections Where<T>(Expression<Func<T, bool>> condition)
    {
        if (Reads is null) return Only([OfflineSelection.Of(condition)]);
        if (Array.Exists(Reads, selection => selection.Class != typeof(T)))
            throw new InvalidOperationException($"Where<{typeof(T).Name}> can only narrow a selection of that class. {ListThem}");

        return Reading(Array.ConvertAll(Reads, selection => selection.And(condition)));
    }

    public Selections Only(IEnumerable<OfflineSelection> selections) =>
        Reads is null ? Reading(Checked(selections)) : throw new InvalidOperationException($"The access has a selection. {ListThem}");

    public Selections Writing(IEnumerable<OfflineSelection> selections) => Writes is null
        ? this with { Writes = Checked(selections) }
        : throw new InvalidOperationException("Call Writing once, with all that the device may write.");

    private static OfflineSelection[] Checked(IEnumerable<OfflineSelection> selections)
    {
        ArgumentNullException.ThrowIfNull(selections);
        var all = selections.Take(SentAccess.PartsMax + 1).ToArray();
        if (Array.Exists(all, selection => selection is null)) throw new ArgumentException("A selection is null.", nameof(selections));
        if (all.Length <= SentAccess.PartsMax) return all;

        throw new ArgumentException(
            $"List at most {SentAccess.PartsMax} selections. One can have many values: teams.Contains(job.Team).", nameof(selections));
    }

    private Selections Reading(OfflineSelection[] reads) => Writes is null
        ? this with { Reads = reads }
        : throw new InvalidOperationException("Call Where and Only before Writing, because they do not narrow what that allows.");
}
