using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Data;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Documents.Devices;

/// <summary>The binary forms of the results of <see cref="OnDevices"/>, for a proposer that answers another node.</summary>
internal static class DeviceResults
{
    // Between nodes, a result is a list of tagged values. Here the list has one value: a number, or bytes with their length.
    private const byte NumberTag = 3;
    private const byte BytesTag = 5;

    private static readonly Form<int> Count = Number(0, int.MaxValue, "a count");

    private static readonly Form<DeviceStatus> Status =
        Number(0, (int)DeviceStatus.NoIndex, "a status").As(number => (DeviceStatus)number, status => (int)status);

    private static readonly Form<TaggedDocument> Document = Fields(
        Text(Key.NameBytesMax), Fixed64, Bytes(DeviceLimits.DocumentBytesMax),
        (name, tag, json) => new TaggedDocument(name, tag, json), document => (document.Name, document.Tag, document.Json));

    private static readonly Form<TaggedDocument> SecondDocument = Fields(
        Document, DocumentIdentity.Form, (document, identity) => document with { Identity = identity }, one => (one, one.Identity));

    private static readonly Form<RangeAnswer> SecondAnswer =
        Fields(AnswerWith(SecondDocument), ListOf(Count), (answer, kept) => answer with { Kept = kept }, answer => (answer, answer.Kept));

    private static readonly Form<(int Applied, int Refused)> Counts =
        Fields(Count, Count, (applied, refused) => (applied, refused), both => both);

    private static readonly Form<DeviceSummary> Summary = Fields(
        DeviceName.Form, DeviceMark.TimeForm, DeviceMark.TimeForm, Long, Long,
        (name, first, last, changes, refused) => new DeviceSummary(name, first, last, changes, refused),
        device => (device.Name, device.FirstSync, device.LastSync, device.Changes, device.Refused));

    private static readonly Form<DeviceReply> SecondReply = Fields(
        ReplyWith(Outcomes.FormWithHeads, SecondAnswer), Fixed64, Fixed64, ListOf(Fixed64),
        (reply, era, origin, recent) => reply with { Era = era, Origin = origin, Recent = recent },
        reply => (reply, reply.Era, reply.Origin, reply.Recent));

    private static readonly Form<DeviceReply> ThirdReply = Fields(
        SecondReply, Optional(ListOf(MigrationNote.Form)), ListOf(Fixed64),
        (reply, migrations, resolved) => reply with { Migrations = migrations, Resolved = resolved },
        reply => (reply, reply.Migrations, reply.Resolved));

    internal static Form<DeviceReply> SyncForm { get; } = TwoVersions
        .Of("a reply to a device", ReplyWith(Outcomes.Form, AnswerWith(Document)), SecondReply, reply => reply.Origin != 0)
        .Or("a reply to a device", 3, ThirdReply, reply => reply is not { Migrations: null, Resolved: [] });

    internal static Form<DevicePage> PageForm { get; } = Versioned("a page of devices", 1, Fields(
        Count, ListOf(Summary, DeviceLimits.PageMax), Forms.Flag,
        (total, devices, hasMore) => new DevicePage(total, devices, hasMore), page => (page.Total, page.Devices, page.HasMore)));

    public static Form<DeviceReply> Reply { get; } = OnlyValue(BytesTag, WithLength(SyncForm));

    public static Form<DevicePage> Page { get; } = OnlyValue(BytesTag, WithLength(PageForm));

    public static Form<MigrationList> Migrations { get; } =
        OnlyValue(BytesTag, WithLength(DeviceRecords.MigrationsForm.As(notes => new MigrationList(notes), list => list.Notes)));

    public static Form<Resolution> Resolution { get; } =
        OnlyValue(BytesTag, WithLength(Optional(ChangeRefusal.Form).As(refusal => new Resolution(refusal), one => one.Refusal)));

    public static Form<RosterChange> Change { get; } =
        OnlyValue(NumberTag, Count.As(count => new RosterChange(count), change => change.DeviceCount));

    private static Form<RangeAnswer> AnswerWith(Form<TaggedDocument> document) => Fields(
        NameRange.Form, Optional(ListOf(Fixed64, NameRange.ChildCount)), ListOf(document), ListOf(Fixed64),
        (range, sums, documents, gone) => new RangeAnswer(range, sums, documents, gone),
        answer => (answer.Range, answer.Sums, answer.Documents, answer.Gone));

    private static Form<DeviceReply> ReplyWith(Form<Outcomes> outcomesForm, Form<RangeAnswer> answer) => Fields(
        Status, Fixed64, Long, Long, Optional(outcomesForm), ListOf(answer, DeviceLimits.RangesMax), Counts,
        (status, mark, revision, epoch, outcomes, ranges, counts) => new DeviceReply(status, mark, revision, epoch, outcomes, ranges)
        {
            AppliedCount = counts.Applied,
            RefusedCount = counts.Refused,
        },
        one => (one.Status, one.Mark, one.Revision, one.Epoch, one.Outcomes, one.Ranges, (one.AppliedCount, one.RefusedCount)));

    private static Form<T> OnlyValue<T>(byte tag, Form<T> form) => Fields(
        Number(1, 1, "one value"), Number(tag, tag, "the tag of the value"), form, (_, _, value) => value, value => (1, tag, value));

    private static Form<T> WithLength<T>(Form<T> form) => new(
        (ref reader) =>
        {
            if (!form.TryRead(reader.ReadPrefixed(), out var value, out var error)) reader.Fail(error.Expected);
            return value!;
        },
        (writer, value) =>
        {
            var start = writer.BeginPrefixed();
            form.Write(writer, value);
            writer.EndPrefixed(start);
        });
}
