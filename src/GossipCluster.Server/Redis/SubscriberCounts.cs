using GossipCluster.Actors.Links;
using GossipCluster.Core.Wire;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>Counts the subscribers of channels on all reachable nodes. Socket.IO learns from that how many answers to wait for.</summary>
internal sealed class SubscriberCounts(Channels channels)
{
    private const int NamesPerQuestion = 256;

    // Longer than it takes to find a dead node unreachable.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(4);

    private static readonly Form<IReadOnlyList<ReadOnlyMemory<byte>>> QuestionForm =
        Forms.ListOf(Forms.Bytes(RedisLimits.NameBytesMax), NamesPerQuestion);

    private static readonly Form<IReadOnlyList<long>> AnswerForm = Forms.ListOf(Forms.Long, NamesPerQuestion);

    private volatile Broadcasts? _broadcasts;

    public void Attach(Broadcasts broadcasts)
    {
        broadcasts.Answer(BroadcastTopic.Channels, question => AnswerTo(question, TopicKind.Channel));
        broadcasts.Answer(BroadcastTopic.ShardedChannels, question => AnswerTo(question, TopicKind.Sharded));
        _broadcasts = broadcasts;
    }

    public async Task<List<long>> CountAsync(ReadOnlyMemory<byte>[] names, TopicKind kind)
    {
        List<long> all = [];
        foreach (var some in names.Chunk(NamesPerQuestion))
        {
            var counts = CountHere(some, kind);
            foreach (var answer in await AskAsync(some, kind))
            {
                if (!AnswerForm.TryRead(answer, out var ofPeer, out _) || ofPeer.Count != counts.Length) continue;
                for (var i = 0; i < counts.Length; i++) counts[i] += ofPeer[i];
            }

            all.AddRange(counts);
        }

        return all;
    }

    private async Task<IReadOnlyList<byte[]>> AskAsync(ReadOnlyMemory<byte>[] names, TopicKind kind)
    {
        if (_broadcasts is not { } broadcasts) return [];

        var question = new WireWriter();
        QuestionForm.Write(question, names);
        return await broadcasts.AskAsync(Topic.BroadcastOf(kind), question.ToArray(), Patience)
            ?? throw new RedisCommandException("TRYAGAIN A node has not reported its subscribers in time.");
    }

    private byte[] AnswerTo(ReadOnlyMemory<byte> question, TopicKind kind)
    {
        var answer = new WireWriter();
        if (QuestionForm.TryRead(question.Span, out var names, out _)) AnswerForm.Write(answer, CountHere(names, kind));
        return answer.ToArray();
    }

    private long[] CountHere(IEnumerable<ReadOnlyMemory<byte>> names, TopicKind kind) =>
        [.. names.Select(name => (long)channels.SubscribersOf(Topic.Of(name, kind)))];
}
