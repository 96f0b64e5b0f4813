namespace GossipCluster.Extensions.Devices;

/// <summary>Counts the rate, the open requests and the memory of each user. Thread-safe.</summary>
/// <remarks>The size of a reply is known only after the work is done, so a user can run into debt. .NET's limiters allow none.</remarks>
internal sealed class UserLimits(OfflineEndpointOptions options, TimeProvider clock)
{
    private const int SavedSecondsMax = 10;
    private const double BytesPerRequest = 16 << 10;
    private const int UsersPerMemory = 8;
    private const int SweepCountMin = 1024;

    // Requests up to this size go on while large ones use all the memory. Their number is limited.
    private const int SmallBytes = 64 << 10;

    // A few slow devices would otherwise keep all others from large requests.
    private static readonly TimeSpan HeldTimeMax = TimeSpan.FromSeconds(30);

    // The requests with more than SmallBytes, and since when.
    private readonly Dictionary<Place, long> _large = [];
    private readonly Dictionary<string, User> _users = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private long _bytes;
    private int _sweepCount = SweepCountMin;

    /// <summary>How many users are remembered.</summary>
    public int Count => _users.Count;

    private double CreditMax => (double)options.RequestsPerSecond * SavedSecondsMax;

    /// <summary>Admits a request, or returns why not. An admitted request must <see cref="Leave"/>.</summary>
    public DeviceProblem? Enter(string name, out Place place)
    {
        lock (_gate)
        {
            var user = UserOf(name);
            place = new Place(user);
            Refill(user);
            if (user.Credit < 1) return DeviceProblem.TooFast((int)Math.Ceiling((1 - user.Credit) / options.RequestsPerSecond));
            if (user.Open == options.OpenRequestsMax) return DeviceProblem.TooManyOpen;

            user.Credit--;
            user.Open++;
            return null;
        }
    }

    /// <summary>Moves a request to those that wait, so that it takes no room from uploads.</summary>
    public DeviceProblem? BeginWait(Place place)
    {
        lock (_gate)
        {
            if (place.User.Waiting == options.OpenRequestsMax) return DeviceProblem.TooManyWaiting;

            place.IsWaiting = true;
            place.User.Waiting++;
            place.User.Open--;
            return null;
        }
    }

    /// <summary>Counts bytes against the rate.</summary>
    public void Charge(Place place, long bytes)
    {
        lock (_gate)
        {
            Refill(place.User);
            place.User.Credit -= bytes / BytesPerRequest;
        }
    }

    /// <summary>Reserves memory until the request leaves. If there is none, slow devices give way for the next attempt.</summary>
    public DeviceProblem? Reserve(Place place, long more)
    {
        lock (_gate)
        {
            var isLarge = place.Bytes + more > SmallBytes;
            if (isLarge && place.User.Bytes + more > options.MemoryBytesMax / UsersPerMemory) return DeviceProblem.TooManyBytes;
            if (isLarge && _bytes + more > options.MemoryBytesMax)
            {
                DisconnectSlow();
                return DeviceProblem.Unavailable;
            }

            if (isLarge) _large.TryAdd(place, clock.GetTimestamp());
            AddBytes(place, more);
            return null;
        }
    }

    public void Leave(Place place)
    {
        lock (_gate)
        {
            _large.Remove(place);
            AddBytes(place, -place.Bytes);
            if (place.IsWaiting) place.User.Waiting--;
            else place.User.Open--;
        }
    }

    /// <summary>It runs under the lock, because a request that has left may share its connection with the next one.</summary>
    private void DisconnectSlow()
    {
        foreach (var (place, since) in _large.ToList())
        {
            if (clock.GetElapsedTime(since) >= HeldTimeMax && _large.Remove(place)) place.Disconnect?.Invoke();
        }
    }

    private void AddBytes(Place place, long bytes)
    {
        place.Bytes += bytes;
        place.User.Bytes += bytes;
        _bytes += bytes;
    }

    private User UserOf(string name)
    {
        if (_users.TryGetValue(name, out var user)) return user;
        if (_users.Count >= _sweepCount) DropIdleUsers();

        user = new User { Credit = CreditMax, RefilledAt = clock.GetTimestamp() };
        _users.Add(name, user);
        return user;
    }

    private void DropIdleUsers()
    {
        foreach (var (name, user) in _users)
        {
            Refill(user);
            if (user is { Open: 0, Waiting: 0 } && user.Credit >= CreditMax) _users.Remove(name);
        }

        _sweepCount = Math.Max(SweepCountMin, 2 * _users.Count);
    }

    private void Refill(User user)
    {
        var now = clock.GetTimestamp();
        var earned = clock.GetElapsedTime(user.RefilledAt, now).TotalSeconds * options.RequestsPerSecond;
        user.Credit = Math.Min(CreditMax, user.Credit + earned);
        user.RefilledAt = now;
    }

    /// <summary>What one request holds.</summary>
    internal sealed class Place(User user)
    {
        public User User => user;

        public long Bytes { get; set; }

        public bool IsWaiting { get; set; }

        public Action? Disconnect { get; set; }
    }

    /// <summary>What all requests of a user hold.</summary>
    internal sealed class User
    {
        /// <summary>How many requests the user can send at once.</summary>
        public double Credit { get; set; }

        public long RefilledAt { get; set; }

        public int Open { get; set; }

        public int Waiting { get; set; }

        public long Bytes { get; set; }
    }
}
