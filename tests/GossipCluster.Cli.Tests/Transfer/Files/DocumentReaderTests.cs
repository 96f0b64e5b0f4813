using System.Text;
using System.Text.Json;
using GossipCluster.Cli.Transfer.Files;

namespace GossipCluster.Cli.Tests.Transfer.Files;

/// <summary>In the files of these tests, a backtick stands for a double quote.</summary>
public sealed class DocumentReaderTests : IDisposable
{
    private static readonly DocumentLayout ById = new("id");

    private readonly Scratch _scratch = new();

    [Theory]
    [InlineData("id,name,price\n007,Thé},4.50\n8,,2")]
    [InlineData("id;name;price\r\n007;Thé};4,50\r\n\r\n;;\r\n8;;2\r\n")]
    [InlineData("sep=;\rProducts;;\r`id`;`name`;`price`;\r`007`;`Thé}`;`4.50`;\r8;;2;\r")]
    [InlineData("\tid\tname\tprice\n0\t007\tThé}\t4.50\n1\t8\t\t2\n")]
    [InlineData("id, name, price\n007, Thé}, 4.50\n8, , 2\n")]
    [InlineData("{`id`:`007`,`name`:`Thé}`,`price`:4.50}\r\n\r\n\uFEFF{`id`:`8`,`price`:2}")]
    [InlineData("[{`id`:`007`,`name`:`Thé}`,`price`:4.50},{`id`:`8`,`price`:2}]")]
    [InlineData("\n[\n {\n  `id`: `007`,\n  `name`: `Thé}`, `price`: 4.50\n },\n {`id`:`8`,`price`:2}\n]\n")]
    public async Task Every_form_of_a_file_gives_the_same_documents(string text)
    {
        foreach (var encoding in (Encoding?[])[null, Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode])
        {
            var (keys, _) = await ReadAsync(text, ById, encoding);

            Assert.Equal(["007", "8"], keys.Select(key => key.Key));
            Assert.Equal(
                """[{"id":"007","name":"Th\u00E9}","price":4.50},{"id":"8","price":2}]""",
                JsonSerializer.Serialize(keys.Select(key => key.Value)));
        }
    }

    [Theory]
    [InlineData("10115", "01067", null, "`10115` `01067`")]
    [InlineData("1", "+4930", null, "`1` `+4930`")]
    [InlineData("1", "12345678901234567890", null, "`1` `12345678901234567890`")]
    [InlineData("1", "12E3", null, "`1` `12E3`")]
    [InlineData("12.0", "1.5E+03", null, "12.0 1.5E+03")]
    [InlineData(".25", "-.5", null, "0.25 -0.5")]
    [InlineData(",250", "1,5", null, "0.250 1.5")]
    [InlineData(".9", ".10", null, "0.9 0.10")]
    [InlineData(".5e3", "2.5e0", null, "0.5e3 2.5e0")]
    [InlineData("12.0", "7.0", null, "12 7")]
    [InlineData("1.234,25", "1 000,5", null, "1234.25 1000.5")]
    [InlineData("TRUE", "false", null, "true false")]
    [InlineData("1,250", "\u22122,5", null, "1.250 -2.5")]
    [InlineData("1.250", "1.5e-05", null, "1.250 1.5e-05")]
    [InlineData("1.250", "1\u00A0000,125", ',', "1250 1000.125")]
    [InlineData("1.250", "1,000,000.125", '.', "1.250 1000000.125")]
    [InlineData("`a;\n``b```", "true", null, "`a;\\n\\`b\\`` `true`")]
    public async Task A_column_has_one_kind_of_value(string first, string second, char? mark, string expected)
    {
        var (keys, _) = await ReadAsync($"ID;x\na;{first}\nb;{second}\n", ById with { DecimalMark = mark });

        Assert.Equal(expected.Replace('`', '"'), string.Join(' ', keys.Select(key => key.Value.GetProperty("x").GetRawText())));
    }

    [Fact]
    public async Task The_import_says_which_columns_have_numbers_and_why_one_has_not()
    {
        var (keys, notes) = await ReadAsync("id,zip,size\n1,10115,4\n2,20095,XL\n", ById with { TextColumns = "Zip" });

        Assert.Equal("""{"id":1,"zip":"10115","size":"4"}""", keys[0].Value.GetRawText());
        Assert.Equal(["Columns with numbers: 'id'.", "The column 'size' is imported as text, because line 3 has 'XL'."], notes.Skip(1));
    }

    [Theory]
    [InlineData("+1.5", "+2")]
    [InlineData("1e5", "2E7")]
    [InlineData("5.", "6.")]
    [InlineData("12%", "7.5 %")]
    [InlineData("$1,200.50", "-$3")]
    [InlineData("3,50 \u20AC", "4\u00A0\u20AC")]
    [InlineData("(3.50)", "12.00-")]
    [InlineData("1,00,000.50", "1_000")]
    [InlineData("1.5D+03", "007")]
    public async Task A_column_that_only_looks_like_numbers_is_named(string first, string second)
    {
        var (_, notes) = await ReadAsync($"id;x;day;host\n01;{first};2027-01-04;10.0.0.1\n02;{second};2027-01-05;10.0.0.2\n", ById);

        Assert.Equal([$"The column 'x' is imported as text, because line 2 has '{first}'."], notes.Skip(1));
    }

    [Fact]
    public async Task Capitals_and_words_for_missing_values_get_notes()
    {
        var (keys, notes) = await ReadAsync("id,Paid\n1.0,TRUE\n2.0,NA\n3.0,NA\n", ById);

        Assert.Equal("1.0", keys[0].Key);
        Assert.StartsWith("Names keep their case, as in 'Paid'", notes[1], StringComparison.Ordinal);
        Assert.Contains("'NA' means a missing value in: 'Paid'.", notes);
    }

    [Fact]
    public async Task A_long_array_is_read_with_keys_from_a_pointer()
    {
        var numbers = Enumerable.Range(0, 5_000).Select(number => $"{number}").ToList();
        var objects = numbers.Select(number => "{`text`:`é\\`{\\\\`,`_id`:{`a/b`:" + number + "}}");

        var (keys, _) = await ReadAsync($"[{string.Join(',', objects)}]", new DocumentLayout("/_id/a~1b"));

        Assert.Equal(numbers, keys.Select(key => key.Key));
    }

    [Theory]
    [InlineData("sku,x\na,1", "line 1: There is no header with the column 'id'")]
    [InlineData("id,x,X\na,1,2", "line 1: The header has the column 'X' twice")]
    [InlineData("a,1\nid,x\n", "line 1: This looks like a key")]
    [InlineData("id,x\na,`1\n2`\n,3", "line 4: The row has no key")]
    [InlineData("id,x\na,1\na,2", "line 3: The same key is on line 2")]
    [InlineData("id,x\na,1,5", "line 2: The row has more cells")]
    [InlineData("id,x\na,1\nb", "line 3: The row ends before the column 'x'")]
    [InlineData("id,x\na,1\nb,`2", "line 3: A quote is not closed")]
    [InlineData("id,x\na,1\nid,x", "line 3: The row repeats the header")]
    [InlineData("id,x\na,1\nTotal,1", "line 3: The last row looks like a total")]
    [InlineData("id;x\na;7\nb;1.250", "line 3: x is '1.250', which has more than one meaning")]
    [InlineData("id,x\na,`1,2`", "line 2: x is '1,2', which has more than one meaning")]
    [InlineData("id,x\na,4.00638E+12", "line 2: x is '4.00638E+12', which a spreadsheet writes")]
    [InlineData("{`id`:1}\n{`Id`:2}", "line 2: The object has no member 'id' for its key. It has 'Id'")]
    [InlineData("{`id`:null}", "line 1: The key must be a string or a number")]
    [InlineData("{`id`:1,`id`:2}", "line 1: This is not valid JSON")]
    [InlineData("[\n{`id`:1,\n`x`:NaN}]", "line 3: This is not valid JSON")]
    [InlineData("{`id`:1}\n{`id`:`2}\n{`id`:3}", "line 2: A string on line 2 has no closing quote")]
    [InlineData("{`id`:1}\n{`id`:2", "line 2: The object has no closing brace")]
    [InlineData("[\n{`id`:1},", "line 2: The array has no closing bracket")]
    [InlineData("[{`id`:1},7]", "object 2: A document must be a JSON object")]
    [InlineData("[{`id`:1},{`id`:2},{`id`:`1`}]", "object 3: The same key is in object 1")]
    public async Task A_problem_is_named_with_its_place(string text, string expected)
    {
        var refused = await Assert.ThrowsAsync<CommandException>(() => ReadAsync(text, ById));

        Assert.StartsWith("Nothing was imported", refused.Message, StringComparison.Ordinal);
        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("id,x\na,1")]
    [InlineData("{`id`:1}")]
    [InlineData("[{`id`:1}]")]
    public async Task Without_the_option_the_error_names_it(string text)
    {
        var refused = await Assert.ThrowsAsync<CommandException>(() => ReadAsync(text, layout: null));

        Assert.Contains("--key", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task The_empty_file_of_a_failed_export_is_refused() =>
        Assert.ThrowsAsync<CommandException>(() => Scratch.ReadAsync(_scratch.Save("all.json", ""), "documents", "b", documents: ById));

    public void Dispose() => _scratch.Dispose();

    private Task<(List<FileKey> Keys, IReadOnlyList<string> Notes)> ReadAsync(
        string text, DocumentLayout? layout, Encoding? encoding = null) =>
        Scratch.ReadAsync(_scratch.Save("file.txt", text.Replace('`', '"'), encoding), "documents", "b", documents: layout);
}
