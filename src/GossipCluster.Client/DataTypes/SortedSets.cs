using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client;

public sealed partial class GossipClusterClient
{
    /// <inheritdoc/>
    public SortedSetType SortedSets => new(this, "sortedsets");
}

public partial class Operation
{
    /// <summary>Starts a change to a sorted set. Add the members to the result.</summary>
    public static SortedSetOperation SortedSet() => new();
}

/// <summary>Changes to one sorted set, applied together. A member that is added and removed stays in the set.</summary>
public sealed class SortedSetOperation : Operation
{
    internal SortedSetOperation()
        : base(new JsonObject())
    {
    }

    /// <summary>Adds a member, or sets its score. The score may be infinite.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="score"/> is NaN.</exception>
    public SortedSetOperation Add(string member, double score)
    {
        if (double.IsNaN(score)) throw new ArgumentOutOfRangeException(nameof(score), "A score must be a number, not NaN.");
        var number = double.IsFinite(score) ? (JsonNode)score : (JsonNode)(score > 0 ? "inf" : "-inf");
        AddTo("add_all", [new JsonArray((JsonNode)member, number)]);
        return this;
    }

    /// <summary>Removes members.</summary>
    public new SortedSetOperation Remove(params IEnumerable<string> members)
    {
        AddTo("remove_all", members.Select(member => (JsonNode)member));
        return this;
    }
}

/// <summary>A member of a sorted set.</summary>
/// <param name="Member">Its text.</param>
/// <param name="Score">Any number, also an infinite one.</param>
public readonly record struct MemberScore(string Member, double Score);

/// <summary>Sorted sets of one bucket type. Reads return the lowest score first. Of concurrent scores, the later one wins.</summary>
public class SortedSetType(IGossipCluster client, string bucketType)
    : BucketType<IReadOnlyList<MemberScore>>(client, bucketType, Parse, [])
{
    /// <inheritdoc cref="SortedSetOperation.Add(string, double)"/>
    public Task<Written<IReadOnlyList<MemberScore>>> AddAsync(
        string bucket, string? key, string member, double score, WriteOptions? options = null, CancellationToken cancel = default) =>
        UpdateAsync(bucket, key, Operation.SortedSet().Add(member, score), options, cancel);

    /// <summary>Removes one member, like <see cref="SetType.RemoveAsync"/>.</summary>
    public Task<Written<IReadOnlyList<MemberScore>>> RemoveAsync(
        string bucket, string key, string member, WriteOptions? options = null, CancellationToken cancel = default) =>
        RemoveOneAsync(bucket, key, Operation.SortedSet().Remove(member), options, cancel);

    /// <summary>Adds and removes members in one write. Without a context, it is refused (412) if a member to remove is missing.</summary>
    public Task<Written<IReadOnlyList<MemberScore>>> UpdateAsync(
        string bucket, string? key, SortedSetOperation change, WriteOptions? options = null, CancellationToken cancel = default) =>
        WriteAsync(bucket, key, change, options, cancel);

    /// <summary>Reads some members by their ranks or scores.</summary>
    public Task<ValuePart<MemberScore>> ReadPartAsync(
        string bucket, string key, PartRange range, ReadOptions? options = null, CancellationToken cancel = default) =>
        ReadPartAsAsync(bucket, key, range, MemberOf, options, cancel);

    private static IReadOnlyList<MemberScore> Parse(JsonElement json) => [.. json.EnumerateArray().Select(MemberOf)];

    private static MemberScore MemberOf(JsonElement pair) => new(RegisterType.Parse(pair[0]), ScoreOf(pair[1]));

    private static double ScoreOf(JsonElement json) => json.ValueKind == JsonValueKind.Number ? json.GetDouble()
        : json.ValueEquals("-inf") ? double.NegativeInfinity : double.PositiveInfinity;
}
