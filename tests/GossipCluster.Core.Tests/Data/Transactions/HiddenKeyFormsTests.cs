using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Tests.Devices;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Atomic;
using GossipCluster.Documents.Devices;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;

namespace GossipCluster.Core.Tests.Data.Transactions;

/// <summary>The hidden keys of a bucket are stored data, and results travel to nodes of 0.6. HiddenKeyForms.txt has their bytes.</summary>
public sealed class HiddenKeyFormsTests
{
    private readonly List<string> _lines = [];
    private readonly Replica _replica;
    private readonly Drafts _drafts;
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch.AddYears(50);

    public HiddenKeyFormsTests()
    {
        _replica = new Replica(TestReplicas.Id(0), new(), () => _now.ToUnixTimeMilliseconds());
        _drafts = _replica.NewDrafts(TestReplicas.Id(1));
    }

    [Fact]
    public void The_receipt_of_a_batch_has_its_states_and_numbers()
    {
        var put = SharedBucket.Step("order", DocumentSteps.Put("{}"));
        var edit = SharedBucket.AddOne("order");
        BatchStep[] steps = [put, edit with { ReturnsValue = true }, edit with { Numbering = new Numbering("counter", "/number") }];
        var id = new WriteId(_now.ToUnixTimeMilliseconds(), 7);

        Run(new AtomicBatch(DataType.Document, steps), id);
        Run(new AtomicBatch(DataType.Document, steps), id);

        AssertRecorded("batch");
    }

    [Fact]
    public void The_receipt_of_a_session_is_replaced_and_expires()
    {
        Run(Commands("INCR n", "GET n") with { Id = new RequestId(9, 1, IsRepeat: false) });
        Run(Commands("INCR n", "GET n") with { Id = new RequestId(9, 1, IsRepeat: true) });
        Run(Commands("SET n 5") with { Id = new RequestId(9, 2, IsRepeat: false) });
        _now += TimeSpan.FromHours(2);
        Run(Commands("INCR n") with { Id = new RequestId(9, 2, IsRepeat: false) });

        AssertRecorded("session");
    }

    [Fact]
    public void A_change_deletes_the_mark_of_a_watch()
    {
        Run(Commands($"{KeyVersion.Read} n"));
        Run(Commands("INCR n"));
        Run(Commands("INCR n"));

        AssertRecorded("watch");
    }

    [Fact]
    public void The_names_of_devices_are_a_sorted_set()
    {
        DeviceName[] devices = [new("bob", "till"), new("ann", "till"), new("ann", "tablet")];

        foreach (var device in devices) Run(new SyncDevice(device, [], []).Checked(OperationLimits.Default));
        Run(new ListDevices(Previous: null, Count: 2));
        Run(new ListDevices(devices[1], Count: 2));
        foreach (var device in devices.Append(devices[0])) Run(new ForgetDevice(device));

        AssertRecorded("devices");
    }

    private static RunInBucket Commands(params string[] commands) =>
        new([.. commands.Select(command => Operation.Utf8(command.Split(' ')))], Seed: 1, IsTransaction: false);

    private void Run(OnBucket operation, WriteId? id = null)
    {
        _drafts.Start();
        var context = new WriteContext(_now, Id: id) { IsAtomic = true };
        var bucket = new BucketDraft(_drafts, SharedBucket.Key, context, long.MaxValue, Slicer.Unlimited)
        {
            Room = new DraftRoom(ForKey: true, ForIndex: true),
            RetryWindow = TimeSpan.FromMinutes(5),
            Reaches = _ => true,
        };
        var staged = operation.Draft(bucket).GetResult();
        Assert.Null(staged.Error);

        var (proposal, deltas) = _drafts.End(new Term(1, TestReplicas.Id(1)), sequence: 1, refusedUpTo: 0);
        TestReplicas.Feed(_replica, proposal.Records);
        _lines.AddRange(deltas.Where(delta => delta.Key.IsHidden).Select(delta => $"delta {Convert.ToHexString(delta.Bytes.Span)}"));

        var result = new WireWriter();
        staged.Result!.Write(result);
        _lines.Add($"result {Convert.ToHexString(result.Written)}");
    }

    private void AssertRecorded(string name)
    {
        var file = Path.Combine(AppContext.BaseDirectory, "Data", "Transactions", "HiddenKeyForms.txt");
        var recorded = File.ReadLines(file).Where(line => line.StartsWith(name, StringComparison.Ordinal));
        Assert.Equal(recorded, _lines.Select(line => $"{name} {line}"));
    }
}
