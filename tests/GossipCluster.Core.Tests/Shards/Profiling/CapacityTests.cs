using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Modules;
using GossipCluster.Core.Shards.Profiling;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Devices;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Profiling;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Core.Tests.Shards.Profiling;

[Slow]
public sealed class CapacityTests
{
    private static readonly Key Order = Key.Of("shops", "north", "order").ToAtomic();
    private static readonly ReplicaOptions Options = new() { Limits = new OperationLimits { KeyBytesMax = 10 << 20 } };

    private readonly Replica _replica = new(new ReplicaId(NodeName.Of("a"), 1), Options);

    [Fact]
    public void Only_a_bucket_with_devices_has_a_limit_of_documents()
    {
        var survey = new DeviceSurvey();
        for (var i = 0; i < 80_000; i++) survey.AddKey(Order.BucketPrefix);
        Assert.Empty(survey.NearLimits(_replica.Durable, Slicer.Unlimited).GetResult());

        Register("ann", count: 1);

        Assert.Equal(["SyncedDocuments shops/north/"], survey.NearLimits(_replica.Durable, Slicer.Unlimited).GetResult().Select(TextOf));
    }

    [Theory]
    [InlineData(200L, 0)]
    [InlineData(90_000L, 1)]
    [InlineData(null, 1)]
    public void The_limit_of_documents_applies_to_the_largest_selection(long? selected, int warnings)
    {
        var key = Order.HiddenSibling("device:ann\00"u8);
        var mark = new WireWriter();
        DeviceMark.Form.Write(mark, new DeviceMark(1, 0, 0, default, default, new Outcomes(0, [])) { SelectedCount = selected });
        Register("ann", count: 1);
        Write(key, new Operation.Assign(mark.ToArray()), DataType.Register);
        var survey = new DeviceSurvey();
        survey.AddHidden(key);
        for (var i = 0; i < 200_000; i++) survey.AddKey(Order.BucketPrefix);

        Assert.Equal(warnings, survey.NearLimits(_replica.Durable, Slicer.Unlimited).GetResult().Count);
    }

    [Fact]
    public void Devices_count_for_their_bucket_and_for_their_user()
    {
        Register("ann", count: 7_999);
        Assert.Equal(["UserDevices shops/north/ ann"], NearLimits());

        Register("bob", count: 1);
        Assert.Equal(["Devices shops/north/", "UserDevices shops/north/ ann"], NearLimits());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    public void An_array_is_named_before_it_is_full(int appends)
    {
        Write(Order, Put("{'a':1,'lines':[],'z':2}"));
        for (var i = 0; i < appends; i++) Write(Order, Edit("/lines", Append(StringOf(3_200_000 / appends))));
        Assert.Empty(NearLimits());

        Write(Order, Edit("/lines", Append(StringOf(200_000))));
        Assert.Equal(["ValueBytes shops/north/order /lines"], NearLimits());
    }

    [Theory]
    [InlineData(4, 0, null)]
    [InlineData(9, 0, Capacity.KeyBytes)]
    [InlineData(3, 1, null)]
    [InlineData(4, 1, Capacity.SyncedTextBytes)]
    [InlineData(7, 1, Capacity.SyncedKeyBytes)]
    public void A_document_has_lower_limits_if_devices_sync_it(int megabytes, int devices, Capacity? near)
    {
        Register("ann", devices);
        Write(Order, Put("{}"));
        for (var i = 0; i < megabytes; i++) Write(Order, Edit($"/m{i}", Set(StringOf(1_000_000))));

        Assert.Equal(near, Survey().Capacities.SingleOrDefault()?.Kind);
    }

    [Fact]
    public void A_document_with_many_members_is_named()
    {
        Write(Order, Put($"{{{string.Join(',', Enumerable.Range(0, 80_000).Select(i => $"'{i}':0"))}}}"));

        Assert.Equal(["DocumentMembers shops/north/order"], NearLimits());
    }

    [Fact]
    public void A_long_value_of_another_data_type_is_named()
    {
        Write(Order, new Operation.Assign(new byte[3_500_000]), DataType.Register);

        Assert.Equal(["ValueBytes shops/north/order"], NearLimits());
    }

    [Fact]
    public void An_index_with_many_long_arrays_is_named()
    {
        var index = AddIndex();
        Write(Order, Put($"{{'n':[{string.Join(',', Enumerable.Range(0, MemberItems.ValuesMax + 1))}]}}"));
        var entry = index.Entries.From([])!;
        Assert.Empty(NearLimits());

        for (var i = 0; i < 3_300; i++) index.Entries.Add([.. entry, .. BitConverter.GetBytes(i)]);

        Assert.Equal(["LongArrays shops/north/ /n"], NearLimits());
    }

    [Fact]
    public void Indexes_tags_and_marks_count_for_the_memory_of_their_bucket()
    {
        AddIndex();
        TagIndexes.Of(_replica.Durable).KeysOfType(Order);
        TagIndexes.Of(_replica.Durable).Use(Order.HiddenSibling([]), view: default, now: 0, DeviceSyncRules.Standard);
        Register("ann", count: 2);
        for (var i = 0; i < 1000; i++) Write(Key.Of("shops", i < 990 ? "north" : "south", $"k{i}").ToAtomic(), Put($"{{'n':{i}}}"));

        var buckets = Survey().Buckets;

        Assert.Equal(_replica.KeyBytes, buckets.Sum(bucket => bucket.Bytes));
        Assert.Equal(_replica.Durable.IndexBytes, buckets.Sum(bucket => bucket.IndexBytes));
        Assert.InRange(buckets.Single(bucket => bucket.Bucket == "south").IndexBytes, 50, 500);
    }

    private static string StringOf(int length) => $"'{new string('x', length)}'";

    private static string TextOf(CapacityUse use) => $"{use.Kind} {use.Place} {use.Part}".TrimEnd();

    private IEnumerable<string> NearLimits() => Survey().Capacities.Select(TextOf);

    private Sizes Survey()
    {
        var survey = new SizeSurvey([.. Catalog.Modules.Select(module => module.NewSurvey())]);
        survey.Visit(_replica, countsKeys: true, Slicer.Unlimited).GetResult();
        return survey.Result;
    }

    private ReplicaIndex AddIndex()
    {
        var index = new ReplicaIndex(new IndexDefinition("shops", 3, "/n"), _replica.Table, IndexRules.Default);
        ReplicaIndexes.Declare(_replica.Durable, [index]);
        while (!index.IsBuilt) index.BuildStep(_replica.Durable.Keys);
        return index;
    }

    /// <summary>The survey reads only the names of these keys.</summary>
    private void Register(string user, int count)
    {
        var any = new Operation.Assign(new byte[1]);
        if (count > 0) Write(DeviceNames.KeyOf(Order), any, DataType.Register);
        for (var i = 0; i < count; i++) Write(Order.HiddenSibling(Encoding.UTF8.GetBytes($"device:{user}\0{i}")), any, DataType.Register);
    }

    private void Write(Key key, Operation operation, DataType type = DataType.Document)
    {
        Assert.Null(_replica.Stage(type, key, operation, new WriteContext(DateTimeOffset.UnixEpoch)).Error);
        _replica.Commit(_replica.Seal());
    }
}
