using System.Text.Json;
using GossipCluster.Json;

namespace GossipCluster.Client.Differences;

/// <summary>Turns the change of a member with <see cref="SumAttribute"/> into an increment.</summary>
internal static class Sums
{
    /// <summary>Null if no increment gives exactly the new value. The member is then assigned.</summary>
    /// <exception cref="InvalidOperationException">The class does not write the member as a number.</exception>
    public static decimal? AmountOf(Place place, Snapshot before, Snapshot after)
    {
        if (after.Kind == JsonValueKind.Object && !after.IsSingle) return null;
        if (!after.IsNothing && after.Kind != JsonValueKind.Number)
            throw new InvalidOperationException($"{place.Pointer} has [Sum], but is not written as a JSON number. Nothing was written.");

        // A class can leave out a zero.
        var isCleared = after.IsNothing && before.Member is not { IsNullable: false };
        if (isCleared || (!place.Value.IsMissing() && NumberOf(place.Value) is null)) return null;
        if (NumberOf(before) is not { } old || NumberOf(after) is not { } sum) return null;

        return (sum + old with { Units = -old.Units }).TryAsAmount(out var amount) ? amount : null;
    }

    /// <summary>A node of 0.5 adds only integers.</summary>
    public static bool IsInteger(Place place, decimal amount) =>
        amount.Scale == 0 && (place.Value.IsMissing() || place.Value.TryGetInt64(out _));

    private static ExactNumber? NumberOf(Snapshot value) => value.IsNothing ? ExactNumber.Of(0) : NumberOf(value.Json);

    private static ExactNumber? NumberOf(JsonElement value) =>
        value.ValueKind == JsonValueKind.Number ? ExactNumber.Parse(value.Text()) : null;
}
