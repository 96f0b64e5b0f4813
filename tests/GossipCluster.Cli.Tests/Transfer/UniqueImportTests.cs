using GossipCluster.Cli.Transfer;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Client;

namespace GossipCluster.Cli.Tests.Transfer;

/// <summary>The law: a file is imported if its result has no duplicates. Otherwise nothing is written, and a dry run fails.</summary>
public sealed class UniqueImportTests(FileTransferTests.OneNode shared) : IClassFixture<FileTransferTests.OneNode>, IDisposable
{
    private const string Type = "customers";
    private const int KeyCount = 6;

    private readonly Scratch _scratch = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private GossipClusterClient Client => shared.Cluster[0].Client;

    [Fact]
    public async Task Random_files_are_imported_exactly_if_their_result_has_no_duplicates()
    {
        await DeclareAsync();
        var random = new Random(1);
        SortedDictionary<string, string> stored = new(StringComparer.Ordinal);
        var imports = 0;
        for (var round = 0; round < 80; round++)
        {
            var keys = Shuffled(random, Enumerable.Range(0, KeyCount).Select(key => $"c{key}")).Take(random.Next(3, KeyCount + 1));
            var logins = Shuffled(random, ["ann", "bob", "eve", "joe", "kim", "lee", "max", "ANN"]);
            var rows = keys.Zip(logins).ToList();
            SortedDictionary<string, string> result = new(stored, StringComparer.Ordinal);
            foreach (var (key, login) in rows) result[key] = login;
            var isValid = result.Values.Distinct(StringComparer.OrdinalIgnoreCase).Count() == result.Count;

            var dry = await Record.ExceptionAsync(() => ImportAsync("random", rows, isDryRun: true));
            var real = await Record.ExceptionAsync(() => ImportAsync("random", rows));

            Assert.True(isValid == real is null && dry?.Message == real?.Message, $"{dry?.Message} {real}");
            if (isValid) (stored, imports) = (result, imports + 1);
            Assert.Equal(stored.Values, await LoginsAsync("random"));
        }

        Assert.InRange(imports, 15, 65);
    }

    [Fact]
    public async Task A_refusal_names_the_lines_the_index_and_the_stored_document()
    {
        await DeclareAsync();
        await ImportAsync("named", [("old", "eve")]);

        var refused = await Assert.ThrowsAsync<CommandException>(() => ImportAsync("named", [("a", "bob"), ("b", "eve"), ("c", "Bob")]));

        Assert.Equal(
            [
                "line 3: The index unique(lower(/login)) refuses it, because the stored 'old' has the same value.",
                "line 4: The index unique(lower(/login)) refuses it, because line 2 has the same value.",
            ],
            refused.Message.Split('\n', StringSplitOptions.TrimEntries).Skip(1));
    }

    [Theory]
    [InlineData("texts", "ann", "18", "It is a text there, but a number in the file. Add --text 'login'.")]
    [InlineData("numbers", "18", "ann", "It is a number there, but the column 'login' is imported as text.")]
    public async Task A_guessed_kind_does_not_hide_a_duplicate(string bucket, string besideStored, string besideNew, string advice)
    {
        await DeclareAsync();
        await ImportAsync(bucket, [("a", "17"), ("b", besideStored)]);

        var refused = await Assert.ThrowsAsync<CommandException>(() => ImportAsync(bucket, [("c", "17"), ("d", besideNew)]));

        Assert.Contains($"because the stored 'a' has the same value. {advice}", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("chain", 1_200, 1, int.MaxValue)]
    [InlineData("cycle", 1_200, 1, 1_200)]
    [InlineData("beyond-a-transaction", 5, 1 << 20, 5)]
    public async Task Each_document_can_take_the_value_of_the_next(string bucket, int count, int length, int period)
    {
        await DeclareAsync();
        var padding = new string('x', length);
        await ImportAsync(bucket, Rows(shift: 0), padding: padding);

        await ImportAsync(bucket, Rows(shift: 1), padding: padding);

        Assert.Equal(Rows(shift: 1).Select(row => row.Login), await LoginsAsync(bucket));

        List<(string Key, string Login)> Rows(int shift) =>
            [.. Enumerable.Range(0, count).Select(key => ($"c{key:d5}", $"u{(key + shift) % period}"))];
    }

    public void Dispose() => _scratch.Dispose();

    private static string[] Shuffled(Random random, IEnumerable<string> texts)
    {
        var all = texts.ToArray();
        random.Shuffle(all);
        return all;
    }

    private async Task DeclareAsync()
    {
        await Client.CreateAtomicTypeAsync(Type, "document", Cancel);
        await Client.AddIndexesAsync(Type, ["unique(lower(/login))"], Cancel);
    }

    private async Task<List<string?>> LoginsAsync(string bucket)
    {
        var keys = await new Snapshots(Client).ReadAsync(new(Type, "document", Ttl: null), bucket, prefix: "", Cancel).ToListAsync(Cancel);
        return [.. keys.OrderBy(key => key.Key, StringComparer.Ordinal).Select(key => key.Value.GetProperty("login").GetString())];
    }

    private async Task ImportAsync(string bucket, List<(string Key, string Login)> rows, bool isDryRun = false, string padding = "x")
    {
        var table = string.Concat(rows.Select(row => $"{row.Key},{row.Login},{padding}\n"));
        using var source = new TextSource(_scratch.Save("customers.csv", $"id,login,note\n{table}"), encoding: null);
        var file = new ImportFile(source, (key, stop) => StoredType.FindAsync(Client, key.Type, key.Bucket, stop))
        {
            Documents = new DocumentLayout("id"),
            Type = Type,
            Bucket = bucket,
        };
        await new ImportRun(Client, file, _ => { }) { IsDryRun = isDryRun }.RunAsync(Cancel);
    }
}
