using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Devices;
using GossipCluster.Documents.Queries;
using static GossipCluster.Documents.Tests.Devices.DeviceSamples;
using static GossipCluster.Documents.Tests.Devices.SharedBucket;

namespace GossipCluster.Documents.Tests.Devices;

public sealed class DeviceFormsTests
{
    private const string OfName = "03616E6E 0474696C6C";
    private const string OfRange = "00000000000000A0 01";
    private const string OfOutcomes = "02 01 0100000000000000 03 09 04 01 05 06 0165 016D 07";

    private static readonly Form<Operation> OperationForm = new((ref reader) => OperationWire.Read(ref reader)!, OperationWire.Write);
    private static readonly NameRange Range = DeviceSamples.Range;
    private static readonly Outcomes Outcomes = new(2, [new DeviceRun(1, 3, 9, 4, [new RefusedSpan(5, 6, new("e", "m"), 7)])]);
    private static readonly DateTimeOffset First = DateTimeOffset.FromUnixTimeMilliseconds(16);
    private static readonly DateTimeOffset Last = DateTimeOffset.FromUnixTimeMilliseconds(17);

    [Fact]
    public void The_forms_of_the_operations_do_not_change()
    {
        const string Changes = "02 0100000000000000 01 02 01 0161 01000000 0000 00 00 0100000000000000 01 03 00 01 0165 016D 0100";
        const string Ranges = $"01 {OfRange} 0400000000000000 0101 0500000000000000";

        AssertForm(OperationForm, Operations[0], $"F801 {OfName} {Changes} {Ranges} 01 0600000000000000 07 0108 09 0A");
        AssertForm(OperationForm, Operations[1], $"F802 01 {OfName} 05");
        AssertForm(OperationForm, Operations[2], $"F803 {OfName}");
        AssertForm(OperationForm, Operations[3], "F804");
    }

    [Fact]
    public void The_forms_of_the_replies_do_not_change()
    {
        const string Answer = $"{OfRange} 0101 0100000000000000 01 0161 0200000000000000 027B7D 01 0300000000000000";
        var answer = new RangeAnswer(Range, [1], [new TaggedDocument("a", 2, "{}"u8.ToArray())], [3]);
        var reply = new DeviceReply(DeviceStatus.NoMemory, 6, 7, 8, Outcomes, [answer]) { AppliedCount = 1, RefusedCount = 2 };
        var page = new DevicePage(4, [new DeviceSummary(Till, First, Last, 3, 2)], HasMore: true);

        AssertForm(DeviceResults.SyncForm, reply, $"01 05 0600000000000000 07 08 01 {OfOutcomes} 01 {Answer} 01 02");
        AssertForm(DeviceResults.PageForm, page, $"01 04 01 {OfName} 10 11 03 02 01");
        AssertForm(DeviceResults.Reply, reply, InListOfReplies(DeviceResults.SyncForm, reply));
        AssertForm(DeviceResults.Page, page, InListOfReplies(DeviceResults.PageForm, page));
        AssertForm(DeviceResults.Change, new RosterChange(300), "01 03 AC02");

        // Released nodes write and read a result as a list of Redis replies with one string.
        static string InListOfReplies<T>(Form<T> form, T result)
        {
            var inner = new WireWriter();
            var outer = new WireWriter();
            form.Write(inner, result);
            outer.WritePrefixed(inner.Written);
            return $"01 05 {Convert.ToHexString(outer.Written)}";
        }
    }

    [Fact]
    public void The_forms_with_migrations_and_resolutions_do_not_change()
    {
        const string OfNote = "0176 02 016A";
        const string Zero = "0000000000000000";
        const string OfChange = $"0100000000000000 01 02 00 00 00 {Zero} {Zero} 01 0300000000000000 0400000000000000 05 00 00 "
            + "01 0600000000000000 0700000000000000 08 01 0900000000000000 01 0161 0176 01FFFFFFFFFFFFFFFF 00";
        const string OfAccess = "00 00 00 00";
        const string OfSync = $"{OfName} 01 {OfChange} 00 01 0700000000000000 00 0100 00 64 03 {OfAccess} {Zero} {Zero} {Zero} {Zero} 00";
        const string OfReply = $"00 0600000000000000 07 08 00 00 00 00 {Zero} 0100000000000000 00";
        var note = new MigrationNote("v", 2, "j");
        var change = new DeviceChange(1, 1, 2, [])
        {
            Repeats = new RepeatedChange(3, 4, 5), Replaces = [new RepeatedChange(6, 7, 8)], Behind = [9],
            Versions = [new ExpectedVersion("a", "v", From: -1, Below: null)],
        };
        var sync = new SyncDevice(Till, [change], []) { Version = 3, Mark = 7, Epoch = 0, KnownMigrations = 1, Open = [8] };
        var resolve = new ResolveChange(Till, 7, 0, change) { KnownMigrations = 2, OnlyAsks = true };
        var reply = new DeviceReply(DeviceStatus.Ok, 6, 7, 8, Outcomes: null, []) { Origin = 1, Migrations = [note], Resolved = [8] };

        AssertForm(OperationForm, sync, $"F807 {OfSync} 01 01 0800000000000000");
        AssertForm(OperationForm, new NoteMigration(note), $"F808 01 {OfNote}");
        AssertForm(OperationForm, resolve, $"F809 {OfName} 0700000000000000 {Zero} {OfChange} {OfAccess} 02 01");
        AssertForm(DeviceResults.SyncForm, reply, $"03 {OfReply} 01 01 {OfNote} 01 0800000000000000");
        AssertForm(DeviceResults.Migrations, new MigrationList([note]), $"01 05 07 01 01 {OfNote}");
        AssertForm(DeviceResults.Resolution, new Resolution(new ChangeRefusal("e", "m")), "01 05 05 01 0165 016D");
    }

    [Fact]
    public void What_a_bucket_stores_does_not_change()
    {
        var bucket = new SharedBucket();
        Assert.Equal(["device:ann\0till", "devices"], bucket.Changed.Select(key => key.Name));

        bucket.Run(new NoteRestore());
        Assert.Equal([1, 1], ((DataValue.Register)bucket.Replica.Read(Key.HiddenSibling("epoch"u8))!).Value.ToArray());
        AssertForm(DeviceMark.Form, new DeviceMark(6, 7, 2, First, Last, Outcomes), $"01 0600000000000000 07 02 10 11 {OfOutcomes}");
    }

    [Fact]
    public void The_forms_with_ids_eras_and_selections_do_not_change()
    {
        var outcomes = Outcomes with { Runs = [Outcomes.Runs[0] with { Head = 1 }] };
        var mark = new DeviceMark(6, 7, 2, First, Last, outcomes) { Era = 2, RecentIds = [3], SelectedCount = 4 };
        AssertForm(DeviceMark.Form, mark, $"02 {Wide(6)} 07 02 10 11 {OfOutcomes} {Wide(1)} 01 {Wide(2)} 01 {Wide(3)} 01 04");

        var answer = new RangeAnswer(Range, null, [new TaggedDocument("a", 1, "{}"u8.ToArray()) { Identity = 2 }], []) { Kept = [3] };
        var reply = new DeviceReply(DeviceStatus.Ok, 6, 7, 8, null, [answer]) { Era = 4, Origin = 5, Recent = [9] };
        var ofAnswer = $"{OfRange} 00 01 0161 {Wide(1)} 027B7D 02000000 00 0103";
        AssertForm(DeviceResults.SyncForm, reply, $"02 00 {Wide(6)} 07 08 00 01 {ofAnswer} 00 00 {Wide(4)} {Wide(5)} 01 {Wide(9)}");

        var change = Change(1) with { Id = 2, After = 3, Repeats = new(4, 5, 6), Creates = new Dictionary<string, uint> { ["a"] = 7 } };
        var sync = new SyncDevice(Till, [change], [])
        {
            Mark = 6, Epoch = 8, Version = 2, History = new History(1, 2), Era = 3, Origin = 4, Have = [5],
            Access = new DeviceAccess(Selection.Of([new Search { Where = "{}" }], indexes: null), Writes: null, MayHandOver: true)
            {
                Scalars = [new ScalarMember(2, "/a")],
            },
        };
        var ofChange = $"{Wide(1)} 01 01 00 00 00 {Wide(2)} {Wide(3)} 01 {Wide(4)} {Wide(5)} 06 00 01 0161 07000000";
        var ofAccess = "01 01 01 04246B6579 01 027B7D 00 00 00 00 00 00 00 00 01 01 02 022F61";
        var ofEras = $"{Wide(1)} {Wide(2)} {Wide(3)} {Wide(4)}";
        AssertForm(OperationForm, sync, $"F805 {OfName} 01 {ofChange} 00 01 {Wide(6)} 00 0108 00 64 02 {ofAccess} {ofEras} 01 {Wide(5)}");
        AssertForm(OperationForm, Operations[4], $"F806 {Wide(1)} 01 0565706F6368 020101");

        static string Wide(int number) => $"0{number}00000000000000";
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("0a", true)]
    [InlineData("ffffffffffffffff", true)]
    [InlineData("fffffffffffffffff", false)]
    [InlineData("A", false)]
    [InlineData(" 1", false)]
    public void A_prefix_has_up_to_sixteen_lowercase_digits(string prefix, bool isValid) =>
        Assert.Equal(isValid ? prefix : null, NameRange.TryParse(prefix, out var range) ? range.ToString() : null);

    [Fact]
    public void A_request_beyond_the_limits_is_refused_with_the_cause()
    {
        var bucket = new SharedBucket();
        (string Cause, OnDevices Request)[] cases =
        [
            ("control characters", new ForgetDevice(new("ann\0till", "x"))),
            ("1 to 128 bytes", new SyncDevice(new("ann", string.Empty), [], [])),
            ("1000 devices", new ListDevices(null, 0)),
            ("mark", bucket.Request([Change(1)]) with { Mark = null }),
            ("epoch", bucket.Request([Change(1)]) with { Epoch = null }),
            ("Revision", bucket.Request([]) with { Revision = -1 }),
            ("60 seconds", bucket.Request([]) with { WaitTime = TimeSpan.FromSeconds(61) }),
            ("from 1", bucket.Request([Change(0)])),
            ("consecutive", bucket.Request([Change(1), Change(3)])),
            ("earlier changes", bucket.Request([Change(1) with { Needs = [0] }])),
            ("1000 changes", bucket.Request(Enumerable.Range(1, 1001).Select(number => Change(number)))),
            ("16 runs", bucket.Request(Enumerable.Range(1, 17).Select(run => Change(1) with { Run = (ulong)run }))),
            ("prefix", bucket.Request([], new RangeQuestion(new NameRange(1, 1), 0))),
            ("256 ranges", bucket.Request([], [.. Enumerable.Repeat(new RangeQuestion(Range, 0), 257)])),
            ("64 tags", bucket.Request([], new RangeQuestion(Range, 0, new ulong[65]))),
            ("8192 tags", bucket.Request([], [.. Enumerable.Repeat(new RangeQuestion(Range, 0, new ulong[64]), 129)])),
        ];

        Assert.All(cases, one => Assert.Contains(one.Cause, one.Request.Complaint, StringComparison.Ordinal));
    }

    /// <summary>Checks both directions, and that damaged bytes cause no exception.</summary>
    private static void AssertForm<T>(Form<T> form, T value, string fields)
    {
        var hex = fields.Replace(" ", string.Empty, StringComparison.Ordinal);
        Assert.Equal(hex, HexOf(value));
        Assert.True(form.TryRead(Convert.FromHexString(hex), out var read, out _));
        Assert.Equal(hex, HexOf(read));
        Property.ForAll(
            Hostile.Mutations([Convert.FromHexString(hex)]),
            bytes => Assert.True(form.TryRead(bytes, out _, out var error) || error.Expected.Length > 0),
            times: 2_000);

        string HexOf(T written)
        {
            var writer = new WireWriter();
            form.Write(writer, written);
            return Convert.ToHexString(writer.ToArray());
        }
    }
}
