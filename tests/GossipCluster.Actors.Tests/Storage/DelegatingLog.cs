using Akka.Actor;
using GossipCluster.Actors.Storage;

namespace GossipCluster.Actors.Tests.Storage;

/// <summary>Another log, for tests that change a part of it.</summary>
internal abstract class DelegatingLog(ICommitLog log) : ICommitLog
{
    public bool LosesClaimWithConnection => log.LosesClaimWithConnection;

    public Task Open() => log.Open();

    public virtual void Append(long position, ReadOnlyMemory<byte> row, IActorRef storage) => log.Append(position, row, storage);

    public void Check(IActorRef storage) => log.Check(storage);

    public Task Disconnect() => log.Disconnect();

    public Task<long> FindEnd() => log.FindEnd();

    public Task<IReadOnlyList<LogRow>> Read(long from, long to, int countMax, long bytesMax) => log.Read(from, to, countMax, bytesMax);

    public Task Cut(long to) => log.Cut(to);

    public Task<bool> Tidy(long freeBytesMax) => log.Tidy(freeBytesMax);

    public Task Scrub() => log.Scrub();

    public Task Close() => log.Close();

    public void Dispose() => log.Dispose();
}
