using Akka.Actor;
using Akka.TestKit.Xunit;
using GossipCluster.Actors.Runtime;

namespace GossipCluster.Actors.Tests.Runtime;

public sealed class ActorWalkTests : TestKit
{
    [Theory]
    [InlineData(9, 9, "/user/top /user/top/a /user/top/a/x /user/top/a-b", 0)]
    [InlineData(1, 9, "/user/top /user/top/a /user/top/a-b", 1)]
    [InlineData(9, 3, "/user/top /user/top/a /user/top/a-b", 1)]
    public async Task Children_follow_their_parent_and_a_limit_leaves_out_the_deepest(int depth, int countMax, string paths, int leftOut)
    {
        var top = Sys.ActorOf(Props.Create<Parent>(), "top");
        await ChildOf(top, "a-b");
        await ChildOf(await ChildOf(top, "a"), "x");

        var (found, more) = ActorWalk.Of(Sys, "/user/top", depth, countMax)!;

        Assert.Equal((paths, leftOut), (string.Join(' ', found), more));
    }

    [Theory]
    [InlineData("/user/nobody")]
    [InlineData("/user#x")]
    public void An_unknown_path_has_no_actors(string path) => Assert.Null(ActorWalk.Of(Sys, path, depth: 1, countMax: 10));

    private static Task<IActorRef> ChildOf(IActorRef parent, string name) => parent.Ask<IActorRef>(name, TestContext.Current.CancellationToken);

    private sealed class Parent : ReceiveActor
    {
        public Parent() => Receive<string>(name => Sender.Tell(Context.ActorOf(Props.Create<Parent>(), name)));
    }
}
