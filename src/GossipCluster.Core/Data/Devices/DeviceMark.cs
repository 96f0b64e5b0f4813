using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Devices;

/// <summary>All that a bucket stores about a device (docs/design.md#0081).</summary>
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

    public static readonly Form<DeviceMark> Form = Forms.Versioned("the mark of a device", 1, Forms.Fields(
        Forms.Fixed64, Forms.Long, Forms.Long, TimeForm, TimeForm, Outcomes.Form,
        (id, revision, refused, first, last, outcomes) => new DeviceMark(id, revision, refused, first, last, outcomes),
        mark => (mark.Id, mark.Revision, mark.RefusedCount, mark.FirstSync, mark.LastSync, mark.Outcomes)));
}
