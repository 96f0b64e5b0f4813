using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Redis.Tracking;

namespace GossipCluster.Redis.Tests.Tracking;

/// <summary>One partition, whose changes have the numbers 1, 2, 3 and so on. The feed starts after change 1.</summary>
public sealed class TrackerTests
{
    private const string Everything = "everything";

    private static readonly ReplicaId Writer = new(NodeName.Of("a"), 1);

    private readonly Tracker _tracker = new(bytesMax: 1000);
    private readonly TrackingClient _client = new() { Databases = new HashSet<(bool, string)> { (false, "0") } };

    public TrackerTests()
    {
        _tracker.Add(_client);
        Feed("start", 1, 1);
    }

    [Fact]
    public void A_key_is_invalidated_once_and_only_by_a_change_that_its_read_has_missed()
    {
        Read("k", seen: 2);

        Feed("k", 2, 2);
        Assert.Null(Take());
        Feed("k", 3, 3);
        Assert.Equal("k", Take());
        Feed("k", 4, 4);
        Assert.Null(Take());
    }

    [Fact]
    public void A_newer_read_does_not_protect_an_older_reply()
    {
        Read("k", seen: 1);
        Read("k", seen: 2);

        Feed("k", 2, 2);

        Assert.Equal("k", Take());
    }

    [Theory]
    [InlineData("k", 1, "k")]
    [InlineData("k", 2, null)]
    [InlineData("other", 1, null)]
    public void A_report_can_overtake_a_read(string changed, long seen, string? expected)
    {
        var request = Begin();
        Feed(changed, 2, 2);

        Read("k", seen, request);

        Assert.Equal(expected, Take());
    }

    [Fact]
    public void A_read_from_a_lagging_replica_is_invalidated_at_once()
    {
        Feed("k", 2, 2);

        Read("k", seen: 1);

        Assert.Equal("k", Take());
    }

    [Fact]
    public void With_a_redirect_a_stale_reply_gets_time_to_arrive_first()
    {
        _client.Redirects = true;
        Feed("k", 2, 2);

        Read("k", seen: 1);
        Assert.Null(Take());

        _tracker.Tick(TimeSpan.FromSeconds(1));
        Assert.True(_client.HasUrgent);
        Assert.Equal("k", Take());
    }

    [Fact]
    public void Nothing_stays_cached_without_a_feed()
    {
        Read("k", seen: 1);

        _tracker.Lose(isAtomic: false);
        Assert.Equal(Everything, Take());

        Read("k", seen: 1);
        Assert.Equal("k", Take());
        Assert.Equal(0, _tracker.Counts.Items);
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, Everything)]
    public void A_change_that_was_read_must_reach_the_feed(bool arrives, string? expected)
    {
        Read("k", seen: 2);
        _tracker.Tick(TimeSpan.Zero);
        if (arrives) Feed("k", 2, 2);

        _tracker.Tick(TimeSpan.FromMinutes(1));

        Assert.Equal(expected, Take());
    }

    [Theory]
    [InlineData(true, 2, null)]
    [InlineData(false, 2, null)]
    [InlineData(true, 3, "k")]
    [InlineData(false, 3, "k")]
    public void A_client_that_ignores_its_own_write_hears_of_another_in_the_same_report(bool isFeedFirst, long last, string? expected)
    {
        _client.IgnoresOwnWrites = true;
        _tracker.Prefixes.Add(_client, string.Empty);
        var write = Begin();
        write.Footprint = new Footprint(UpTo(2), [], [new ChangedKey(KeyOf("k"), DotSet.Of(Writer, 2, 2))]);

        if (isFeedFirst) Feed("k", 2, last);
        _tracker.Answer(write, command: 0, isCached: true, TimeSpan.Zero);
        if (!isFeedFirst) Feed("k", 2, last);

        Assert.Equal(expected, Take());
    }

    [Theory]
    [InlineData(500, false)]
    [InlineData(501, true)]
    public void A_thousand_clients_share_the_room_for_waiting_keys(int keyCount, bool losesEverything)
    {
        _tracker.Prefixes.Add(_client, "k");
        for (var other = 1; other < 1000; other++) _tracker.Add(new TrackingClient());

        for (var change = 2; change < keyCount + 2; change++) Feed($"k{change}", change, change);

        Assert.Equal(losesEverything, Take() == Everything);
    }

    [Fact]
    public void A_reply_without_a_footprint_invalidates_everything()
    {
        _tracker.Answer(Begin(), command: 0, isCached: true, TimeSpan.Zero);

        Assert.Equal(Everything, Take());
    }

    [Fact]
    public void At_the_limit_the_key_with_the_oldest_read_is_invalidated()
    {
        foreach (var name in (string[])["a", "b", "a", "c"]) Read(name, seen: 1);

        Assert.Equal(2, _tracker.Counts.Items);
        Assert.Equal("b", Take());
    }

    [Fact]
    public void Too_many_waiting_keys_become_one_invalidation()
    {
        _tracker.Prefixes.Add(_client, "k");

        for (var change = 2; change <= TrackingClient.WaitingKeysMax + 2; change++) Feed($"k{change}", change, change);

        Assert.Equal(Everything, Take());
    }

    private static Key KeyOf(string name) => Key.Of("redis", "0", name);

    private static DotSet UpTo(long last) => DotSet.Of(Writer, 1, last);

    private TrackedRequest Begin() => _tracker.Begin(_client, isAtomic: false, partition: 0);

    private void Read(string name, long seen, TrackedRequest? request = null)
    {
        request ??= Begin();
        request.Footprint = new Footprint(UpTo(seen), [new ReadKey(Command: 0, KeyOf(name), LifeMs: 0, ChangesLater: false)], []);
        _tracker.Answer(request, command: 0, isCached: true, TimeSpan.Zero);
    }

    private void Feed(string name, long first, long last)
    {
        var names = new KeyStates.Builder(new ReplicaTable(), UpTo(last), DotSet.Empty);
        names.Add(KeyOf(name), ItemTree.Empty, DotSet.Of(Writer, first, last));
        var part = new CoordinationMessage.FeedPart(1, 1, IsReset: false, IsLast: false, names.Build(), UpTo(last), IsComplete: true);
        _tracker.Receive(isAtomic: false, new FeedNotice(Reader: null!, Partition: 0, part));
    }

    private string? Take() => _tracker.Take(_client) switch
    {
        null => null,
        { Keys: { } keys } => string.Join(' ', keys.Select(key => key.Name)),
        _ => Everything,
    };
}
