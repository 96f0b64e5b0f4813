using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Tests;

namespace GossipCluster.Offline.Tests.Rules;

public sealed class OriginsTests
{
    private static readonly Step Count = new("k", StepKind.Edit, """{"increment":{"/n":1}}""");

    private readonly BucketCopy _copy = new(new MemoryBucketFile(), "till", () => 7);

    public OriginsTests() => Make(new Step("k", StepKind.Create, """{"box":{},"tags":["a"]}"""));

    [Theory]
    [InlineData("""{"set":{"/box":{}}}""", """{"increment":{"/box/n":1}}""", true)]
    [InlineData("""{"set":{"/box":{}}}""", """{"remove":["/box"]}""", true)]
    [InlineData("""{"set":{"/box":{}}}""", """{"set":{"/box":{"n":1}},"expect":{"/box":{}}}""", true)]
    [InlineData("""{"set":{"/box":{}}}""", """{"set":{"/box":{"n":1}}}""", false)]
    [InlineData("""{"set":{"/box/n":1}}""", """{"set":{"/box/n":2}}""", false)]
    [InlineData("""{"default":{"/new":{}}}""", """{"set":{"/new/n":1}}""", true)]
    [InlineData("""{"default":{"/box":{}}}""", """{"set":{"/box/n":1}}""", false)]
    [InlineData("""{"append":{"/tags":["a"]}}""", """{"remove":["/tags/~=\"a\"#2"]}""", true)]
    [InlineData("""{"append":{"/tags":["a"]}}""", """{"remove":["/tags/~=\"a\"#1"]}""", false)]
    [InlineData("""{"append":{"/new":[1]}}""", """{"append":{"/new":[2]}}""", false)]
    [InlineData("""{"arrange":{"/tags":[{"insert":1}]}}""", """{"arrange":{"/tags":[{"move":"~=1","after":null}]}}""", true)]
    [InlineData("""{"append":{"/tags":[1]}}""", """{"arrange":{"/tags":[{"insert":2,"before":"~=1"}]}}""", false)]
    public void An_edit_follows_the_change_that_has_stored_what_it_works_on(string first, string second, bool follows)
    {
        var earlier = Make(Count with { Json = first });

        Assert.Equal(follows, Make(Count with { Json = second }).Follows.Contains(earlier.Id));
    }

    [Fact]
    public void An_edit_follows_a_put_but_another_put_does_not()
    {
        Make(Step.Put("k", []));

        Assert.Equal([1], Make(Step.Put("k", [])).Follows);
        Assert.Equal([1, 3], Make(Count).Follows);
    }

    [Fact]
    public void A_summary_hides_no_origin()
    {
        for (var i = 0; i < 520; i++) Make(Count);
        var earlier = Make(Count with { Json = """{"append":{"/tags":[1]}}""" });

        Assert.Equal([1, earlier.Id], Make(Count with { Json = """{"remove":["/tags/~=1"]}""" }).Follows);
    }

    private Change Make(Step step) => _copy.Make([step], DateTimeOffset.UnixEpoch);
}
