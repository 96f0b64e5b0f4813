using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Slicing;
using GossipCluster.Redis;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>Renames without a copy (see <c>Aliases</c>). Here every key counts as large.</summary>
public sealed class AliasTests
{
    private static readonly string[] Names = ["a", "b", "c", "d"];

    private readonly Story _story = new(change: plan => plan with { HasAtomicBucket = true, Replica = new() { AliasBytesMin = 1 } });

    [Fact]
    public void A_rename_moves_no_item_and_keeps_the_expiry()
    {
        Run($"RPUSH a {string.Join(' ', Enumerable.Range(0, 1000))}; EXPIRE a 500; SET b old");
        var before = _story.B.ReplicaOf(0).Clock.Count;

        Assert.Equal(["0", "1000", "500", "b"], Run("RENAME a b; EXISTS a; LLEN b; TTL b; KEYS *")[1..]);

        Assert.InRange(_story.B.ReplicaOf(0).Clock.Count - before, 1, 20);
    }

    [Fact]
    public void A_scan_finds_a_name_whose_new_value_is_stored_behind_the_cursor()
    {
        var all = Enumerable.Range(0, 2000).Select(number => $"k{number}").ToList();
        Run($"MSET {string.Join(' ', all.Select(name => $"{name} 1"))}");
        var first = PageAt("0");
        var live = all.Except(first, StringComparer.Ordinal).First();

        Run($"RENAME {first[1]} {live}");

        Assert.Contains(live, PageAt($"{first[0]} COUNT 5000"), StringComparer.Ordinal);

        string[] PageAt(string cursor) => Run($"SCAN {cursor}")[0].Split([' ', ',', '[', ']'], StringSplitOptions.RemoveEmptyEntries);
    }

    [Slow]
    [Fact]
    public void Random_renames_agree_with_a_model_for_commands_listings_and_watchers()
    {
        var random = new Random(1);
        Dictionary<string, string> model = new(StringComparer.Ordinal);
        Dictionary<string, string> watched = new(StringComparer.Ordinal);
        HashSet<Key> changed = [];
        var replica = _story.C.ReplicaOf(0);
        replica.Feed.Watch(key => changed.Add(key), entriesMax: 100);

        for (var step = 0; step < 300; step++)
        {
            Run(NextCommand(random, model, step));
            _story.Wait(.05);

            foreach (var key in changed.Where(key => !key.IsHidden)) watched[key.Name] = TextOf(key);
            changed.Clear();
            List<string> listed = [];
            replica.FindKeys([], key => listed.Add(key.Name), () => true, Slicer.Unlimited).GetResult();
            var expected = Array.ConvertAll(Names, name => model.GetValueOrDefault(name, string.Empty));
            Assert.Equal(expected, Run("GET a; GET b; GET c; GET d"));
            Assert.Equal(expected, Names.Select(name => watched.GetValueOrDefault(name, string.Empty)), StringComparer.Ordinal);
            Assert.Equal(model.Keys.Order(StringComparer.Ordinal), listed.Order(StringComparer.Ordinal), StringComparer.Ordinal);
        }

        string TextOf(Key key) =>
            ValueReader.Read(replica.Feed.ReportedTreeOf(key, Slicer.Unlimited).GetResult(), replica.Table, now: 0) is DataValue.Map map
                ? System.Text.Encoding.ASCII.GetString(((RedisValue.Text)RedisValue.Of(map)!).Bytes.Span)
                : string.Empty;
    }

    [Theory]
    [InlineData("RENAME a b; RENAME b a", 0)]
    [InlineData("RENAME a b; RENAME b c; RENAME c d", 2)]
    [InlineData("RENAME a b; RENAME b c; DEL c", 0)]
    [InlineData("RENAME a b; RPUSH a new; DEL b; LPOP a", 0)]
    public void Aliases_go_when_no_value_needs_them(string commands, int aliasCount)
    {
        Run("RPUSH a job");

        Run(commands);

        Assert.Equal(aliasCount, _story.A.ReplicaOf(0).Durable.Keys.Count(entry => Aliases.NameOf(entry.Key, entry.Value) != entry.Key));
    }

    [Fact]
    public void The_expiry_of_a_renamed_value_leaves_the_new_value_of_its_old_name()
    {
        Run("SET a old PX 1000; RENAME a b; SET a new");

        _story.Wait(20);

        Assert.True(Aliases.IsAllOf(_story.B.ReplicaOf(0).Durable.TreeOf(BucketCall.Bucket.AtomicSibling("a"u8))));
        Assert.Equal(["new", string.Empty], Run("GET a; GET b"));
    }

    [Theory]
    [InlineData("RPUSH a job")]
    [InlineData("RENAME b a")]
    public void A_client_that_waits_for_a_name_learns_of_its_next_value(string change)
    {
        Run("RPUSH a old; RENAME a b");
        var waiting = new BucketCall(_story.World, "KEYS.READY a list") { Patience = TimeSpan.FromSeconds(1) }.SendTo(_story.C);
        _story.Wait(.2);

        Run(change);
        _story.Wait(.1);

        Assert.Equal(["1"], waiting.Seen);
    }

    [Fact]
    public void A_rename_changes_both_names_for_those_who_watch_them()
    {
        Run("SET a 1; SET b 2");
        var versions = ((WriteReply.Written)Send($"{KeyVersion.Read} a; {KeyVersion.Read} b").Reply!).Replies!.Cast<RedisReply.Status>();

        Run("RENAME a c; RENAME b a; RENAME c b");

        foreach (var (name, version) in Names.Zip(versions))
            Assert.Equal([KeyVersion.Changed], ((WriteReply.Written)Send($"{KeyVersion.Check} {name} {version.Text}").Reply!).Replies!);
    }

    private static string NextCommand(Random random, Dictionary<string, string> model, int step)
    {
        var name = Names[random.Next(Names.Length)];
        var other = Names[random.Next(Names.Length)];
        if (random.Next(3) == 0 || !model.Remove(name, out var value))
        {
            model[name] = $"v{step}";
            return $"SET {name} v{step}";
        }

        if (random.Next(4) == 0) return $"DEL {name}";
        model[other] = value;
        return $"RENAME {name} {other}";
    }

    private BucketCall Send(string commands) => new BucketCall(_story.World, commands) { Name = "change" }.SendTo(_story.B).Await();

    private string[] Run(string commands) => Send(commands).Seen;
}
