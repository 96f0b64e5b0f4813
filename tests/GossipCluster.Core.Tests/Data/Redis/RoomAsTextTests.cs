using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Tests.Data.Redis;

public sealed class RoomAsTextTests
{
    [Fact]
    public void A_reply_has_the_text_of_the_previous_release()
    {
        RedisReply[] typed = [RedisReply.Ok, new RedisReply.RoomNeeded(800)];
        RedisReply[] asText = [RedisReply.Ok, new RedisReply.Failure("LARGE 800")];

        Assert.Equal(typed, ((RedisReplies)new RedisReplies(asText).WithRoomFromText()).Items);
    }

    [Fact]
    public void A_refusal_has_the_text_of_the_previous_release()
    {
        var asText = OperationError.NeedsRoom(1) with { Sentence = "LARGE 800", RoomNeeded = null };

        Assert.Equal(800, RoomAsText.Read(asText).RoomNeeded);
    }

    [Theory]
    [InlineData("LARGE order")]
    [InlineData("LARGE -1")]
    [InlineData("ERR LARGE 1")]
    public void Other_errors_stay(string text)
    {
        RedisReply[] replies = [new RedisReply.Failure(text)];

        Assert.Equal(replies, ((RedisReplies)new RedisReplies(replies).WithRoomFromText()).Items);
    }
}
