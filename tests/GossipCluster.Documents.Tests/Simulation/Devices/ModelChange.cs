namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>An atomic change of different documents, and what has really become of it. All copies of a file share this object.</summary>
internal sealed class ModelChange(IReadOnlyList<Intent> intents)
{
    public IReadOnlyList<Intent> Intents => intents;

    public bool IsOfDevice { get; init; }

    /// <summary>A <see cref="BucketHistory.Moment"/>.</summary>
    public int MadeAt { get; init; }

    public int MadeInWeek { get; init; }

    /// <summary>The device's own creations and replacements of the documents that it showed when it made this change.</summary>
    public IReadOnlyList<ModelChange> BuildsOn { get; init; } = [];

    /// <summary>The first moment that contains the change; null if it has not taken effect.</summary>
    public int? AppliedAt { get; set; }

    /// <summary>True if the application's callback has refused an attempt.</summary>
    public bool WasForbidden { get; set; }

    public bool WasWithdrawn { get; set; }

    public bool IsReportedAsRefused { get; set; }

    public bool Creates(string key) => intents.Any(intent => intent.Verb == Verb.Create && intent.Key == key);

    /// <summary>True if it replaces the document that another intent edits.</summary>
    public bool ReplacesBaseOf(Intent edit) =>
        edit.Verb is Verb.Add or Verb.Take && intents.Any(intent => intent.Verb == Verb.Replace && intent.Key == edit.Key);

    public override string ToString() => $"change {intents[0].Label} ({string.Join(", ", intents)})";
}
