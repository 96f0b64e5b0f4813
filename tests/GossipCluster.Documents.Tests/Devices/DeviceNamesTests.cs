using GossipCluster.Core.Tests;
using GossipCluster.Documents.Devices;

namespace GossipCluster.Documents.Tests.Devices;

/// <summary>The law: listings and limits agree with a sorted set of the devices that are registered and not forgotten.</summary>
public sealed class DeviceNamesTests
{
    private const int UserDevicesMax = 20;

    // Some are the beginning of others.
    private static readonly string[] Users = ["", "a", "an", "ann", "ann b", "\u00e4"];

    private static readonly Comparer<DeviceName> Order =
        Comparer<DeviceName>.Create((x, y) => string.CompareOrdinal($"{x.User}\0{x.Device}", $"{y.User}\0{y.Device}"));

    private readonly SharedBucket _bucket = new();
    private readonly SortedSet<DeviceName> _expected = new(Order) { SharedBucket.Till };

    [Fact]
    public void Random_registrations_and_removals_agree_with_a_sorted_set()
    {
        var random = new Random(1);
        var refusedCount = 0;
        for (var step = 0; step < 600; step++)
        {
            var device = new DeviceName(Users[random.Next(Users.Length)], new string('d', random.Next(1, 40)));
            if (random.Next(4) == 0) Forget(device);
            else if (!_expected.Contains(device) && !TryRegister(device)) refusedCount++;

            AssertPage(random.Next(3) == 0 ? null : device, count: random.Next(1, 30));
        }

        Assert.InRange(refusedCount, 1, 200);
    }

    private void Forget(DeviceName device) =>
        Assert.Equal(new RosterChange(_expected.Remove(device) ? 1 : 0), _bucket.Run(new ForgetDevice(device)));

    private bool TryRegister(DeviceName device)
    {
        var hasRoom = _expected.Count(other => other.User == device.User) < UserDevicesMax;

        var reply = _bucket.Sync(new SyncDevice(device, [], []) { UserDevicesMax = UserDevicesMax });

        Assert.Equal(!hasRoom, reply.Status == DeviceStatus.TooManyDevicesOfUser);
        return hasRoom && _expected.Add(device);
    }

    private void AssertPage(DeviceName? after, int count)
    {
        var rest = _expected.Where(name => after is not { } last || Order.Compare(name, last) > 0).ToList();

        var page = (DevicePage)_bucket.Run(new ListDevices(after, count));

        Assert.Equal(rest.Take(count), page.Devices.Select(device => device.Name));
        Assert.Equal((_expected.Count, rest.Count > count), (page.Total, page.HasMore));
    }
}
