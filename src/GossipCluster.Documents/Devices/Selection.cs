using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Documents.Devices;

/// <summary>What the application allows a device.</summary>
/// <param name="Reads">The documents that it gets; null for the whole bucket.</param>
/// <param name="Writes">The documents that it can change; null for the whole bucket.</param>
/// <param name="MayHandOver">True if it can change a document so that the document leaves <paramref name="Writes"/>.</param>
public sealed record DeviceAccess(Selection? Reads, Selection? Writes, bool MayHandOver)
{
    internal static readonly Form<DeviceAccess> Form = Forms.Fields(
        Forms.Optional(Selection.Form), Forms.Optional(Selection.Form), Forms.Flag, Forms.ListOf(ScalarMember.Form, ScalarMember.CountMax),
        (reads, writes, mayHandOver, scalars) => new DeviceAccess(reads, writes, mayHandOver) { Scalars = scalars },
        all => (all.Reads, all.Writes, all.MayHandOver, all.Scalars));

    /// <summary>It reads and writes every document.</summary>
    public static DeviceAccess Whole { get; } = new(Reads: null, Writes: null, MayHandOver: false);

    /// <summary>The members that must keep a single value.</summary>
    public IReadOnlyList<ScalarMember> Scalars { get; init; } = [];

    /// <summary>What all nodes must be able to read; null if those of 0.6 can.</summary>
    public Capability? Needs => (Reads?.Parts ?? []).Concat(Writes?.Parts ?? []).Max(part => part.Needs);

    /// <summary>True if it has no selection.</summary>
    public bool IsWhole => Reads is null && Writes is null;
}

/// <summary>The documents of a bucket that match any of some searches (docs/design.md#offline-devices).</summary>
/// <remarks>
/// With a bucket for each user instead, a reassignment would be a copy and a delete, and no query would find all documents. The cost is
/// that each request plans its conditions, and that a document has a tag in each selection that contains it.
/// <para>
/// Sums are remembered for each selection, because a sum from an earlier, wider one would return foreign documents. An error never gives an
/// empty answer, because that would delete the device's copy. The selection is in the body of a request, because a node of 0.5 would ignore
/// a parameter, and send the whole bucket.
/// </para>
/// </remarks>
public sealed class Selection : IEquatable<Selection>
{
    /// <summary>The most searches in a selection.</summary>
    public const int PartsMax = 16;

    internal static readonly Form<Selection> Form =
        Forms.ListOf(QueryPlan.Form, PartsMax).As(parts => new Selection(parts), selection => selection.Parts);

    // A plan takes much more memory than its text.
    private const int PartBytes = 2048;
    private const int BytesPerCharacter = 32;

    private static readonly IndexShape Keys = IndexShape.Of(IndexList.Keys);

    private Selection(IReadOnlyList<QueryPlan> parts)
    {
        Parts = parts;
        Bytes = Searches.Sum(part => PartBytes + ((long)BytesPerCharacter * ((part.Where?.Length ?? 0) + (part.Scope?.Length ?? 0))));
    }

    internal IReadOnlyList<QueryPlan> Parts { get; }

    /// <summary>The approximate memory that it takes.</summary>
    internal long Bytes { get; }

    private IEnumerable<Search> Searches => Parts.Select(part => part.Search);

    /// <summary>Reads the conditions, and chooses their indexes. Conditions on the key need no declared index.</summary>
    /// <param name="parts">The searches. Without any, nothing is selected.</param>
    /// <param name="indexes">The indexes of the bucket type; null if the selection only tests single documents.</param>
    /// <exception cref="FormatException">A search is invalid.</exception>
    /// <exception cref="MissingIndexException">No index fits a search.</exception>
    public static Selection Of(IReadOnlyList<Search> parts, IndexList? indexes)
    {
        ArgumentNullException.ThrowIfNull(parts);
        if (parts.Count > PartsMax) throw new FormatException($"A selection has at most {PartsMax} parts.");

        return new Selection([.. parts.Select(part => PlanOf(new QueryPlanner(part), indexes))]);
    }

    /// <inheritdoc/>
    public bool Equals(Selection? other) => other is not null && Searches.SequenceEqual(other.Searches);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as Selection);

    /// <inheritdoc/>
    public override int GetHashCode() => Searches.Aggregate(0, (hash, part) => unchecked((31 * hash) + part.GetHashCode()));

    /// <summary>False if the text is empty.</summary>
    internal bool Contains(Key key, ReadOnlyMemory<byte> json) => Parts.Any(part => part.PositionOf(key.NameBytes, json) is not null);

    private static QueryPlan PlanOf(QueryPlanner planner, IndexList? indexes)
    {
        var byKey = planner.PlanFor(Keys, isNamed: indexes is null);
        var declared = indexes is not null && planner.PlansFor(indexes) is [var best, ..] ? best : null;
        var chosen = byKey is null || declared?.Path.Narrowing > byKey.Path.Narrowing ? declared : byKey;
        return chosen ?? throw new MissingIndexException(planner.FittingIndex);
    }
}

/// <summary>No index of the bucket type can find the documents of a selection.</summary>
public sealed class MissingIndexException(string? fittingIndex) : Exception("No index fits the selection.")
{
    /// <inheritdoc cref="QueryPlanner.FittingIndex"/>
    public string? FittingIndex => fittingIndex;
}
