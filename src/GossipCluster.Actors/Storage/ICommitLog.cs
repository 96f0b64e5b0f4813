using Akka.Actor;

namespace GossipCluster.Actors.Storage;

/// <summary>The commit log of one node, as a storage engine keeps it: a row of bytes at each position, counted from 1. It has one writer.</summary>
/// <remarks>
/// The storage calls <see cref="Open"/> first, and again after each failure and <see cref="Disconnect"/>. A row is durable once <see cref="Appended"/> is sent. After
/// <see cref="Failed"/> the outcome is unknown, and the storage finds out.
/// </remarks>
internal interface ICommitLog : IDisposable
{
    /// <summary>True if a lost connection lets another process take over this node's rows. False if the claim lasts until <see cref="Close"/>.</summary>
    bool LosesClaimWithConnection { get; }

    /// <summary>Claims the node's rows, if they are not claimed yet, and connects.</summary>
    /// <exception cref="IOException">Another process has claimed them.</exception>
    Task Open();

    /// <summary>Writes one row. <paramref name="storage"/> receives <see cref="Appended"/>, <see cref="Refused"/> or <see cref="Failed"/>.</summary>
    /// <remarks>The bytes are valid only until that answer: the next event uses the same buffer.</remarks>
    void Append(long position, ReadOnlyMemory<byte> row, IActorRef storage);

    /// <summary>Checks the connection. <paramref name="storage"/> receives <see cref="Failed"/> if it is lost, and nothing otherwise.</summary>
    void Check(IActorRef storage);

    /// <summary>Ends the connection after everything that was asked of it.</summary>
    Task Disconnect();

    /// <summary>The last position that was ever written; 0 if there is none.</summary>
    Task<long> FindEnd();

    /// <summary>Reads the first rows from one position to another, both included.</summary>
    /// <param name="from">The first position.</param>
    /// <param name="to">The last position.</param>
    /// <param name="countMax">The most rows.</param>
    /// <param name="bytesMax">The most bytes in all rows. A larger row is returned alone.</param>
    Task<IReadOnlyList<LogRow>> Read(long from, long to, int countMax, long bytesMax);

    /// <summary>Deletes all rows up to a position.</summary>
    Task Cut(long to);

    /// <summary>Returns free space to the file system, one bounded step.</summary>
    /// <param name="freeBytesMax">How much of it to keep for later use.</param>
    /// <returns>True if there is more to return.</returns>
    Task<bool> Tidy(long freeBytesMax);

    /// <summary>Removes the traces of deleted rows from the files, if these belong to this node.</summary>
    Task Scrub();

    /// <summary>Ends the connection and gives up the claim.</summary>
    Task Close();

    /// <summary>To the storage: the row is durable.</summary>
    sealed record Appended(long Position) : INoSerializationVerificationNeeded;

    /// <summary>To the storage: the row is not on disk and never will be, for example because it is too large.</summary>
    sealed record Refused(string Reason) : INoSerializationVerificationNeeded;

    /// <summary>To the storage: the connection has failed. A row that was being written may be on disk.</summary>
    sealed record Failed(string Reason) : INoSerializationVerificationNeeded;
}

/// <summary>One row of the log.</summary>
internal readonly record struct LogRow(long Position, byte[] Bytes);
