using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.Service;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Tests.Storage.Service;

/// <summary>Group commit, and what happens to requests when an event fails.</summary>
public sealed class LogWriterTests
{
    private static readonly StorageOptions Options = new();
    private static readonly IActorRef ShardA = ActorRefs.Nobody;
    private static readonly IActorRef ShardB = new DeadShard();

    [Fact]
    public void The_largest_request_is_no_backlog_wherever_it_waits()
    {
        var writer = ReadBackWriter();
        writer.Add(Append(), ShardA);
        var small = writer.Bytes;
        Assert.True(writer.TryStart(TimeSpan.Zero, out _));

        writer.Add(new StorageProtocol.PutFact("large", new byte[1000]), ShardB);
        Assert.Equal(small, writer.BacklogBytes);
        writer.Complete(11, TimeSpan.Zero);
        Assert.Equal(0, writer.BacklogBytes);

        Assert.True(writer.TryStart(TimeSpan.Zero, out _));
        writer.Add(Append(), ShardA);
        writer.Add(Append(), ShardB);
        writer.Complete(12, TimeSpan.Zero);
        Assert.Equal(small, writer.BacklogBytes);
    }

    [Fact]
    public void Requests_that_arrive_during_a_write_share_the_next_event()
    {
        var writer = ReadBackWriter();
        writer.Add(Append(), ShardA);
        Assert.True(writer.TryStart(TimeSpan.Zero, out _));
        Assert.Equal(11, writer.NextAttempt());

        writer.Add(Append(), ShardA);
        writer.Add(Append(), ShardB);
        Assert.False(writer.TryStart(TimeSpan.Zero, out _));
        Assert.Single(writer.Complete(11, TimeSpan.Zero));

        Assert.True(writer.TryStart(TimeSpan.Zero, out _));
        Assert.Equal(2, writer.BatchCount);
        Assert.Equal(2, writer.Complete(12, TimeSpan.Zero).Count);
        Assert.True(writer.IsEmpty);
        Assert.Equal(0, writer.Bytes);
    }

    [Fact]
    public void Under_load_the_next_event_waits_a_moment_for_more_requests()
    {
        var writer = ReadBackWriter();
        for (var i = 0; i < LogWriter.GatherBatchesMin; i++) writer.Add(Append(), ShardA);
        Assert.True(writer.TryStart(TimeSpan.Zero, out _));
        writer.Complete(11, TimeSpan.FromSeconds(1));
        writer.Add(Append(), ShardA);

        Assert.False(writer.TryStart(TimeSpan.FromSeconds(1), out var gatherFor));
        Assert.Equal(LogWriter.GatherTime, gatherFor);
        Assert.True(writer.TryStart(TimeSpan.FromSeconds(1) + gatherFor, out _));
    }

    [Fact]
    public void If_an_event_is_refused_so_are_all_requests_that_its_shards_sent_before_they_knew()
    {
        var writer = ReadBackWriter();
        writer.Add(Append(), ShardA);
        writer.Add(Append(), ShardA);
        Assert.True(writer.TryStart(TimeSpan.Zero, out _));
        writer.Add(Append(), ShardA);
        writer.Add(Append(), ShardB);

        var refused = Assert.Single(writer.GiveUp());
        Assert.NotNull(writer.Refuse((StorageProtocol.Append)refused.Message, refused.Sender, "no"));
        writer.Add(Append(), ShardA);
        writer.Add(Append(seen: 1), ShardA);

        Assert.True(writer.TryStart(TimeSpan.Zero, out _));
        Assert.Equal([ShardB, ShardA], writer.Complete(11, TimeSpan.Zero).Select(request => request.Sender));
    }

    [Fact]
    public async Task After_a_lost_connection_the_end_of_the_log_shows_which_process_wrote_it()
    {
        var writer = ReadBackWriter();
        Assert.Equal(new LogEnd(10, IsAsLeft: true), await writer.FindEnd(new EndOfLog(10)));
        Assert.Equal(new LogEnd(11, IsAsLeft: false), await writer.FindEnd(new EndOfLog(11, [1, 2, 3])));

        writer.Add(Append(), ShardA);
        Assert.True(writer.TryStart(TimeSpan.Zero, out _));
        writer.NextAttempt();
        var copy = writer.Event!.Value.ToArray();
        Assert.Equal(new LogEnd(10, IsAsLeft: true), await writer.FindEnd(new EndOfLog(10)));
        Assert.Equal(new LogEnd(11, IsAsLeft: true), await writer.FindEnd(new EndOfLog(11, copy)));
        Assert.Equal(new LogEnd(11, IsAsLeft: false), await writer.FindEnd(new EndOfLog(11, [1, 2, 3])));
        Assert.Equal(new LogEnd(12, IsAsLeft: false), await writer.FindEnd(new EndOfLog(12, copy, copy)));
        Assert.Equal(new LogEnd(9, IsAsLeft: false), await writer.FindEnd(new EndOfLog(9)));

        // The event is durable already. The copy goes to the next position.
        writer.ContinueAt(11);
        Assert.Equal(12, writer.NextAttempt());
        Assert.Equal(10, writer.LastPosition);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void The_next_event_takes_the_same_buffer_unless_another_attempt_may_read_it(int attempts, bool isShared)
    {
        var writer = ReadBackWriter();
        writer.Add(Append(), ShardA);
        Assert.True(writer.TryStart(TimeSpan.Zero, out _));
        var first = writer.Event!.Value;
        var bytes = first.ToArray();
        for (var i = 0; i < attempts; i++) writer.NextAttempt();

        writer.Add(Append(), ShardA);
        Assert.False(writer.TryStart(TimeSpan.Zero, out _));
        Assert.Equal(bytes, first.ToArray());
        writer.Complete(11, TimeSpan.Zero);
        Assert.True(writer.TryStart(TimeSpan.Zero, out _));

        Assert.Equal(isShared, first.Span.Overlaps(writer.Event!.Value.Span));
    }

    [Fact]
    public void On_a_database_server_the_first_event_is_empty()
    {
        var writer = new LogWriter(Options, 1, needsFence: true);
        writer.ContinueAt(0);
        writer.Add(Append(), ShardA);
        Assert.False(writer.IsFenced);

        Assert.True(writer.TryStart(TimeSpan.Zero, out _));
        Assert.Equal(0, writer.BatchCount);
        Assert.False(writer.IsFenced);
        Assert.Empty(writer.Complete(1, TimeSpan.Zero));

        Assert.True(writer.IsFenced);
        Assert.False(writer.TryStart(TimeSpan.Zero, out _));
        writer.IsReadBack = true;
        Assert.True(writer.TryStart(TimeSpan.Zero, out _));
        Assert.Equal(1, writer.BatchCount);
    }

    private static LogWriter ReadBackWriter()
    {
        var writer = new LogWriter(Options, 1, needsFence: false);
        writer.ContinueAt(10);
        writer.IsReadBack = true;
        return writer;
    }

    private static StorageProtocol.Append Append(int seen = 0)
    {
        var replica = new Replica(new ReplicaId(NodeName.Of("nobody"), 1));
        replica.OwnRecords.StageIdentity(new ReplicaId(NodeName.Of("a"), 1));
        return new StorageProtocol.Append([new StagedBatch(new ReplicaAddress(3, 7), replica.Seal())], seen);
    }

    /// <summary>A log with these last rows.</summary>
    private sealed class EndOfLog(long end, params byte[][] rows) : ICommitLog
    {
        public bool LosesClaimWithConnection => false;

        public Task<long> FindEnd() => Task.FromResult(end);

        public Task<IReadOnlyList<LogRow>> Read(long from, long to, int countMax, long bytesMax)
        {
            Assert.Equal((end - rows.Length + 1, end), (from, to));
            return Task.FromResult<IReadOnlyList<LogRow>>([.. rows.Select((row, index) => new LogRow(from + index, row))]);
        }

        public Task Open() => throw new NotSupportedException();

        public void Append(long position, ReadOnlyMemory<byte> row, IActorRef storage) => throw new NotSupportedException();

        public void Check(IActorRef storage) => throw new NotSupportedException();

        public Task Disconnect() => throw new NotSupportedException();

        public Task Cut(long to) => throw new NotSupportedException();

        public Task<bool> Tidy(long freeBytesMax) => throw new NotSupportedException();

        public Task Scrub() => throw new NotSupportedException();

        public Task Close() => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }

    [SuppressMessage("Design", "MA0097", Justification = "Actor references are not compared here.")]
    private sealed class DeadShard : MinimalActorRef
    {
        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems) / "shard-b";

        public override IActorRefProvider Provider => throw new NotSupportedException();
    }
}
