using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Devices;

/// <summary>All that a bucket stores about a device (docs/design.md#offline-devices).</summary>
/// <remarks>
/// Each start of the application numbers its changes from 1, under a random id. With one counter for each device, a restored file would use
/// numbers again, and its new changes would be skipped. Refusals are in the mark because a reply can be lost. So are those of the
/// application, because an earlier attempt may have passed.
/// <para>
/// Marks do not expire, and listings, queries and the change feed leave them out. Deleting all documents keeps them, because an outbox
/// could otherwise count again. Each upload stores the whole mark, and a device that only downloads stores it every ten minutes.
/// </para>
/// </remarks>
/// <param name="Id">Differs from that of every earlier mark of the device, in any cluster.</param>
/// <param name="Revision">How many changes were processed.</param>
/// <param name="RefusedCount">How many of them were refused.</param>
/// <param name="FirstSync">When the device registered.</param>
/// <param name="LastSync">When the mark was last stored.</param>
/// <param name="Outcomes">Which changes were processed, and how.</param>
internal sealed record DeviceMark(
    ulong Id, long Revision, long RefusedCount, DateTimeOffset FirstSync, DateTimeOffset LastSync, Outcomes Outcomes)
{
    public static readonly Form<DateTimeOffset> TimeForm = Forms.Long
        .Where(time => time <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds(), "a time")
        .As(DateTimeOffset.FromUnixTimeMilliseconds, time => Math.Max(0, time.ToUnixTimeMilliseconds()));

    private static readonly Form<DeviceMark> SecondForm = Forms.Fields(
        FormWith(Outcomes.FormWithHeads), Forms.OptionalValue(Forms.Fixed64), Forms.ListOf(Forms.Fixed64), Forms.OptionalValue(Forms.Long),
        (mark, era, recent, selected) => mark with { Era = era, RecentIds = recent, SelectedCount = selected },
        mark => (mark, mark.Era, mark.RecentIds, mark.SelectedCount));

    public static Form<DeviceMark> Form { get; } = TwoVersions.Of(
        "the mark of a device", FormWith(Outcomes.Form), SecondForm, mark => mark.Era is not null || mark.SelectedCount is not null);

    /// <summary>See <see cref="History.Era"/>. Null until the mark is restored, or its device uses version 2 of the protocol.</summary>
    public ulong? Era { get; init; }

    /// <summary>The ids of the latest changes, oldest first.</summary>
    public IReadOnlyList<ulong> RecentIds { get; init; } = [];

    /// <summary>For operators: how many documents the device's selection has; null if it gets the whole bucket.</summary>
    public long? SelectedCount { get; init; }

    /// <summary>Null if the items have no mark that this node can read.</summary>
    public static DeviceMark? In(ItemTree tree, ReplicaTable table) =>
        ValueReader.Read(tree, table, now: 0) is DataValue.Register stored && Form.TryRead(stored.Value.Span, out var mark, out _)
            ? mark
            : null;

    private static Form<DeviceMark> FormWith(Form<Outcomes> outcomesForm) => Forms.Fields(
        Forms.Fixed64, Forms.Long, Forms.Long, TimeForm, TimeForm, outcomesForm,
        (id, revision, refused, first, last, outcomes) => new DeviceMark(id, revision, refused, first, last, outcomes),
        mark => (mark.Id, mark.Revision, mark.RefusedCount, mark.FirstSync, mark.LastSync, mark.Outcomes));
}
