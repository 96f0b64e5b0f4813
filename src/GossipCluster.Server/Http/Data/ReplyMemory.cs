using System.Collections.Concurrent;
using System.Threading.RateLimiting;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using Microsoft.AspNetCore.Connections.Features;

namespace GossipCluster.Node.Http.Data;

/// <summary>Limits the memory of large replies, over all connections of HTTP and Redis. A reply that does not fit waits its turn.</summary>
/// <param name="bytesMax">The limit. A larger reply takes all of it.</param>
/// <param name="clock">Measures how long a reply holds its memory.</param>
internal sealed class ReplyMemory(long bytesMax, TimeProvider clock) : IDisposable
{
    /// <summary>Smaller replies need no reservation, because the number of connections limits them.</summary>
    public const int SmallBytes = 64 << 10;

    // The buffer doubles while it grows, and escapes make text longer.
    private const int CopiesOfJson = 4;

    // A few clients that stop reading would otherwise keep all others from large replies.
    private static readonly TimeSpan HeldTimeMax = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<Reservation, bool> _reservations = [];
    private readonly ConcurrencyLimiter _limiter = new(new() { PermitLimit = PermitsFor(bytesMax), QueueLimit = int.MaxValue });

    /// <summary>Half of the memory that <see cref="MemoryRoom"/> keeps free. All nodes in a process share it.</summary>
    public static ReplyMemory OfProcess { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8, TimeProvider.System);

    /// <summary>The answer to a read that got no memory in time.</summary>
    public static Refusal Busy { get; } = Refusal.Unavailable("This node is sending too many large values. Try again, or add memory.");

    public long BytesMax => bytesMax;

    /// <summary>The memory of the replies that are being sent.</summary>
    public long ReservedBytes => (PermitsFor(bytesMax) - _limiter.GetStatistics()!.CurrentAvailablePermits) * SmallBytes;

    /// <summary>True if the JSON of a value needs a reservation.</summary>
    public static bool IsLarge(DataValue value) => TypeJson.BytesOf(value, SmallBytes) > SmallBytes;

    /// <summary>Reserves memory until the result is disposed. Null if there is none in time.</summary>
    /// <param name="bytes">The size of the reply.</param>
    /// <param name="patience">How long to wait.</param>
    /// <param name="disconnect">Closes the connection, if the reply is still unread after 10 s and another one has to wait.</param>
    public async ValueTask<IDisposable?> ReserveAsync(long bytes, TimeSpan patience, Action disconnect)
    {
        var reservation = await ReserveAheadAsync(bytes, patience, disconnect);
        reservation?.BeginSending();
        return reservation;
    }

    /// <summary>The same for a reply that the node has yet to get. The client's time starts when the reply is sent.</summary>
    public async ValueTask<Reservation?> ReserveAheadAsync(long bytes, TimeSpan patience, Action disconnect)
    {
        using var deadline = new CancellationTokenSource(patience);
        try
        {
            var permits = PermitsFor(Math.Min(bytes, bytesMax));
            if (_limiter.GetStatistics()?.CurrentAvailablePermits < permits) DisconnectSlow();
            if (await _limiter.AcquireAsync(permits, deadline.Token) is not { IsAcquired: true } lease) return null;
            return new Reservation(this, lease, clock, disconnect);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>Reserves memory for the JSON of a large value. Null if there is none in time.</summary>
    public ValueTask<IDisposable?> ReserveAsync(HttpContext http, DataValue value, TimeSpan patience) =>
        ReserveAsync(http, TypeJson.BytesOf(value, int.MaxValue), patience);

    /// <summary>Reserves memory for so many bytes of JSON. Null if there is none in time.</summary>
    public ValueTask<IDisposable?> ReserveAsync(HttpContext http, long jsonBytes, TimeSpan patience)
    {
        // The context itself is reused by the next request.
        var connection = http.Features.Get<IConnectionLifetimeFeature>();
        return ReserveAsync(CopiesOfJson * jsonBytes, patience, () => connection?.Abort());
    }

    /// <summary>Disconnects the clients that have been reading a reply for 10 s. False if there are none.</summary>
    public bool DisconnectSlow()
    {
        var hasAny = false;
        foreach (var (reservation, _) in _reservations)
        {
            if (clock.GetElapsedTime(reservation.Since) < HeldTimeMax || !_reservations.TryRemove(reservation, out _)) continue;

            MemoryMetrics.CountDisconnect();
            reservation.Disconnect();
            hasAny = true;
        }

        return hasAny;
    }

    public void Dispose() => _limiter.Dispose();

    private static int PermitsFor(long bytes) => int.CreateSaturating((bytes / SmallBytes) + 1);

    internal sealed class Reservation(ReplyMemory memory, IDisposable lease, TimeProvider clock, Action disconnect) : IDisposable
    {
        public long Since { get; private set; }

        public Action Disconnect => disconnect;

        public void BeginSending()
        {
            Since = clock.GetTimestamp();
            memory._reservations[this] = true;
        }

        public void Dispose()
        {
            memory._reservations.TryRemove(this, out _);
            lease.Dispose();
        }
    }
}
