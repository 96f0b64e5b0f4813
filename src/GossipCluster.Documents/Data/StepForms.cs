using System.Globalization;
using System.Text;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Documents.Data;

/// <summary>The binary forms of selectors, placements and decimal increments: see <see cref="DocumentWire"/>.</summary>
internal static class StepForms
{
    private static readonly Form<decimal> Amount = new(ReadAmount, WriteAmount);

    public static Form<DocumentStep.Increment> DecimalIncrement { get; } = Fields(
        Amount, OptionalValue(Amount),
        (by, least) => new DocumentStep.Increment(by) { AtLeast = least },
        increment => (increment.By, increment.AtLeast));

    public static Form<DocumentStep.Increment> LimitedIncrement { get; } = Fields(
        DecimalIncrement, Amount,
        (increment, limit) => increment with { Limit = limit },
        increment => (increment, increment.Limit!.Value));

    public static Form<ElementSelector> Selector { get; } = Fields(
        Bytes(int.MaxValue), Number(0, int.MaxValue, "the number of a match"),
        (json, number) => new ElementSelector(json, number),
        selector => (selector.Json, selector.Number));

    public static Form<IReadOnlyList<Placement>> Placements { get; } = ListOf(Fields(
        OptionalValue(Selector), Bytes(int.MaxValue), OptionalAnchor(), OptionalAnchor(),
        (moved, inserted, after, before) => new Placement { Moved = moved, Inserted = inserted, After = after, Before = before },
        placement => (placement.Moved, placement.Inserted, placement.After, placement.Before)));

    private static Form<Anchor?> OptionalAnchor() => Fields(
        Flag, OptionalValue(Selector),
        (isGiven, element) => isGiven ? new Anchor(element) : (Anchor?)null,
        anchor => (anchor is not null, anchor?.Element));

    private static decimal ReadAmount(ref WireReader reader)
    {
        const NumberStyles Plain = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint;
        if (!decimal.TryParse(reader.ReadPrefixed(), Plain, CultureInfo.InvariantCulture, out var amount)) reader.Fail("a decimal number");
        return amount;
    }

    private static void WriteAmount(WireWriter writer, decimal amount) =>
        writer.WritePrefixed(Encoding.ASCII.GetBytes(amount.ToString(CultureInfo.InvariantCulture)));
}
