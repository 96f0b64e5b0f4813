using System.Net;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using GossipCluster.Client;
using GossipCluster.Node;

namespace GossipCluster.Embedded.Tests.Transactions;

[Slow]
public sealed partial class ObjectTransactionTests : IAsyncLifetime
{
    private readonly InMemoryNode _node = new();
    private int _runs;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private DocumentType Bank => BankOf(_node.Client);

    public async ValueTask InitializeAsync()
    {
        await _node.Client.CreateAtomicTypeAsync("bank", "document", Cancel);
        await PutAsync("ann", """{"balance":100}""");
        await PutAsync("bob", """{"balance":0}""");
    }

    public ValueTask DisposeAsync()
    {
        _node.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Classes_and_records_keep_unknown_members_and_get_fresh_computed_ones()
    {
        await PutAsync("ann", """{"balance":100,"isEmpty":false,"x":1}""");
        await PutAsync("note", """{"text":"a","x":2}""");

        await RunAsync(async transaction =>
        {
            (await transaction.ReadAsync<Account>("ann"))!.Balance = 0;
            transaction.Store("note", (await transaction.ReadAsync<Note>("note"))! with { Text = "b" });
            await transaction.ReadAsync<Account>("bob");
        });

        Assert.Equal("""{"balance":0,"isEmpty":true,"x":1}""", await TextAsync("ann"));
        Assert.Equal("""{"text":"b","x":2}""", await TextAsync("note"));
        Assert.Equal("""{"balance":0}""", await TextAsync("bob"));
    }

    [Fact]
    public async Task A_computed_member_that_changes_by_itself_makes_no_reader_a_writer()
    {
        await RunAsync(transaction => transaction.ReadAsync<Ageing>("ann"));

        Assert.Equal("""{"balance":100}""", await TextAsync("ann"));
    }

    [Fact]
    public async Task Reads_show_own_creations_and_deletes()
    {
        await RunAsync(async transaction =>
        {
            Assert.Same(await transaction.ReadAsync<Account>("ann"), await transaction.ReadAsync<Account>("ann"));
            transaction.Delete("ann");
            Assert.Null(await transaction.ReadAsync<Account>("ann"));
            transaction.Create("ann", new Note("closed"));
            transaction.Delete("bob");
            transaction.Create("eve", new Account(), TimeSpan.FromHours(1));
            (await transaction.ReadAsync<Account>("eve"))!.Balance = 7;
        });

        Assert.Equal("""{"text":"closed"}""", await TextAsync("ann"));
        Assert.Null(await TextAsync("bob"));
        Assert.Equal(7, await BalanceAsync("eve"));
        Assert.NotNull((await Bank.ReadAsync("b", "eve", cancel: Cancel)).TimeToLive);
    }

    [Fact]
    public async Task An_unchanged_document_can_get_an_expiry_and_keeps_it_when_it_is_read()
    {
        await PutAsync("note", """{"text":"a"}""");

        await RunAsync(async transaction => transaction.Store("note", (await transaction.ReadAsync<Note>("note"))!, TimeSpan.FromHours(1)));
        await RunAsync(transaction => Task.WhenAll(transaction.ReadAsync<Note>("note"), TransferAsync(transaction)));

        Assert.NotNull((await Bank.ReadAsync("b", "note", cancel: Cancel)).TimeToLive);
    }

    [Theory]
    [InlineData("bob", 5)]
    [InlineData("bob", null)]
    [InlineData("missing", 5)]
    public async Task A_change_of_a_key_that_was_only_read_is_a_conflict(string key, int? balance)
    {
        await RunAsync(async transaction =>
        {
            var other = await transaction.ReadAsync<Account>(key);
            if (balance is null) await Bank.DeleteAsync("b", key, cancel: Cancel);
            else await PutAsync(key, $$"""{"balance":{{balance}}}""");
            (await transaction.ReadAsync<Account>("ann"))!.Balance = other?.Balance ?? -1;
        });

        Assert.Equal(balance ?? -1, await BalanceAsync("ann"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task What_follows_from_inconsistent_reads_never_reaches_the_caller(bool throws)
    {
        var sum = await Bank.RunTransactionAsync("b", async transaction =>
        {
            var ann = await transaction.ReadAsync<Account>("ann");
            if (_runs == 0) await RunAsync(TransferAsync);
            var total = ann!.Balance + (await transaction.ReadAsync<Account>("bob"))!.Balance;
            return throws && total != 100 ? throw new InvalidDataException() : total;
        }, cancel: Cancel);

        Assert.Equal(100, sum);
    }

    [Fact]
    public async Task A_callback_that_throws_writes_nothing()
    {
        await Assert.ThrowsAsync<InvalidDataException>(() => RunAsync(async transaction =>
        {
            await TransferAsync(transaction);
            throw new InvalidDataException();
        }));

        Assert.Equal((1, 100), (_runs, await BalanceAsync("ann")));
    }

    [Theory]
    [InlineData("bob")]
    [InlineData("unread")]
    public async Task Creating_a_key_that_exists_fails_at_once(string key)
    {
        await PutAsync("unread", "{}");

        var failed = await Assert.ThrowsAsync<GossipClusterException>(() => RunAsync(async transaction =>
        {
            await TransferAsync(transaction);
            transaction.Create(key, new Account());
        }));

        Assert.Equal((true, 1, 100), (failed.IsConditionFailed, _runs, await BalanceAsync("ann")));
        Assert.Contains($"b/{key}", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fifty_concurrent_transactions_each_take_their_own_number()
    {
        await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => RunAsync(async transaction =>
        {
            await TransferAsync(transaction);
            await Task.Yield();
            transaction.Create($"transfer-{(await transaction.ReadAsync<Account>("bob"))!.Balance}", new Note("paid"));
        })));

        Assert.Equal((50, 50), (await BalanceAsync("ann"), await BalanceAsync("bob")));
        Assert.Equal(52, await _node.Client.KeysAsync("bank", "b", Cancel).CountAsync(Cancel));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_commit_without_an_answer_takes_effect_once_even_if_it_arrives_late(bool arrives)
    {
        Func<Task<HttpResponseMessage>>? late = null;
        using var client = Interception.ClientOf(_node, async (request, send) =>
        {
            if (late is not null || !request.Contains("if_match", StringComparison.Ordinal)) return await send();
            late = send;
            if (arrives) await send();
            return new HttpResponseMessage(HttpStatusCode.GatewayTimeout);
        });

        await BankOf(client).RunTransactionAsync("b", TransferAsync, cancel: Cancel);

        Assert.Equal(99, await BalanceAsync("ann"));
        await PutAsync("ann", """{"balance":100}""");
        await PutAsync("bob", """{"balance":0}""");
        await late!();
        Assert.Equal(100, await BalanceAsync("ann"));
    }

    [Fact]
    public async Task An_outcome_that_stays_unknown_is_reported_and_the_callback_does_not_run_again()
    {
        var failed = await Assert.ThrowsAsync<GossipClusterException>(() => RunAsync(async transaction =>
        {
            await TransferAsync(transaction);
            _node.FailsWith = Failure.NoAnswer;
        }));

        _node.FailsWith = null;
        Assert.Equal((true, 1, 99), (failed.MayHaveBeenApplied, _runs, await BalanceAsync("ann")));
    }

    [Fact]
    public async Task A_client_with_a_wrong_clock_can_commit()
    {
        using var client = new GossipClusterClient(((GossipClusterClient)_node.Client).Options with { Clock = new LateClock() });

        await BankOf(client).RunTransactionAsync("b", TransferAsync, cancel: Cancel);

        Assert.Equal(99, await BalanceAsync("ann"));
    }

    [Fact]
    public async Task Conflicts_end_after_the_last_attempt()
    {
        var failed = await Assert.ThrowsAsync<GossipClusterException>(() => Bank.RunTransactionAsync("b", async transaction =>
        {
            await TransferAsync(transaction);
            await RunAsync(TransferAsync);
        }, new() { AttemptsMax = 2 }, Cancel));

        Assert.Equal((true, 98), (failed.IsConditionFailed, await BalanceAsync("ann")));
    }

    [Fact]
    public async Task Uses_that_would_lose_a_change_are_refused()
    {
        var ended = await Bank.RunTransactionAsync("b", async transaction =>
        {
            await transaction.ReadAsync<Account>("ann");
            await Assert.ThrowsAsync<InvalidOperationException>(() => transaction.ReadAsync<Note>("ann"));
            Assert.Throws<InvalidOperationException>(() => transaction.Store("ann", new Note("a")));
            Assert.Throws<InvalidOperationException>(() => transaction.Store("bob", new Account()));
            return transaction;
        }, cancel: Cancel);
        var merging = await Assert.ThrowsAsync<GossipClusterException>(
            () => _node.Client.Documents.RunTransactionAsync("b", TransferAsync, cancel: Cancel));

        Assert.Throws<InvalidOperationException>(() => ended.Delete("ann"));
        Assert.Equal("not-atomic", merging.Title);
    }

    private static DocumentType BankOf(IGossipCluster client) => new DocumentType(client, "bank").With(BankJson.Default);

    private static async Task TransferAsync(ObjectTransaction transaction)
    {
        (await transaction.ReadAsync<Account>("ann"))!.Balance--;
        (await transaction.ReadAsync<Account>("bob"))!.Balance++;
    }

    private Task RunAsync(Func<ObjectTransaction, Task> callback) => Bank.RunTransactionAsync("b", transaction =>
    {
        Interlocked.Increment(ref _runs);
        return callback(transaction);
    }, cancel: Cancel);

    private async Task PutAsync(string key, string json) => await Bank.PutAsync("b", key, JsonNode.Parse(json), cancel: Cancel);

    private async Task<int> BalanceAsync(string key) => (await Bank.ReadAsync<Account>("b", key, cancel: Cancel)).Value!.Balance;

    private async Task<string?> TextAsync(string key) =>
        await Bank.ReadAsync("b", key, cancel: Cancel) is { Exists: true } read ? read.Value.GetRawText() : null;

    private sealed class Account
    {
        public int Balance { get; set; }

        public bool IsEmpty => Balance == 0;
    }

    private sealed record Note(string Text);

    private sealed record Ageing(DateTime Opened)
    {
        public TimeSpan Age => DateTime.UtcNow - Opened;
    }

    private sealed class LateClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddHours(-1);
    }

    [JsonSerializable(typeof(Account))]
    [JsonSerializable(typeof(Note))]
    [JsonSerializable(typeof(Ageing))]
    [JsonSerializable(typeof(JsonNode))]
    private sealed partial class BankJson : JsonSerializerContext;
}
