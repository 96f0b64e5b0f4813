using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Serialization;
using GossipCluster.Client;
using GossipCluster.Extensions;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>Queries, indexes and selections agree with reads.</summary>
public sealed class QueryLawTests : DeviceTest
{
    [Fact]
    public async Task A_result_that_reads_otherwise_is_left_out_and_a_migration_corrects_its_names()
    {
        await Cluster.AddIndexAsync(DocumentIndex.On<Customer>(one => one.IsBlocked), Cancel);
        await StoreAsync("ann", """{"isBlocked":false}""");
        await StoreAsync("bob", """{"IsBlocked":true,"Version":0}""");

        Assert.Equal(["ann"], await KeysAsync<Customer>(one => !one.IsBlocked));

        await Cluster.MigrateAsync<Customer>("shop", one => one.Version, from: 0, to: 1, one => one, cancel: Cancel);
        Assert.Equal(["bob"], await KeysAsync<Customer>(one => one.IsBlocked));
        Assert.Equal("""{"isBlocked":true,"version":1}""", await StoredAsync("bob"));
    }

    [Fact]
    public async Task A_member_that_is_computed_from_an_ignored_one_is_found_as_it_is_stored()
    {
        await Cluster.AddIndexAsync(DocumentIndex.On<Upload>(one => one.Size), Cancel);
        await Cluster.PutAsync("shop", "k", new Upload { Content = "abc" }, cancel: Cancel);

        Assert.Equal(["k"], await KeysAsync<Upload>(one => one.Size == 3));
    }

    [Fact]
    public async Task A_getter_that_reads_the_clock_is_refused_even_through_a_method_and_a_lambda()
    {
        var refused = await Assert.ThrowsAsync<NotSupportedException>(() => KeysAsync<Voucher>(one => !one.HasEnded));

        Assert.Contains("reads the clock", refused.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<NotSupportedException>(() => Cluster.AddIndexAsync<Voucher>(one => one.HasEnded, Cancel));
        await Cluster.AddIndexAsync<Voucher>(one => one.Last, Cancel);
    }

    [Fact]
    public async Task A_string_that_looks_like_a_time_compares_as_text()
    {
        string[] subjects =
        [
            "2027-03-01 10 pallets", "2027-03-01 10 Pallets", "2027-03-01 10:30", "2027-03-01T10:30", "2027-03-01T10:30:00Z",
            "2027-03-01 00:30:00+02", "2027-03-01T23:30:00-07:00", "2027-03-02 10:30",
        ];
        await Cluster.AddIndexAsync(DocumentIndex.On<Ticket>(one => one.Subject), Cancel);
        foreach (var subject in subjects) await Cluster.PutAsync("shop", subject, new Ticket(subject), cancel: Cancel);

        foreach (var text in subjects.Concat(["2027-03-01", "2027-03-01 10", "2027-03-01T", "2027-03-01 10 p"]))
        {
            await CompareAsync(one => one.Subject == text);
            await CompareAsync(one => one.Subject != text);
            await CompareAsync(one => one.Subject.StartsWith(text, StringComparison.Ordinal));
        }

        async Task CompareAsync(Expression<Func<Ticket, bool>> condition) => Assert.Equal(
            subjects.Where(subject => condition.Compile()(new Ticket(subject))).Order(StringComparer.Ordinal), await KeysAsync(condition));
    }

    [Theory]
    [InlineData("2027-03-01 10:30:00.000")]
    [InlineData("2027-03-01T03:30:00-0700")]
    [InlineData("Mon, 01 Mar 2027 10:30:00 GMT")]
    public async Task Each_time_that_a_query_knows_can_be_read(string text)
    {
        await StoreAsync("k", $$"""{"at":"{{text}}","plain":"{{text}}"}""");

        var read = (await Cluster.ReadAsync<Moments>("shop", "k", cancel: Cancel)).Value!;

        var moment = new DateTimeOffset(2027, 3, 1, 10, 30, 0, TimeSpan.Zero);
        Assert.Equal((moment, moment.UtcDateTime), (read.At, read.Plain));
    }

    [Fact]
    public void A_value_changes_its_case_like_the_member_beside_it()
    {
        var name = "Isparta";

#pragma warning disable CA1304, CA1311, CA1862, MA0011 // The query that applications write.
        Expression<Func<Ticket, bool>> condition = one => one.Subject.ToLower() == name.ToLower() || one.Subject == name.ToUpper();
#pragma warning restore CA1304, CA1311, CA1862, MA0011

        var either = (BinaryExpression)Client.Queries.InvariantCase.In(condition).Body;
        Assert.EndsWith("name.ToLowerInvariant())", either.Left.ToString(), StringComparison.Ordinal);
        Assert.EndsWith("name.ToUpper())", either.Right.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_unique_index_takes_a_missing_member_for_its_default()
    {
        await StoreAsync("old", """{"number":7}""");
        await StoreAsync("counter", """{"last":1}""");
        await StoreAsync("other counter", """{"last":1}""");
        await Cluster.AddIndexAsync(UniqueRooms, Cancel);
        await Cluster.PutAsync("shop", "upstairs", new Room(7, Floor: 1), cancel: Cancel);

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => Cluster.PutAsync("shop", "new", new Room(7), cancel: Cancel));

        Assert.Equal(Problem.DuplicateValue, refused.Title);
        Assert.Equal(["old"], await KeysAsync<Room>(room => room.Floor == 0 && room.Number == 7));
    }

    [Fact]
    public async Task Duplicates_among_defaults_stop_only_an_application_that_did_not_have_the_index()
    {
        await StoreAsync("old", """{"number":7}""");
        await StoreAsync("new", """{"floor":0,"number":7}""");

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => Cluster.AddIndexAsync(UniqueRooms, Cancel));
        Assert.Equal("index-has-duplicates", refused.Title);

        await Node.Client.AddIndexesAsync("shops", [UniqueRooms.ToName()], Cancel);
        await Cluster.AddIndexAsync(UniqueRooms, Cancel);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_user_without_an_id_gets_no_unassigned_documents(bool isNumber)
    {
        await Cluster.AddIndexAsync(DocumentIndex.On<Duty>(job => job.Worker), Cancel);
        await Cluster.AddIndexAsync(DocumentIndex.On<Duty>(job => job.Team), Cancel);
        await Cluster.PutAsync("shop", "job/1", new Duty(default, 0), cancel: Cancel);
        var (worker, team) = (default(WorkerId), 0);
        Access = OfflineAccess.Read.Where<Duty>(isNumber ? job => job.Team == team : job => job.Worker == worker);
        var guest = await StartAsync();

        await FailingSyncAsync(guest);
        Assert.Empty(guest.Keys());

        Access = OfflineAccess.Read.Where<Duty>(job => job.Team >= team);
        await guest.SyncAsync(Cancel);
        Assert.Single(guest.Keys());
    }

    private static DocumentIndex<Room> UniqueRooms => DocumentIndex.On<Room>(room => room.Floor, room => room.Number).Unique();

    /// <summary>The cluster and a device must agree.</summary>
    private async Task<string[]> KeysAsync<T>(Expression<Func<T, bool>> condition)
    {
        var found = await Cluster.Query<T>("shop").Where(condition).ToListAsync(Cancel);
        var onDevice = await (await StartSyncedAsync()).Query<T>().Where(condition).ToListAsync(Cancel);
        string[] keys = [.. found.Select(one => one.Key).Order(StringComparer.Ordinal)];
        Assert.Equal(keys, onDevice.Select(one => one.Key).Order(StringComparer.Ordinal));
        return keys;
    }

    private sealed record Customer(bool IsBlocked, int Version = 0);

    private sealed record Voucher(DateTimeOffset[] Ends)
    {
        public bool HasEnded => AllEnded();

        public DateTimeOffset Last => Ends.DefaultIfEmpty().Max();

        private bool AllEnded() => Array.TrueForAll(Ends, end => end < TimeProvider.System.GetUtcNow());
    }

    private sealed class Upload
    {
        [JsonIgnore]
        public string Content { get; init; } = string.Empty;

        public int Size => Content.Length;
    }

    private sealed record Ticket(string Subject);

    private sealed record Moments(DateTimeOffset At, DateTime Plain);

    private sealed record Room(int Number, int Floor = 0);

    [KeyPrefix("job/")]
    private sealed record Duty(WorkerId Worker, int Team);

    [JsonConverter(typeof(WorkerIds))]
    private readonly record struct WorkerId(Guid Value);

    private sealed class WorkerIds : JsonConverter<WorkerId>
    {
        public override WorkerId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(reader.GetGuid());

        public override void Write(Utf8JsonWriter writer, WorkerId value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.Value);
    }
}
