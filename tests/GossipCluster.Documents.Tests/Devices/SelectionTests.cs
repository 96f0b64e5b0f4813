using GossipCluster.Core.Tests;
using GossipCluster.Documents.Devices;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Documents.Tests.Devices;

public sealed class SelectionTests
{
    private static readonly IndexList Indexes = new(["/owner", "(/state,lower(/team))"]);

    private readonly SharedBucket _bucket = new();
    private readonly ReplicaIndex _byOwner;

    public SelectionTests()
    {
        _bucket.Put("job-1", "{'owner':'ann','state':1,'team':'Red'}");
        _bucket.Put("job-2", "{'owner':['ann','bob'],'state':2,'team':'red'}");
        _bucket.Put("job-3", "{'owner':'bob','state':1,'team':'blue'}");
        _bucket.Put("list", "{}");
        _byOwner = _bucket.Declare(Indexes.Names[0]);
        _bucket.Declare(Indexes.Names[1]);
    }

    internal static Selection Where(params string[] parts) =>
        Selection.Of([.. parts.Select(part => new Search { Where = part.Replace('\'', '"') })], Indexes);

    [Theory]
    [InlineData("job-1 job-2", "{'/owner':'ann'}")]
    [InlineData("job-1 job-2 job-3", "{'/owner':{'in':['ann','bob']}}")]
    [InlineData("job-2", "{'/owner':'ann','/state':{'from':2}}")]
    [InlineData("job-1", "{'/state':1,'lower(/team)':'RED'}")]
    [InlineData("list", "{'/owner':{'missing':true}}")]
    [InlineData("job-2 job-3 list", "{'/owner':'bob'}", "{'$key':{'prefix':'li'}}", "{'$key':'job-3'}")]
    [InlineData("")]
    public void A_device_gets_each_selected_document_once(string expected, params string[] parts) =>
        Assert.Equal(expected, NamesIn(Ask(Where(parts))));

    [Fact]
    public void A_selection_without_an_index_names_one_that_fits() =>
        Assert.Equal("/city", Assert.Throws<MissingIndexException>(() => Where("{'/city':'Oslo'}")).FittingIndex);

    [Fact]
    public void An_index_that_is_not_built_gives_no_empty_answer()
    {
        _byOwner.Reset();

        Assert.Equal(DeviceStatus.NoIndex, Ask(OwnedBy("ann")).Status);
    }

    [Fact]
    public void A_document_with_too_many_values_for_the_index_is_found()
    {
        _bucket.Put("all", $"{{'owner':['eve',{string.Join(',', Enumerable.Range(0, MemberItems.ValuesMax))}]}}");

        Assert.Equal("all", NamesIn(Ask(OwnedBy("eve"))));
    }

    [Fact]
    public void A_sum_of_a_wider_selection_reveals_nothing()
    {
        var sum = SumOf(Ask(selection: null));
        _bucket.Put("job-3", "{'owner':'bob'}");
        Ask(selection: null);

        Assert.NotNull(Ask(OwnedBy("ann"), sum).Ranges[0].Sums);
    }

    [Fact]
    public void A_reassignment_ends_the_waits_of_both_owners_and_no_other()
    {
        Selection[] selections = [OwnedBy("ann"), OwnedBy("bob"), OwnedBy("eve"), Where("{'$key':{'prefix':'li'}}")];
        var waits = Array.ConvertAll(selections, WaitFor);

        _bucket.Put("job-1", "{'owner':'eve'}");

        Assert.Equal([true, false, true, false], waits.Select(hasNews => hasNews()));
        Assert.Equal("job-2", NamesIn(Ask(OwnedBy("ann"))));
    }

    [Fact]
    public void Old_selections_make_room_for_new_ones_and_their_waits_end()
    {
        TagIndexes.Of(_bucket.Replica.Durable).Clear();
        _bucket.Sizes = new DeviceSizes { ViewsMax = 4 };
        var hasNews = WaitFor(OwnedBy("ann"));

        for (var i = 0; i < 20; i++)
        {
            _bucket.Now += TimeSpan.FromSeconds(1);
            Ask(OwnedBy($"user-{i}"));
        }

        Assert.InRange(TagIndexes.Of(_bucket.Replica.Durable).AllOf(SharedBucket.Key).Count(), 2, 4);
        Assert.True(hasNews());
    }

    [Fact]
    public void Work_follows_the_size_of_the_selection()
    {
        for (var i = 0; i < 500; i++) _bucket.Put($"other-{i}", "{'owner':'bob'}");
        _bucket.Sizes = new DeviceSizes { IndexWorkMax = 2_000 };

        Assert.Equal("job-1 job-2", NamesIn(Ask(OwnedBy("ann"))));
    }

    [Fact]
    public void Indexes_equal_a_scan_while_documents_change_during_their_build()
    {
        var random = new Random(1);
        string[] values = ["'ann'", "'anne'", "'bob'", "['ann','bob']", "null", "3", "'2030-01-01T01:00:00+01:00'", "{}"];
        string[] tests = ["'ann'", "{'prefix':'an'}", "{'from':'b'}", "{'in':[3,null]}", "'2030-01-01T00:00:00Z'", "{'missing':false}"];
        var tags = TagIndexes.Of(_bucket.Replica.Durable);
        _bucket.Sizes = new DeviceSizes { IndexWorkMax = 1_000 };
        for (var step = 0; step < 600; step++)
        {
            if (step % 100 == 0) tags.Clear();
            _bucket.Put($"job-{random.Next(20)}", $"{{'owner':{values[random.Next(values.Length)]}}}");
            Ask(Where($"{{'/owner':{tests[random.Next(tests.Length)]}}}", "{'$key':{'from':'job-7','below':'job-9'}}"));

            Assert.Null(tags.FindMismatch());
        }

        Assert.Contains(tags.AllOf(SharedBucket.Key), index => index.IsBuilt);
    }

    private static Selection OwnedBy(string user) => Where($"{{'/owner':'{user}'}}");

    private static string NamesIn(DeviceReply reply) =>
        string.Join(' ', reply.Ranges[0].Documents.Select(document => document.Name).Order(StringComparer.Ordinal));

    private static ulong SumOf(DeviceReply reply) => reply.Ranges[0].Documents.Aggregate(0UL, (sum, one) => unchecked(sum + one.Tag));

    private Func<bool> WaitFor(Selection selection)
    {
        Ask(selection, SumOf(Ask(selection)));
        return _bucket.HasNews!;
    }

    private DeviceReply Ask(Selection? selection, ulong sum = 0)
    {
        var request = _bucket.Request([], new RangeQuestion(NameRange.Root, sum));
        return _bucket.Sync(request with { Access = DeviceAccess.Whole with { Reads = selection }, WaitTime = TimeSpan.FromSeconds(1) });
    }
}
