using GossipCluster.Json.Devices;
using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Recovery;

namespace GossipCluster.Offline.Rules;

/// <summary>The data of one bucket on a device. The rules keep all of it in memory, except documents and finished changes.</summary>
internal interface IBucketFile
{
    /// <summary>Everything as one write. It may lack the texts of documents, and the content of finished changes.</summary>
    BucketWrite Load();

    /// <summary>The text of a confirmed document; null if it is missing or too large.</summary>
    string? TextOf(string key);

    /// <summary>The text of a pending document that is not too large.</summary>
    string PendingTextOf(string key);

    string SavedTextOf(long id);

    /// <summary>The kept changes within these ids, in order. Damaged ones are left out.</summary>
    IReadOnlyList<Change> KeptChanges(long firstId, long lastId);

    /// <summary>Makes the whole write durable, or throws.</summary>
    void Commit(BucketWrite write);
}

/// <summary>One transaction of the file.</summary>
internal sealed record BucketWrite(BucketState State)
{
    /// <summary>Stands for the text of a document that the file has already.</summary>
    public const string StoredText = "";

    public BucketState State { get; set; } = State;

    /// <summary>By key. Null deletes the document.</summary>
    public Dictionary<string, TaggedDocument?> Documents { get; } = new(StringComparer.Ordinal);

    /// <summary>The same for <see cref="PendingDocuments"/>.</summary>
    public Dictionary<string, TaggedDocument?> Pending { get; } = new(StringComparer.Ordinal);

    /// <summary>The keys in <see cref="Documents"/> that were pending. With <see cref="StoredText"/>, the pending text counts.</summary>
    public HashSet<string> Published { get; } = new(StringComparer.Ordinal);

    /// <summary>By id. Null deletes the change.</summary>
    public SortedDictionary<long, Change?> Changes { get; } = [];

    public SortedDictionary<long, KeptChange?> Kept { get; } = [];

    public SortedDictionary<long, SavedVersion?> Saved { get; } = [];

    public SortedDictionary<long, FailureReport?> Reports { get; } = [];

    public bool HasRows => Documents.Count + Pending.Count + Changes.Count + Kept.Count + Saved.Count + Reports.Count > 0;

    /// <summary>The text of one of its <see cref="Documents"/>, before the file takes it; null if it is deleted or too large.</summary>
    public string? TextOf(string key, IBucketFile file) =>
        Documents[key]?.Json is StoredText ? file.PendingTextOf(key) : Documents[key]?.Json;
}

/// <summary>The mark as the device knows it. <paramref name="Start"/> is the greatest start of a run that it has seen.</summary>
internal sealed record BucketState(ulong? Mark, long Revision, long? Epoch, long Start, DateTimeOffset? LastSync)
{
    public static readonly BucketState New = new(Mark: null, Revision: 0, Epoch: null, Start: 0, LastSync: null);

    /// <summary>True once the mark has answered in version 2. Version 1 would then drop the checks that changes rely on.</summary>
    public bool NeedsVersion2 { get; init; }

    /// <summary>True once changes rely on the checks of version 3: the bucket has migrations, or its application can resolve.</summary>
    public bool NeedsVersion3 { get; init; }

    /// <summary>All migrations that the device has heard of. A restored cluster can lack some, but documents of the file do not.</summary>
    public IReadOnlyList<Migration>? Migrations { get; init; }

    /// <summary>How many migrations the bucket has listed last.</summary>
    public int MigrationCount { get; init; }

    public ulong Era { get; init; }

    public ulong Origin { get; init; }

    /// <summary>The heads of the mark's runs. A restored run with one of them has the same changes as before.</summary>
    public IReadOnlyList<ulong>? Heads { get; init; }

    /// <summary>How long the bucket has been open in all. Unlike the date, this never jumps.</summary>
    public TimeSpan Age { get; init; }

    /// <summary>The revision up to which version 0.5 has used the file, which kept no changes. Null until the next reply.</summary>
    public long? UnkeptRevision { get; init; }

    /// <summary>The newest change that is no longer kept, without its content.</summary>
    public Change? LastDropped { get; init; }

    /// <summary>True from a new era until the device has sent its changes again and compared all documents.</summary>
    public bool IsRecovering { get; init; }

    /// <summary>True while a download can overwrite what the cluster has lost.</summary>
    public bool SavesDocuments { get; init; }

    /// <summary>Counts the new eras and accepted resets.</summary>
    public int LossCount { get; init; }

    public bool SendsReports { get; init; }

    /// <inheritdoc cref="SyncReply.User"/>
    public string? User { get; init; }
}
