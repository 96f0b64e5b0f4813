using System.Text.Json;

namespace GossipCluster.Client.Queries;

/// <summary>A translated query: which stored documents it finds, and in which order.</summary>
/// <param name="Where">The condition of the application. An index can narrow it.</param>
/// <param name="Scope">The condition of the class, which needs no index.</param>
/// <param name="Order">Empty for any order.</param>
/// <param name="Sum">The pointer of the member to add up, or null.</param>
/// <param name="Defaults">What missing members of the order and the sum count as, by their pointers.</param>
internal sealed record Search(
    Clause Where, Clause Scope, IReadOnlyList<SortPart> Order, string? Sum, IReadOnlyDictionary<string, JsonElement> Defaults);
