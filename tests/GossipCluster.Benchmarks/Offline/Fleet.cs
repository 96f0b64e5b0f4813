using System.Collections.Concurrent;
using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Offline;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Offline;

/// <summary>Devices that sync in the background. Each has its own file, user and connections.</summary>
internal abstract class Fleet(string parentFolder) : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly DirectoryInfo _folder = Directory.CreateDirectory(Path.Combine(parentFolder, $"gossip-devices-{Guid.NewGuid():n}"));
    private readonly List<Device> _devices = [];
    private readonly ConcurrentDictionary<string, Upload> _uploads = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Key, int Device), TimeSpan> _delays = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Random _random = new(1);

    protected int Count => _devices.Count;

    /// <summary>How many other devices get each change.</summary>
    protected abstract int ReceiverCount { get; }

    public static string UserOf(int device) => Invariant($"till-{device}");

    public async Task OpenAsync(int count, int port)
    {
        foreach (var number in Enumerable.Range(0, count))
        {
            var name = UserOf(number);
            var http = SyncApplication.ClientOf(port, user: name);
            var copy = await OfflineCopy.OpenAsync(Path.Combine(_folder.FullName, name), http);
            var bucket = copy.Bucket(BucketOf(number));
            bucket.Changed += (_, changed) => NoteArrival(number, changed.Keys);
            _devices.Add(new Device(http, copy, bucket));
        }

        await Eventually.EqualAsync(0, _ => Task.FromResult(_devices.Count(device => device.Bucket.Status.LastSync is null)), Patience);
    }

    /// <summary>Random devices upload at a fixed rate. Returns how long each change took to the last of its receivers, sorted.</summary>
    /// <remarks>A delay begins when the change was due, so a generator that falls behind hides nothing. Each must arrive.</remarks>
    public async Task<TimeSpan[]> UploadAsync(int perSecond, int seconds)
    {
        _uploads.Clear();
        _delays.Clear();
        var start = _clock.Elapsed;
        var changes = new Task[perSecond * seconds];
        for (var change = 0; change < changes.Length; change++)
        {
            var upload = new Upload(_random.Next(_devices.Count), Due: start + TimeSpan.FromSeconds((double)change / perSecond));
            while (_clock.Elapsed < upload.Due) await Task.Delay(1);

            var key = NextKeyOf(upload.Device);
            _uploads[key] = upload;
            changes[change] = Task.Run(() => ChangeAsync(_devices[upload.Device].Bucket, upload.Device, key));
        }

        await Task.WhenAll(changes);
        await Eventually.EqualAsync(changes.Length * ReceiverCount, _ => Task.FromResult(_delays.Count), Patience);
        return [.. _delays.GroupBy(arrival => arrival.Key.Key, arrival => arrival.Value).Select(delays => delays.Max()).Order()];
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var device in _devices)
        {
            await device.Copy.DisposeAsync();
            device.Http.Dispose();
        }

        _folder.Delete(recursive: true);
    }

    protected abstract string BucketOf(int device);

    /// <summary>A key that no other change has.</summary>
    protected abstract string NextKeyOf(int device);

    protected abstract Task ChangeAsync(OfflineBucket bucket, int device, string key);

    private void NoteArrival(int device, IEnumerable<string> keys)
    {
        foreach (var key in keys)
        {
            if (!_uploads.TryGetValue(key, out var upload) || upload.Device == device) continue;
            _delays.TryAdd((key, device), _clock.Elapsed - upload.Due);
        }
    }

    private sealed record Device(HttpClient Http, OfflineCopy Copy, OfflineBucket Bucket);

    private sealed record Upload(int Device, TimeSpan Due);
}
