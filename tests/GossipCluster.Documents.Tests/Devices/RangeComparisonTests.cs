using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Devices;
using static GossipCluster.Documents.Tests.Devices.SharedBucket;

namespace GossipCluster.Documents.Tests.Devices;

public sealed class RangeComparisonTests
{
    private readonly SharedBucket _bucket = new();
    private readonly List<(ulong Hash, TaggedDocument Document)> _copy = [];

    [Fact]
    public void Hashes_and_tags_do_not_change()
    {
        _bucket.Put("tea", "{'n':1}");
        Repair();

        Assert.Equal((0xa9f74d1ec36ebdebUL, 0xa06e20db040d7f7dUL), (_copy[0].Hash, _copy[0].Document.Tag));
    }

    [Slow]
    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 3)]
    public void A_repair_sends_only_what_differs(bool isRemembered, int requests)
    {
        for (var i = 0; i < 2000; i++) _bucket.Put($"d{i}", Text(410));
        Assert.Equal((1, 2000), Repair());
        Assert.Equal((1, 0), Repair());

        for (var i = 0; i < 20; i++) _bucket.Put($"d{i}", "{}");
        _bucket.Delete("d20");
        if (!isRemembered) TagIndexes.Of(_bucket.Replica.Durable).Clear();

        Assert.Equal((requests, 20), Repair());
    }

    [Fact]
    public void Documents_that_came_and_went_and_renamed_dots_cost_nothing()
    {
        _bucket.Put("tea", "{}");
        Repair();

        for (var i = 0; i < 3000; i++) _bucket.Put($"d{i}", "{}");
        _bucket.Upload();
        for (var i = 0; i < 3000; i++) _bucket.Delete($"d{i}");
        Assert.Equal((1, 0), Repair());

        _bucket.Replica.RestartAndCompact();
        Assert.Equal((1, 0), Repair());
    }

    [Fact]
    public void A_reply_shows_its_own_upload_and_the_index_forgets_it_if_it_is_not_chosen()
    {
        _bucket.Put("tea", "{'n':0}");
        Repair();
        _bucket.LosesProposals = true;

        var reply = _bucket.Sync(_bucket.Request([Change(1, AddOne("tea"))], QuestionFor(NameRange.Root)));

        Assert.Equal("{'n':1}", TextOf(Assert.Single(reply.Ranges[0].Documents)));
        Assert.Equal((1, 0), Repair());
    }

    [Slow]
    [Fact]
    public void Large_buckets_and_documents_come_in_several_replies()
    {
        for (var i = 0; i < 40; i++) _bucket.Put($"d{i}", Text(i < 2 ? 2 << 20 : 100_000));

        var (requests, documents) = Repair();

        Assert.InRange(requests, 6, 15);
        Assert.Equal(40, documents);
    }

    [Slow]
    [Fact]
    public void A_document_that_is_too_large_comes_without_its_text()
    {
        _bucket.Put("film", $"{{'a':{Text(2 << 20)},'b':{Text(2 << 20)}}}");
        var range = new NameRange(NameRange.HashOf("film"u8), NameRange.DigitsMax);

        var answer = _bucket.Sync(_bucket.Request([], new RangeQuestion(range, Sum: 7))).Ranges[0];

        Assert.True(Assert.Single(answer.Documents).IsTooLarge);
        Assert.Equal([7UL], answer.Gone);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_expired_document_leaves_the_copy_and_a_slower_clock_does_not_bring_it_back(bool isOfType)
    {
        var time = TimeSpan.FromSeconds(5);
        var timeToLive = isOfType ? new TimeToLive(time) : new TimeToLive(Default: null, time);
        _bucket.Upload(Change(1, Step("tea", DocumentSteps.Put("{'n':0}")) with { TimeToLive = timeToLive }));
        Assert.Equal((1, 1), Repair());

        _bucket.Now += time;
        Repair();
        _bucket.Now -= time;
        Repair();

        Assert.Empty(_copy);
    }

    [Fact]
    public void The_index_follows_a_full_transfer_and_leaves_out_other_buckets()
    {
        var other = TestReplicas.New(2);
        other.Write(DataType.Document, KeyOf("tea"), DocumentSteps.Put("{}"));
        other.Write(DataType.Document, Core.Data.Items.Key.Of("shops", "north2", "milk").ToAtomic(), DocumentSteps.Put("{}"));

        TestReplicas.Feed(_bucket.Replica, TestReplicas.Everything(other, transfer: 1));

        Assert.Equal((1, 1), Repair());
    }

    [Fact]
    public void Only_the_first_bucket_of_a_type_walks_the_partition()
    {
        var keys = Enumerable.Range(0, 5000).Select(user => Core.Data.Items.Key.Of("shops", $"user-{user}", "tea").ToAtomic()).ToList();
        foreach (var key in keys[1..]) _bucket.Replica.Write(DataType.Document, key, DocumentSteps.Put("{}"));
        TagIndexes.Of(_bucket.Replica.Durable).Clear();
        _bucket.Sizes = new() { IndexWorkMax = 2000 };
        Assert.InRange(Repair().Requests, 5, 20);
        _bucket.Replica.Write(DataType.Document, keys[0], DocumentSteps.Put("{}"));

        foreach (var key in keys[..20])
        {
            _bucket.Target = key.AtomicBucket!.Value;
            var reply = _bucket.Sync(new SyncDevice(Till, [], [QuestionFor(NameRange.Root)]));
            Assert.Single(Assert.Single(reply.Ranges).Documents);
        }
    }

    [Fact]
    public void Writers_cannot_keep_an_index_from_being_built()
    {
        TagIndexes.Of(_bucket.Replica.Durable).Clear();
        _bucket.Sizes = new() { IndexWorkMax = 2000 };

        for (var request = 0; request < 15; request++)
        {
            for (var i = 0; i < 4; i++) _bucket.Put($"d{i}", Text(2000 + request));
            _bucket.Upload(Change(1, Step("tea", DocumentSteps.Put("{}"))));
        }

        Assert.Equal("{}", _bucket.TextOf("tea"));
    }

    [Theory]
    [InlineData(30_000, false)]
    [InlineData(40_000, true)]
    public void A_waiting_device_gets_sums_instead_of_a_large_difference(int length, bool isSplit)
    {
        _bucket.Put("tea", Text(length));

        var reply = _bucket.Sync(_bucket.Request([], QuestionFor(NameRange.Root)) with { WaitTime = TimeSpan.FromSeconds(5) });

        Assert.Equal(isSplit, reply.Ranges[0].Sums is not null);
    }

    [Theory]
    [InlineData(false, 60)]
    [InlineData(true, 2)]
    public void The_memory_of_an_index_is_counted_until_nobody_asks_for_it(bool isMemoryShort, int minutes)
    {
        for (var i = 0; i < 100; i++) _bucket.Put($"d{i}", "{}");
        Repair();
        var replica = _bucket.Replica;

        TagIndexes.Of(replica.Durable).DropIdle(_bucket.Now.AddMinutes(minutes - 1).ToUnixTimeMilliseconds(), isMemoryShort);
        Assert.InRange(replica.KeyBytes - replica.Durable.Keys.Bytes, 10_000, 40_000);

        TagIndexes.Of(replica.Durable).DropIdle(_bucket.Now.AddMinutes(minutes + 1).ToUnixTimeMilliseconds(), isMemoryShort);
        Assert.Equal(replica.Durable.Keys.Bytes, replica.KeyBytes);
    }

    [Fact]
    public void The_scan_finds_a_change_that_the_index_has_missed()
    {
        _bucket.Put("tea", "{}");
        Repair();

        _bucket.Replica.Durable.Keys.Put(KeyOf("tea"), ItemTree.Empty);

        Assert.NotNull(TagIndexes.Of(_bucket.Replica.Durable).FindMismatch());
    }

    [Slow]
    [Fact]
    public void The_copy_equals_the_bucket_after_random_uploads_of_which_some_are_lost()
    {
        var random = new Random(1);
        var number = 1;
        for (var round = 0; round < 200; round++)
        {
            var deletedPercent = round / 25 % 2 == 0 ? 10 : 95;
            var steps = Enumerable.Range(0, random.Next(200)).Select(_ => Step(
                $"d{random.Next(300)}",
                random.Next(100) < deletedPercent ? Operation.Delete.Instance : DocumentSteps.Put($"{{'n':{random.Next(3)}}}")));
            _bucket.LosesProposals = random.Next(4) == 0;
            Assert.Equal(1, _bucket.Upload(Change(number, [.. steps])).AppliedCount);
            if (!_bucket.LosesProposals) number++;
            if (random.Next(40) == 0) TagIndexes.Of(_bucket.Replica.Durable).Clear();
            if (random.Next(4) == 0) Repair();
        }
    }

    private static string Text(int length) => $"{{'t':'{new string('x', length)}'}}";

    private static string TextOf(TaggedDocument document) => Encoding.UTF8.GetString(document.Json.Span).Replace('"', '\'');

    /// <summary>Does what a device does, and checks that its copy then equals the bucket.</summary>
    private (int Requests, int Documents) Repair()
    {
        var requests = 0;
        var received = 0;
        for (List<NameRange> open = [NameRange.Root]; open.Count > 0 && requests < 100; requests++)
        {
            var answers = _bucket.Sync(_bucket.Request([], [.. open.Select(QuestionFor)])).Ranges;
            var documents = answers.SelectMany(answer => answer.Documents).ToList();
            Assert.True(documents.Count == 1 || documents.Sum(document => document.Json.Length) <= 1 << 20);

            received += documents.Count;
            _copy.RemoveAll(own => answers.Any(answer => answer.Gone.Contains(own.Document.Tag)));
            _copy.AddRange(documents.Select(document => (NameRange.HashOf(Encoding.UTF8.GetBytes(document.Name)), document)));
            open = [.. open.Skip(answers.Count), .. answers.SelectMany(DifferingChildren)];
        }

        Assert.Null(TagIndexes.Of(_bucket.Replica.Durable).FindMismatch());
        var names = _bucket.Replica.Keys.Where(key => key.AtomicBucket == SharedBucket.Key).Select(key => key.Name);
        Assert.Equal(names.Order(StringComparer.Ordinal), _copy.Select(own => own.Document.Name).Order(StringComparer.Ordinal));
        Assert.All(_copy, own => Assert.Equal(_bucket.TextOf(own.Document.Name), TextOf(own.Document)));
        return (requests, received);
    }

    private IEnumerable<NameRange> DifferingChildren(RangeAnswer answer) => Enumerable.Range(0, answer.Sums?.Count ?? 0)
        .Select(answer.Range.Child).Where((child, digit) => QuestionFor(child).Sum != answer.Sums![digit]);

    private RangeQuestion QuestionFor(NameRange range)
    {
        var tags = _copy.Where(own => range.Contains(own.Hash)).Select(own => own.Document.Tag).ToList();
        var sum = tags.Aggregate(0UL, (before, tag) => unchecked(before + tag));
        return new RangeQuestion(range, sum, range != NameRange.Root && tags.Count <= 32 ? tags : null);
    }
}
