using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;

namespace GossipCluster.Extensions.Tests.DataProtection;

public sealed class DataProtectionTests : ApplicationTest
{
    [Fact]
    public async Task One_instance_reads_what_another_has_protected_even_while_the_store_is_away()
    {
        var cookie = (await ProtectorAsync()).Protect("ann");
        var other = await ProtectorAsync();
        Assert.Single((await Node.Client.GrowOnlySets.ReadAsync("data-protection", "keys", cancel: Cancel)).Value!);
        Node.FailsWith = Client.Failure.NotSent;

        Assert.Equal("ann", other.Unprotect(cookie));
    }

    private async Task<IDataProtector> ProtectorAsync() => (await StartAsync(builder => builder.Services.AddDataProtection().PersistKeysToGossipCluster())).GetDataProtector("test");
}
