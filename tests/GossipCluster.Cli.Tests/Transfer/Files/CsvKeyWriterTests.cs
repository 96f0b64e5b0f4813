using System.Text.Json;
using GossipCluster.Cli.Transfer.Files;

namespace GossipCluster.Cli.Tests.Transfer.Files;

public sealed class CsvKeyWriterTests : IDisposable
{
    private readonly Scratch _scratch = new();

    [Theory]
    [InlineData("Ann", "Ann")]
    [InlineData("42", "42")]
    [InlineData("a-b=c", "a-b=c")]
    [InlineData("=1+1", "'=1+1")]
    [InlineData(" @x", "' @x")]
    [InlineData("'a", "''a")]
    [InlineData("a;=1+1\n-2", "a;'=1+1\n'-2")]
    [InlineData("007", "'007")]
    [InlineData("1.50", "'1.50")]
    [InlineData("2030-01-02", "'2030-01-02")]
    [InlineData("123456789012", "'123456789012")]
    [InlineData("true", "'true")]
    public void Only_text_that_a_spreadsheet_would_run_or_change_gets_an_apostrophe(string text, string cell) =>
        Assert.Equal((cell, text), (CsvText.Protect(text), CsvText.Restore(cell, "value")));

    [Slow]
    [Theory]
    [InlineData("keys.csv")]
    [InlineData("keys.jsonl")]
    public async Task Any_text_comes_back_unchanged(string name)
    {
        var keys = HostileKeys();
        var expected = keys.Select(JsonLinesWriter.LineOf).ToList();

        var path = _scratch.Save(name, name == "keys.csv" ? CsvOf(keys) : string.Join('\n', expected));

        Assert.Equal(expected, await Scratch.LinesAsync(path));
    }

    [Theory]
    [InlineData(',')]
    [InlineData(';')]
    [InlineData('\t')]
    public void No_cell_is_a_formula_whichever_separator_the_spreadsheet_expects(char separator)
    {
        var options = new CsvHelper.CsvReaderOptions { Separator = separator, HasHeader = false };
        using var reader = CsvHelper.CsvReader.FromText(CsvOf(HostileKeys()), options);
        var rows = new List<string[]>();
        while (reader.Read()) rows.Add(reader.Current.ToArray());

        Assert.DoesNotContain(rows.SelectMany(row => row), cell => cell.TrimStart(' ', '\0') is ['=' or '+' or '-' or '@', ..]);
        Assert.True(rows.Count > 5000);
    }

    public void Dispose() => _scratch.Dispose();

    private static List<FileKey> HostileKeys()
    {
        var random = new Random(1);
        return [.. Enumerable.Range(0, 8000).Select(_ => Next()).DistinctBy(key => (key.Bucket, key.Key))];

        FileKey Next()
        {
            object value = random.Next(9) > 0 ? HostileText.Next(random) : new { base64 = (byte[])[0xFB, (byte)random.Next(256), 0xFF] };
            var (bucket, key) = (HostileText.Next(random, partsMin: 1), HostileText.Next(random, partsMin: 1));
            return new FileKey("caches", bucket, key, "register", JsonSerializer.SerializeToElement(value))
            {
                Expires = random.Next(2) == 0 ? FileKey.Never : DateTimeOffset.UnixEpoch.AddMilliseconds(random.NextInt64(1L << 40)),
            };
        }
    }

    private static string CsvOf(List<FileKey> keys)
    {
        using var text = new StringWriter();
        using (var csv = new CsvKeyWriter(text, "register")) keys.ForEach(csv.Write);
        return text.ToString();
    }
}
