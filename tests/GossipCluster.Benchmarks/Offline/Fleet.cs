using System.Collections.Concurrent;
using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Offline;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Offline;

/// <summary>Devices that sync in the background, ten in each bucket. Each has its own file, user and connections.</summary>
internal sealed class Fleet(string parentFolder) : IAsyncDisposable
{
    private const int DevicesInBucket = 10;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly DirectoryInfo _folder = Directory.CreateDirectory(Path.Combine(parentFolder, $"gossip-devices-{Guid.NewGuid():n}"));
    private readonly List<Device> _devices = [];
    private readonly ConcurrentDictionary<string, Upload> _uploads = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Key, int Device), TimeSpan> _delays = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Random _random = new(1);

    public async Task OpenAsync(int count, int port)
    {
        foreach (var number in Enumerable.Range(0, count / DevicesInBucket * DevicesInBucket))
        {
            var name = Invariant($"till-{number}");
            var http = SyncApplication.ClientOf(port, user: name);
            var copy = await OfflineCopy.OpenAsync(Path.Combine(_folder.FullName, name), http);
            var bucket = copy.Bucket(Invariant($"shop-{number / DevicesInBucket}"));
            bucket.Changed += (_, changed) => NoteArrival(number, changed.Keys);
            _devices.Add(new Device(http, copy, bucket));
        }

        await Eventually.EqualAsync(0, _ => Task.FromResult(_devices.Count(device => device.Bucket.Status.LastSync is null)), Patience);
    }

    /// <summary>Random devices sell at a fixed rate. Returns how long each sale took to the last device of its bucket, sorted.</summary>
    /// <remarks>A delay begins when the sale was due, so a generator that falls behind hides nothing. Every sale must arrive.</remarks>
    public async Task<TimeSpan[]> SellAsync(int perSecond, int seconds)
    {
        _uploads.Clear();
        _delays.Clear();
        var start = _clock.Elapsed;
        var sales = new Task[perSecond * seconds];
        for (var sale = 0; sale < sales.Length; sale++)
        {
            var upload = new Upload(_random.Next(_devices.Count), Due: start + TimeSpan.FromSeconds((double)sale / perSecond));
            while (_clock.Elapsed < upload.Due) await Task.Delay(1);
            sales[sale] = Task.Run(() => CreateAsync(upload));
        }

        await Task.WhenAll(sales);
        await Eventually.EqualAsync(sales.Length * (DevicesInBucket - 1), _ => Task.FromResult(_delays.Count), Patience);
        return [.. _delays.GroupBy(arrival => arrival.Key.Key, arrival => arrival.Value).Select(ofSale => ofSale.Max()).Order()];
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

    private Task CreateAsync(Upload upload)
    {
        var key = Invariant($"sale-{upload.Due.Ticks}");
        _uploads[key] = upload;
        return _devices[upload.Device].Bucket.CreateAsync(key, new Sale(upload.Device, "tea", 450));
    }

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

    private sealed record Sale(int Till, string Item, int Cents);
}
