using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Transfer.Redis;

/// <summary>A source that loses its data during an import, or does not have all of it, deletes nothing in the cluster.</summary>
[Collection(ImportNodeTests.Name)]
public sealed class SourceStateTests(ImportNode node) : RedisImportTest(node)
{
    private const string Keys = "MSET a 1 b 2 c 3 d 4";
    private const string Reader = "ACL SETUSER reader on >pw ~* +@read +@connection";

    [Theory]
    [InlineData("SCAN", "FLUSHALL; SET new 1", "has run FLUSHALL")]
    [InlineData("EXISTS", "FLUSHDB", "has run FLUSHDB")]
    [InlineData("SCAN", "SWAPDB 0 1", "has run SWAPDB")]
    [InlineData("SCAN", "CONFIG SET maxmemory-policy allkeys-random; CONFIG SET maxmemory 1; PING", "has evicted keys")]
    public async Task A_source_that_loses_its_keys_stops_the_import(string before, string commands, string reason)
    {
        using var relay = await BeforeFirstAsync(before, () => Source.Client.RunAsync(commands));

        await AssertStopsAsync($"redis://{relay.Address}", reason);
    }

    [Fact]
    public async Task A_write_after_the_comparison_of_its_key_is_not_safe_to_switch()
    {
        await FillBothAsync();
        using var relay = await BeforeFirstAsync("EXISTS", () => Source.Client.RunAsync("SET a late"));

        var output = await ImportAsync(relay.Address, "--delete");

        Assert.EndsWith("exit 3", output, StringComparison.Ordinal);
        Assert.Equal(":1", await Ours.RunAsync("EXISTS extra"));
        Assert.EndsWith("exit 0", await ImportAsync(relay.Address, "--delete"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "/0", "--delete", "SET a late")]
    [InlineData("", "", "--match=*", "SET new 1")]
    [InlineData("reader:pw@", "", "--delete", "SET a late")]
    [InlineData("reader:pw@", "", "--delete", "SELECT 1; SET new 1; SELECT 0")]
    [InlineData("reader:pw@", "", "--delete", "DEL a")]
    public async Task Where_the_source_cannot_count_writes_it_names_the_keys(
        string user, string database, string option, string write)
    {
        await Source.FillAsync(Reader);
        using var relay = await AfterComparisonAsync(() => Source.Client.RunAsync(write));
        var url = $"redis://{user}{relay.Address}{database}";
        string[] options = [.. new[] { "--delete", option }.Distinct(StringComparer.Ordinal)];

        Assert.EndsWith("exit 3", await ImportAsync(url, options), StringComparison.Ordinal);

        Assert.EndsWith("exit 0", await ImportAsync(url, options), StringComparison.Ordinal);
        await AssertSameAsync("MGET a b c d new extra");
    }

    [Theory]
    [InlineData("", "/0", "--delete", "SET a late")]
    [InlineData("", "", "--match=[an]*", "SET new 1")]
    [InlineData("reader:pw@", "", "--delete", "DEL a")]
    [InlineData("reader:pw@", "/0", "--delete", "EXPIRE a 1000")]
    public async Task A_write_during_the_check_of_an_earlier_one_is_found_too(string user, string database, string option, string write)
    {
        await Source.FillAsync(Reader);
        using var relay = await AfterReadsAsync(async count =>
        {
            if (count is 1 or 3) await Source.Client.RunAsync(count == 1 ? "SET a 1" : write);
        });
        string[] options = [.. new[] { "--delete", option }.Distinct(StringComparer.Ordinal)];

        Assert.EndsWith("exit 3", await ImportAsync($"redis://{user}{relay.Address}{database}", options), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_INFO_a_swap_of_databases_deletes_nothing()
    {
        await Source.FillAsync(Reader);
        using var relay = await AfterComparisonAsync(() => Source.Client.RunAsync("SWAPDB 0 1"));

        Assert.EndsWith("exit 3", await ImportAsync($"redis://reader:pw@{relay.Address}", "--delete"), StringComparison.Ordinal);

        Assert.Equal("*[1 2 3 4 5]", await Ours.RunAsync("MGET a b c d extra"));
    }

    [Fact]
    public async Task A_source_that_neither_counts_nor_names_its_writes_is_refused()
    {
        await FillBothAsync();
        await Source.FillAsync($"{Reader} -client|tracking");

        await AssertStopsAsync($"redis://reader:pw@127.0.0.1:{Source.Port}", "cannot tell whether it is written to");
        await ImportAllAsync(4, $"redis://reader:pw@127.0.0.1:{Source.Port}");
    }

    [Fact]
    public async Task A_source_that_only_counts_its_writes_must_have_none()
    {
        await Source.FillAsync($"{Reader} +info -client|tracking");
        using var relay = await AfterComparisonAsync(() => Source.Client.RunAsync("SELECT 1; SET other 1; SELECT 0"));
        var url = $"redis://reader:pw@{relay.Address}/0";

        Assert.EndsWith("exit 3", await ImportAsync(url, "--delete"), StringComparison.Ordinal);
        await ImportAllAsync(4, url, "--delete");
    }

    [Theory]
    [InlineData("CLIENT KILL ID TRACKING", "was disconnected")]
    [InlineData("SELECT 1; FLUSHDB; SELECT 0", "has run FLUSHALL or FLUSHDB")]
    public async Task Without_INFO_the_import_stops_if_it_may_have_missed_names(string commands, string reason)
    {
        await Source.FillAsync(Reader);
        using var relay = await AfterComparisonAsync(async () =>
        {
            var clients = (await Source.Client.RunAsync("CLIENT LIST")).Split('\n');
            var tracking = Array.Find(clients, client => client.Contains(" flags=t", StringComparison.Ordinal)) ?? "id=0";
            await Source.Client.RunAsync(commands.Replace("TRACKING", tracking.Split(' ')[0]["id=".Length..], StringComparison.Ordinal));
        });

        await AssertStopsAsync($"redis://reader:pw@{relay.Address}", reason);
    }

    [Fact]
    public async Task A_key_that_expires_or_does_not_match_is_no_change()
    {
        await Source.FillAsync(Reader);
        using var relay = await AfterComparisonAsync(() => Source.Client.RunAsync("SET other 1; SET ended 1; PEXPIREAT ended 1"));

        await ImportAllAsync(4, $"redis://reader:pw@{relay.Address}", "--delete", "--match=[a-e]*");

        Assert.Equal(":0", await Ours.RunAsync("EXISTS extra"));
    }

    [Fact]
    public async Task A_write_to_another_database_is_no_change()
    {
        using var relay = await AfterComparisonAsync(() => Source.Client.RunAsync("SELECT 1; MSET other 1 a 9; SELECT 0"));

        await ImportAllAsync(4, $"redis://{relay.Address}/0", "--delete");

        Assert.Equal(":0", await Ours.RunAsync("EXISTS extra"));
    }

    [Fact]
    public async Task Without_INFO_a_source_that_loses_a_few_keys_deletes_nothing()
    {
        await Source.FillAsync(Reader);
        using var relay = await BeforeFirstAsync("SCAN", () => Source.Client.RunAsync("DEL d"));

        Assert.EndsWith("exit 3", await ImportAsync($"redis://reader:pw@{relay.Address}", "--delete"), StringComparison.Ordinal);

        Assert.Equal("*[1 2 3 4 5]", await Ours.RunAsync("MGET a b c d extra"));
    }

    [Fact]
    public async Task Another_server_at_the_same_address_stops_the_import()
    {
        using var other = await RedisServer.StartAsync();
        await other.FillAsync("SET a 1");
        var otherInfo = await other.Client.RunAsync("INFO server");
        var runId = otherInfo.Split("\r\n").Single(line => line.StartsWith("run_id:", StringComparison.Ordinal));
        var hasRestarted = false;
        await FillBothAsync();
        using var relay = new RedisRelay(Source.Port, async (command, forward) =>
        {
            if (!hasRestarted && command.StartsWith("SCAN", StringComparison.Ordinal)) await Source.Client.RunAsync("DEL b c d");
            hasRestarted |= command.StartsWith("SCAN", StringComparison.Ordinal);
            var reply = await forward();
            var at = reply.IndexOf("run_id:", StringComparison.Ordinal);
            return hasRestarted && at >= 0 ? string.Concat(reply.AsSpan(0, at), runId, reply.AsSpan(at + runId.Length)) : reply;
        });

        await AssertStopsAsync($"redis://{relay.Address}", "has restarted");
    }

    [Fact]
    public async Task Without_INFO_a_flush_shows_in_the_number_of_keys()
    {
        await Source.FillAsync(Reader);
        using var relay = await BeforeFirstAsync("SCAN", () => Source.Client.RunAsync("FLUSHALL; SET new 1"));

        await AssertStopsAsync($"redis://reader:pw@{relay.Address}", "has lost more than half of its keys");
    }

    [Fact]
    public async Task Without_INFO_a_lost_connection_may_be_a_restart()
    {
        await Source.FillAsync(Reader);
        using var relay = await BeforeFirstAsync("SCAN", () => throw new IOException());

        await AssertStopsAsync($"redis://reader:pw@{relay.Address}", "may have restarted");
    }

    [Theory]
    [InlineData("", "not in sync with its primary")]
    [InlineData("reader:pw@", "only INFO shows whether it is up to date")]
    public async Task A_replica_that_may_be_behind_is_refused(string user, string reason)
    {
        await FillBothAsync();
        await Source.FillAsync(Reader, "DEL c d");

        // The relay has no server behind it that would answer.
        using var silent = new RedisRelay(Source.Port, (_, _) => throw new IOException());
        await Source.FillAsync($"REPLICAOF {silent.Address.Replace(':', ' ')}");

        await AssertStopsAsync($"redis://{user}127.0.0.1:{Source.Port}", reason);
    }

    [Fact]
    public async Task With_delete_so_is_one_that_is_connected_because_it_may_lag()
    {
        await FillBothAsync();
        using var primary = await RedisServer.StartAsync("--repl-diskless-sync-delay", "0");
        await primary.FillAsync("SET a 1");
        await Source.FillAsync($"REPLICAOF 127.0.0.1 {primary.Port}");
        await Eventually.TrueAsync(
            async _ => await Source.Client.RunAsync("INFO replication") is var info
                && info.Contains("master_link_status:up", StringComparison.Ordinal) ? null : info,
            Times.Patience,
            Cancel);

        await AssertStopsAsync(Source.Url, "may lack the last writes");
        await ImportAllAsync(1);
    }

    [Fact]
    public async Task A_primary_that_becomes_a_replica_stops_the_import()
    {
        using var silent = new RedisRelay(Source.Port, (_, _) => throw new IOException());
        using var relay = await BeforeFirstAsync("SCAN", () => Source.Client.RunAsync($"REPLICAOF {silent.Address.Replace(':', ' ')}"));

        await AssertStopsAsync($"redis://{relay.Address}", "not in sync with its primary");
    }

    [Fact]
    public async Task The_run_with_delete_does_not_exit_with_0_if_a_client_still_writes()
    {
        var scans = 0;
        await FillBothAsync();
        using var relay = new RedisRelay(Source.Port, async (command, forward) =>
        {
            if (command.StartsWith("SCAN", StringComparison.Ordinal) && ++scans == 2) await Source.Client.RunAsync("SET a 9");
            return await forward();
        });

        Assert.Matches("1 key changed during the import(?s).*exit 3$", await ImportAsync($"redis://{relay.Address}", "--delete"));
    }

    private async Task FillBothAsync()
    {
        await Source.FillAsync(Keys);
        await Ours.RunAsync($"{Keys}; SET extra 5");
    }

    /// <summary>Fills both sides, and returns a relay that does something before the first command with a name.</summary>
    private async Task<RedisRelay> BeforeFirstAsync(string name, Func<Task> act)
    {
        await FillBothAsync();
        var count = 0;
        return new RedisRelay(Source.Port, async (command, forward) =>
        {
            if (command.StartsWith(name, StringComparison.Ordinal) && Interlocked.Increment(ref count) == 1) await act();
            return await forward();
        });
    }

    /// <summary>Fills both sides, and returns a relay that does something once, after the first comparison has read the key a.</summary>
    private Task<RedisRelay> AfterComparisonAsync(Func<Task> act) => AfterReadsAsync(count => count == 2 ? act() : Task.CompletedTask);

    /// <summary>Fills both sides, and returns a relay that reports how often the key a has been read.</summary>
    private async Task<RedisRelay> AfterReadsAsync(Func<int, Task> act)
    {
        await FillBothAsync();
        var reads = 0;
        return new RedisRelay(Source.Port, async (command, forward) =>
        {
            var reply = await forward();

            // The expiry is the last that the copy and the comparison read of a string.
            if (command == "PEXPIRETIME a") await act(Interlocked.Increment(ref reads));
            return reply;
        });
    }

    private async Task AssertStopsAsync(string url, string reason)
    {
        var output = await ImportAsync(url, "--delete");

        Assert.Contains(reason, output, StringComparison.Ordinal);
        Assert.EndsWith("exit 1", output, StringComparison.Ordinal);
        Assert.Equal("*[1 2 3 4 5]", await Ours.RunAsync("MGET a b c d extra"));
    }
}
