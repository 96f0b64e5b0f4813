using static GossipCluster.Simulation.Tests.Devices.OfflinePromises;

namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>Says what one file may show, without any knowledge of ranges or of struck steps.</summary>
/// <remarks>
/// For each document there must be a moment of the bucket's history, such that the file has the document of that moment, and shows it
/// with exactly those of its own changes that had not taken effect by then. This moment never goes back.
/// </remarks>
internal sealed class ViewOracle(Simulation world, BucketHistory history)
{
    private List<(ModelChange Change, Intent Intent)> Own { get; init; } = [];

    private Dictionary<string, (int Moment, ModelDocument? Document)> Shown { get; init; } = [];

    public IEnumerable<string> Keys => Shown.Keys;

    public ModelDocument? this[string key] => Shown.GetValueOrDefault(key).Document;

    public ViewOracle Copy() => new(world, history) { Own = [.. Own], Shown = new(Shown) };

    public void Add(ModelChange change) => Own.AddRange(change.Intents.Select(intent => (change, intent)));

    /// <summary>From now on, the file shows this change only where the bucket contains it.</summary>
    public void Remove(ModelChange change) => Own.RemoveAll(own => own.Change == change);

    /// <summary>The file's own change that has created the document which it shows; null if there is none.</summary>
    public ModelChange? CreationOf(string key)
    {
        var (change, intent) = Own.FindLast(own => own.Intent.Key == key && own.Intent.Verb == Verb.Create);
        return intent is not null && intent.Label == this[key]?.By ? change : null;
    }

    /// <summary>The file's own change that has last stored the document of an edit, if that is a replacement.</summary>
    public ModelChange? ReplacementUnder(Intent edit)
    {
        var (change, intent) = Own.FindLast(own => own.Intent.Key == edit.Key && own.Intent.Verb is Verb.Create or Verb.Replace);
        return intent is not null && change.ReplacesBaseOf(edit) ? change : null;
    }

    /// <summary>Checks one document. Returns true if it looks different than before.</summary>
    /// <param name="who">The device, for the error.</param>
    /// <param name="key">The key.</param>
    /// <param name="confirmed">The text in the file.</param>
    /// <param name="shown">The text that the application reads.</param>
    /// <param name="comparedAt">If a comparison has just ended, the moment at which it began.</param>
    public bool Check(string who, string key, string? confirmed, string? shown, int? comparedAt)
    {
        var before = Shown.GetValueOrDefault(key);
        var moment = FindMoment(before.Moment, key, confirmed, shown);
        world.Require(ShownOnce, moment is not null, $"{who} has '{confirmed}' for {key}, and shows '{shown}'");
        if (comparedAt is { } earliest)
        {
            moment = FindMoment(Math.Max(earliest, moment!.Value), key, confirmed, shown);
            world.Require(CopiesAreEqual, moment is not null, $"{who} has '{confirmed}' for {key}, which is older than moment {earliest}");
        }

        Shown[key] = (moment!.Value, ViewAt(moment.Value, key));
        return before.Document?.Text != shown;
    }

    private int? FindMoment(int first, string key, string? confirmed, string? shown)
    {
        for (var moment = first; moment <= history.Moment; moment++)
        {
            if (history.At(moment, key)?.Text == confirmed && ViewAt(moment, key)?.Text == shown) return moment;
        }

        return null;
    }

    private ModelDocument? ViewAt(int moment, string key)
    {
        var document = history.At(moment, key);
        foreach (var (change, intent) in Own)
        {
            var isContained = change.AppliedAt <= moment;
            if (intent.Key == key && !isContained) document = intent.ApplyTo(document);
        }

        return document;
    }
}
