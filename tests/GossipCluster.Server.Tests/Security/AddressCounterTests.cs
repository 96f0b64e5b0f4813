using System.Net;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Tests.Security;

public sealed class AddressCounterTests
{
    private readonly AddressCounter _counter = new();

    [Theory]
    [InlineData("10.0.0.1", "10.0.0.1", 2)]
    [InlineData("10.0.0.1", "::ffff:10.0.0.1", 2)]
    [InlineData("10.0.0.1", "10.0.0.2", 1)]
    [InlineData("2001:db8::1", "2001:db8::ffff:1", 2)]
    [InlineData("2001:db8::1", "2001:db8:0:1::1", 1)]
    public void Addresses_of_one_machine_count_together(string one, string other, int count)
    {
        Assert.Equal(1, _counter.Enter(IPAddress.Parse(one)));
        Assert.Equal(count, _counter.Enter(IPAddress.Parse(other)));
        Assert.Equal(2, _counter.Total);

        _counter.Leave(IPAddress.Parse(one));
        _counter.Leave(IPAddress.Parse(other));
        Assert.Equal(0, _counter.Total);
        Assert.Equal(1, _counter.Enter(IPAddress.Parse(one)));
    }
}
