using System.Text.Json.Serialization;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Conflicts;
using GossipCluster.Offline.Rules.Migrations;

namespace GossipCluster.Offline.Rules;

/// <summary>All states except the first are final, unless the cluster is restored.</summary>
internal enum ChangeState
{
    Waiting,
    Applied,
    Refused,
    Uncertain,

    /// <summary>Refused, and replaced by a change of the web application. It is refused again if a restore loses that.</summary>
    Resolved,
}

/// <summary>What a change was when its cluster was restored. The documents that it needs may come back only later.</summary>
internal enum AtRestore
{
    None,
    Waiting,
    Applied,
}

/// <summary>An atomic change that the device has made.</summary>
/// <param name="Id">Its place in the outbox.</param>
/// <param name="Run">The random id of its run, which is one start of the application.</param>
/// <param name="Start">The place of that run among the runs of the device.</param>
/// <param name="Number">Its place in the run, from 1 and without gaps.</param>
/// <param name="MadeAt">The device's time. It is only shown, and decides nothing.</param>
/// <param name="Steps">Once it is applied, only the steps whose documents the device has not downloaded since.</param>
/// <param name="Follows">The ids of the changes that store the documents, objects and elements that it builds on.</param>
internal sealed record Change(
    long Id, ulong Run, long Start, long Number, DateTimeOffset MadeAt, IReadOnlyList<Step> Steps, IReadOnlyList<long> Follows)
{
    /// <summary>A change that fits on the device can still be refused each time, so the device stops repeating it.</summary>
    public const int AttemptsMax = 8;

    public ChangeState State { get; init; }

    /// <summary>The <c>id</c> of the protocol, which tells it from another change with its number. 0 in a file of version 0.5.</summary>
    public ulong UniqueId { get; init; }

    /// <summary>The <see cref="UniqueId"/> of the previous change of its run.</summary>
    public ulong After { get; init; }

    public RepeatedChange? Repeats { get; init; }

    /// <summary>The place that the first change of its line has lost. After a restore, a copy of the file can get it back.</summary>
    public Change? LostPlace { get; init; }

    /// <summary>The first changes of the further lines that it replaces. Null in a file of version 0.6.</summary>
    public IReadOnlyList<RepeatedChange>? Replaces { get; init; }

    /// <summary>The lines that must have taken effect before it: see <see cref="Conflicts.Remainders"/>.</summary>
    public IReadOnlyList<ulong>? Awaits { get; init; }

    /// <summary>The splits from which it has come. They show that it is needless if a whole change is resolved.</summary>
    public IReadOnlyList<Split>? Splits { get; init; }

    /// <summary>The versions of the documents that it was made on, unless they were 0.</summary>
    /// <remarks>Only migrated members are listed, until a document <see cref="LeavingDocuments">leaves the device</see>.</remarks>
    public IReadOnlyList<DocumentVersion>? Versions { get; init; }

    /// <summary>The <see cref="BucketState.Age"/> at which it became <see cref="ChangeState.Resolved"/>.</summary>
    public TimeSpan ResolvedAt { get; init; }

    /// <summary>True if it replaces several failed changes. <see cref="Repeats"/> names only the first.</summary>
    public bool IsMerged { get; init; }

    /// <summary>True for a repeat whose first change this era has applied. The mark may forget that before the upload.</summary>
    public bool IsDone { get; init; }

    /// <summary>How often the device has repeated it by itself.</summary>
    public int Attempts { get; init; }

    /// <summary>The identities of the documents that it is meant for, as far as they are known.</summary>
    public IReadOnlyDictionary<string, uint>? Identities { get; init; }

    /// <summary>The identities of the documents that it may create.</summary>
    public IReadOnlyDictionary<string, uint>? Creates { get; init; }

    /// <summary>The documents as the device showed them before it. Null once it has been applied, and in a file of version 0.5.</summary>
    public IReadOnlyDictionary<string, StartDocument>? Starts { get; init; }

    public AtRestore AtRestore { get; init; }

    /// <summary>True if it has failed in one era, and may have been applied in another. A backup can have either outcome.</summary>
    public bool HasTwoOutcomes { get; init; }

    /// <summary>After a restore, the changes that it must not overtake. It is parked for as long as one of them is.</summary>
    public IReadOnlyList<long>? Behind { get; init; }

    /// <summary>True for a refused change that the device repeats when its documents are back.</summary>
    public bool IsParked { get; init; }

    /// <summary>If a waiting change has a refusal, the device uploads that in place of the steps.</summary>
    public Refusal? Refusal { get; init; }

    /// <summary>True if it builds on a refused change that the application has dismissed.</summary>
    public bool HasLostBase { get; init; }

    [JsonIgnore]
    public bool HasFailed => State is ChangeState.Refused or ChangeState.Uncertain or ChangeState.Resolved;

    /// <summary>The steps that the device lays over its confirmed documents.</summary>
    [JsonIgnore]
    public IReadOnlyList<Step> ShownSteps => HasFailed || Refusal is not null ? [] : Steps;

    /// <summary>The documents that can look different through this change. Defaults and repairs keep their meaning.</summary>
    public IReadOnlyList<string> ChangedKeys() =>
        [.. Steps.Where(step => !step.OnlyDefaults && !step.IsRepair).Select(step => step.Key).Distinct(StringComparer.Ordinal)];

    /// <summary>The changes whose failure refuses it too.</summary>
    public IEnumerable<long> Needs() => Behind is null ? Follows : Follows.Union(Behind);

    public IEnumerable<string> Keys() => Steps.Select(step => step.Key).Distinct(StringComparer.Ordinal);

    public IEnumerable<Step> StepsOn(string key) => Steps.Where(step => step.Key == key);

    /// <summary>An id that all copies of the file agree on, even for a change of version 0.5.</summary>
    public ulong SharedId() => UniqueId != 0 ? UniqueId : Run + (ulong)Number;

    /// <summary>What a repeat of this change names. The number of an uncertain one may belong to another change.</summary>
    public RepeatedChange FirstOfLine() =>
        Repeats ?? (State == ChangeState.Uncertain ? new RepeatedChange(SharedId()) : new RepeatedChange(SharedId(), Run, Number));

    /// <summary>The first changes of all lines that it stands for.</summary>
    public IEnumerable<RepeatedChange> Firsts() => (Replaces ?? []).Prepend(FirstOfLine());

    /// <summary>The ids of the <see cref="Firsts"/>.</summary>
    public IEnumerable<ulong> Lines() => Firsts().Select(first => first.Id);

    /// <summary>Just what is needed to find it in a mark.</summary>
    public Change Place() => new(Id, Run, Start, Number, MadeAt, Steps: [], Follows: []) { UniqueId = UniqueId, After = After };

    public Change AsUncertain() => this with { State = ChangeState.Uncertain, Refusal = null, LostPlace = null };
}
