using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Data.Devices;

/// <summary>Carries the result of an <see cref="Operation.OnDevices"/> in the replies of a decision.</summary>
public static class DeviceReplies
{
    private static readonly Form<int> Count = Number(0, int.MaxValue, "a count");

    private static readonly Form<DeviceStatus> Status =
        Number(0, (int)DeviceStatus.NoMemory, "a status").As(number => (DeviceStatus)number, status => (int)status);

    private static readonly Form<TaggedDocument> Document = Fields(
        Text(Key.NameBytesMax), Fixed64, Bytes(DeviceLimits.DocumentBytesMax),
        (name, tag, json) => new TaggedDocument(name, tag, json), document => (document.Name, document.Tag, document.Json));

    private static readonly Form<RangeAnswer> Answer = Fields(
        NameRange.Form, Optional(ListOf(Fixed64, NameRange.ChildCount)), ListOf(Document), ListOf(Fixed64),
        (range, sums, documents, gone) => new RangeAnswer(range, sums, documents, gone),
        answer => (answer.Range, answer.Sums, answer.Documents, answer.Gone));

    private static readonly Form<(int Applied, int Refused)> Counts =
        Fields(Count, Count, (applied, refused) => (applied, refused), both => both);

    private static readonly Form<DeviceSummary> Summary = Fields(
        DeviceName.Form, DeviceMark.TimeForm, DeviceMark.TimeForm, Long, Long,
        (name, first, last, changes, refused) => new DeviceSummary(name, first, last, changes, refused),
        device => (device.Name, device.FirstSync, device.LastSync, device.Changes, device.Refused));

    internal static Form<DeviceReply> SyncForm { get; } = Versioned("a reply to a device", 1, Fields(
        Status, Fixed64, Long, Long, Optional(Outcomes.Form), ListOf(Answer, DeviceLimits.RangesMax), Counts,
        (status, mark, revision, epoch, outcomes, ranges, counts) => new DeviceReply(status, mark, revision, epoch, outcomes, ranges)
        {
            AppliedCount = counts.Applied,
            RefusedCount = counts.Refused,
        },
        it => (it.Status, it.Mark, it.Revision, it.Epoch, it.Outcomes, it.Ranges, (it.AppliedCount, it.RefusedCount))));

    internal static Form<DevicePage> PageForm { get; } = Versioned("a page of devices", 1, Fields(
        Count, ListOf(Summary, DeviceLimits.PageMax), Forms.Flag,
        (total, devices, hasMore) => new DevicePage(total, devices, hasMore), page => (page.Total, page.Devices, page.HasMore)));

    /// <summary>Reads the result of an <see cref="Operation.SyncDevice"/>.</summary>
    /// <exception cref="FormatException">The replies are something else.</exception>
    public static DeviceReply OfSync(IReadOnlyList<RedisReply> replies) => Read(SyncForm, replies);

    /// <summary>Reads the result of an <see cref="Operation.ListDevices"/>.</summary>
    /// <exception cref="FormatException">The replies are something else.</exception>
    public static DevicePage OfList(IReadOnlyList<RedisReply> replies) => Read(PageForm, replies);

    /// <summary>True if an <see cref="Operation.ForgetDevice"/> has found its device.</summary>
    public static bool OfForget(IReadOnlyList<RedisReply> replies) => replies is [RedisReply.Whole { Value: 1 }];

    internal static RedisReply Write<T>(Form<T> form, T result)
    {
        var writer = new WireWriter();
        form.Write(writer, result);
        return new RedisReply.Bulk(writer.ToArray());
    }

    private static T Read<T>(Form<T> form, IReadOnlyList<RedisReply> replies) =>
        replies is [RedisReply.Bulk reply] && form.TryRead(reply.Bytes.Span, out var result, out _)
            ? result
            : throw new FormatException($"The proposer has not replied with a {typeof(T).Name}.");
}
