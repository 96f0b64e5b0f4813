using GossipCluster.Cli.Transfer.Files;

namespace GossipCluster.Cli.Tests.Transfer.Files;

/// <summary>Files of other programs arrive as those meant them. A backtick stands for a double quote, and - for no member.</summary>
public sealed class ForeignFileTests : IDisposable
{
    private const string Oid = "65a000000000000000000001";

    private static readonly DocumentLayout ById = new("id");

    private readonly Scratch _scratch = new();

    [Theory]
    [InlineData("id,x\n1,24` black\n2,`a,``b```\n3,a ``b`", "24` black|a,`b`|a ``b`", "with ',' between")]
    [InlineData("id\tx\n1\t`Open\n2\tb\n3\t12`\n", "`Open|b|12`", "--quoting none")]
    [InlineData("id|x\n1|`Al` Y\n2|`Heroes`\n", "`Al` Y|`Heroes`", "--quoting none")]
    [InlineData("id\tx\n1\t`Heroes`\n2\t\\N\n3\tC:\\new\\x", "`Heroes`|-|C:\\new\\x", "'\\N' means a missing value")]
    [InlineData("id\tx\n1\t`a\nb`\n2\t`12```\n", "a\nb|12`", "--quoting quotes")]
    [InlineData("id\tx\n1\ta\\tb\\\\n\n2\t\\N\n3\t\\\\N\n", "a\tb\\n|-|\\N", "(--quoting backslash)")]
    [InlineData("id\tx\n1\tC:\\temp\n", "C:\\temp", "Backslashes are text")]
    [InlineData("id,x\n1,`Open\n2,12`\n", "Open\n2,12", "joins line 2")]
    [InlineData("id,x\n1,'@ann'\n2,''i''\n3,a;'+'\n4,'007\n5,1e+20", "'@ann'|''i''|a;'+'|'007|1e+20", "utf-8")]
    [InlineData("id,x\n1,``\n2,\n3, \n4,a", "|-| |a", "utf-8")]
    [InlineData("`id`,`x`\n1,``\n2,NA\n3,`NA`", "-|-|NA", "'NA' means a missing value")]
    [InlineData("id,x\n1,NA\n2,DE", "NA|DE", "add --null 'NA'")]
    [InlineData("id,x,n\n1,NULL,1\n2,`NULL`,NULL", "-|NULL", "'NULL' means a missing value in: 'x', 'n'")]
    [InlineData("id,x\n1,3.0\n2,3.9\n3,3.10", "3.0|3.9|3.10", "look like versions")]
    [InlineData($"id,x\n1,ObjectId({Oid})", Oid, "--keep-wrappers")]
    [InlineData("id\tx\n1\t`Ann`\n2\t\\N\n3\t`Bo`", "Ann|-|Bo", "--quoting quotes")]
    [InlineData("id\tx\ty\n1\t`Ann`\t12`\n2\t\\N\ta", "`Ann`|-", "--quoting none")]
    [InlineData("`id`,`x`,`n`\n1,`10115`,5\n2,NA,6", "10115|-", "its cells are in quotes")]
    public async Task Texts_arrive_and_the_guess_is_named(string file, string texts, string note)
    {
        var (keys, notes) = await ReadAsync(file, ById);

        var found = keys.Select(key => key.Value.TryGetProperty("x", out var text) ? text.GetString() : "-");
        Assert.Equal(texts, string.Join('|', found).Replace('"', '`'));
        Assert.Contains(note, string.Join('\n', notes), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("id,x\na,NULL\nb,#N/A\nc,2", "{`id`:`a`} {`id`:`b`} {`id`:`c`,`x`:2}")]
    [InlineData("id,x\na,5.97E+24\nb,0.5\nc,1.0E10", "{`id`:`a`,`x`:5.97E+24} {`id`:`b`,`x`:0.5} {`id`:`c`,`x`:1.0E10}")]
    [InlineData("id,version,conversion\n2.0,1.0,0.5", "{`id`:`2.0`,`version`:`1.0`,`conversion`:0.5}")]
    [InlineData("id\tx\ty\na\t1.250\t0.5", "{`id`:`a`,`x`:1.250,`y`:0.5}")]
    [InlineData("id;x;y\na;1,250;0,5", "{`id`:`a`,`x`:1.250,`y`:0.5}")]
    [InlineData(",id\nMazda,a", "{`column1`:`Mazda`,`id`:`a`}")]
    [InlineData("``,`id`,`x`,`y`\n`1`,7,`TRUE`,TRUE", "{`id`:7,`x`:`TRUE`,`y`:true}")]
    [InlineData("`id`,`x`\n1,`1,234.50`", "{`id`:1,`x`:1234.50}")]
    [InlineData("`id`,`x`\n`1`,`5`", "{`id`:1,`x`:5}")]
    public async Task Columns_get_the_kind_that_was_meant(string file, string documents) =>
        Assert.Equal(documents, await DocumentsAsync(file, ById));

    [Theory]
    [InlineData("39, State-gov\n40, `a,b`", "{`id`:39,`x`:`State-gov`} {`id`:40,`x`:`a,b`}")]
    [InlineData("1, a\n2,b", "{`id`:1,`x`:` a`} {`id`:2,`x`:`b`}")]
    [InlineData("1\t`10115`\n2\t\\N", "{`id`:1,`x`:`10115`} {`id`:2}")]
    public async Task Without_a_header_the_rows_show_the_padding_and_the_quoting(string file, string documents) =>
        Assert.Equal(documents, await DocumentsAsync(file, ById, new CsvOptions { Columns = ["id", "x"] }));

    [Theory]
    [InlineData("sex,year,n\nTotal,2023,1\nTotal,2024,2", "sex,year")]
    [InlineData("sex,year,n\nMale,2024,1\nTotal,2024,2", "sex,year")]
    [InlineData("sex,year,n\nTotal,2023,1\nTotal,2024,2", null)]
    public async Task Total_can_be_a_category(string file, string? names) => Assert.Equal(2, (await KeysAsync(file, names)).Length);

    [Theory]
    [InlineData("/_id/$oid")]
    [InlineData("/_id/$oid,n")]
    public async Task Wrappers_of_MongoDB_stay_if_the_key_leads_into_one(string names)
    {
        const string Document = "{`_id`:{`$oid`:`" + Oid + "`},`n`:{`$numberInt`:`1`}}";

        var (keys, notes) = await ReadAsync(Document, new DocumentLayout(names));

        Assert.Equal(Document.Replace('`', '"'), Assert.Single(keys).Value.GetRawText());
        Assert.StartsWith("MongoDB's wrappers stay", Assert.Single(notes), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Options_replace_the_guesses()
    {
        var csv = new CsvOptions { Columns = ["id", "x", "y"], Quoting = CsvQuoting.None };

        var documents = await DocumentsAsync("1,`a`,NA\n2,?,3\n", ById with { NullText = "?" }, csv);

        Assert.Equal(@"{`id`:1,`x`:`\`a\``,`y`:`NA`} {`id`:2,`y`:`3`}", documents);
    }

    [Theory]
    [InlineData("s,x\n2.0,a\n2.1,b\n2.10,c\n2,d", "s", "2.0 2.1 2.10 2")]
    [InlineData("s;x\n1.250;a\nNA;b", "s", "1.250 NA")]
    [InlineData("order,line\n1,1\n1,2\n2,", "order,line", "1:1 1:2 2:")]
    [InlineData("a,b\nx:y,z\nx,y:z\nx~,y:z", "a,b", "x~:y:z x:y:z x~~:y:z")]
    [InlineData("a,b,`a,b`\n1,2,3", "a,b", "3")]
    [InlineData("Name, first;year\nAnn;7", "Name, first,year", "Ann:7")]
    [InlineData("``,`mpg`\n`Mazda`,21", "column1", "Mazda")]
    [InlineData("{`a,b`:1,`c`:{`d`:`x`}}", "a,b,/c/d", "1:x")]
    [InlineData("{`_id`:`tea`}{`_id`:{`$oid`:`" + Oid + "`}}{`_id`:{`$numberLong`:`7`}}", "_id", $"tea {Oid} 7")]
    [InlineData("{`_id`:{`$oid`:`" + Oid + "`}}", "/_id/$oid", Oid)]
    [InlineData("[{`_id`:{`shop`:`a`,`day`:{`$date`:0}}}]", "_id", "a:1970-01-01T00:00:00Z")]
    public async Task Keys_keep_their_text_and_can_be_combined(string file, string names, string expected) =>
        Assert.Equal(expected, string.Join(' ', await KeysAsync(file, names)));

    [Theory]
    [InlineData("Sales\nitem;price\ntea;1,5\ntea;1,5\n")]
    [InlineData("item\ntea\ntea\n")]
    [InlineData("{`item`:`tea`}\n{`item`:`tea`}\n")]
    public async Task Generated_keys_are_the_same_only_for_the_same_file(string file)
    {
        var first = await KeysAsync(file, names: null);
        var again = await KeysAsync(file, names: null);
        var other = await KeysAsync(file.Replace("tea", "rye", StringComparison.Ordinal), names: null);

        Assert.Equal(2, first.Length);
        Assert.Equal(first, again);
        Assert.Empty(first.Intersect(other, StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("{`_id`:`7`}\n{`_id`:{`$numberInt`:`7`}}", "_id", "--generate-keys")]
    [InlineData("{`_id`:{`a`:1}}\n{`_id`:{`b`:1}}", "_id", "The same key is on line 1")]
    [InlineData("{`_id`:7}", "/_id/$oid", "use --key _id")]
    [InlineData("{`_id`:ObjectId(`1`)}", "_id", "Use mongoexport")]
    [InlineData("1,tea\n2,rye", null, "--columns")]
    [InlineData("id,x\n1,`Al` Y", "id", "--quoting none")]
    [InlineData("sex,year,n\nMale,2024,1\nTotal,,1", "sex,year", "looks like a total")]
    public async Task A_refusal_says_what_to_do(string file, string? names, string advice)
    {
        var refused = await Assert.ThrowsAsync<CommandException>(() => KeysAsync(file, names));

        Assert.Contains(advice, refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[{`$numberInt`:`-1`},{`n`:{`$numberLong`:`9007199254740993`}}]", "[-1,{`n`:9007199254740993}]")]
    [InlineData("[{`$numberDecimal`:`19.90`},{`$numberDouble`:`1.0E+20`}]", "[19.90,1.0E+20]")]
    [InlineData("{`$date`:`2024-01-02T03:04:05.000+0100`}", "`2024-01-02T03:04:05.000+0100`")]
    [InlineData("{`$date`:{`$numberLong`:`-1`}}", "`1969-12-31T23:59:59.999Z`")]
    [InlineData("{`$date`:{`$numberLong`:`9223372036854775807`}}", "{`$date`:9223372036854775807}")]
    [InlineData("{`$binary`:{`base64`:`AAECAwQFBgcICQoLDA0ODw==`,`subType`:`04`}}", "`00010203-0405-0607-0809-0a0b0c0d0e0f`")]
    [InlineData("{`$type`:`00`,`$binary`:`AAE=`}", "`AAE=`")]
    [InlineData("{`$binary`:`AAE=`,`$type`:`80`}", null)]
    [InlineData("{`$numberDouble`:`NaN`}", null)]
    [InlineData("{`$date`:0,`note`:`x`}", null)]
    public async Task A_wrapper_of_MongoDB_becomes_its_value_if_JSON_has_one(string wrapper, string? plain)
    {
        var file = $"{{`id`:1,`x`:{wrapper}}}";

        Assert.Equal($"{{`id`:1,`x`:{plain ?? wrapper}}}", await DocumentsAsync(file, ById));
        Assert.Equal(file, await DocumentsAsync(file, ById with { KeepsWrappers = true }));
    }

    [Theory]
    [InlineData("3/1/16 17:02", true)]
    [InlineData("24.12.2016", true)]
    [InlineData("2016-03-01 17:02", false)]
    [InlineData("1.2.10", false)]
    public async Task Dates_that_queries_compare_as_text_get_a_note(string cell, bool hasNote)
    {
        var (_, notes) = await ReadAsync($"id,sent\na,{cell}\n", new DocumentLayout("id"));

        Assert.Equal(hasNote, notes.Any(note => note.StartsWith("Columns whose dates stay text", StringComparison.Ordinal)));
    }

    public void Dispose() => _scratch.Dispose();

    private async Task<string[]> KeysAsync(string file, string? names) =>
        [.. (await ReadAsync(file, new DocumentLayout(names))).Keys.Select(key => key.Key)];

    private async Task<string> DocumentsAsync(string file, DocumentLayout layout, CsvOptions? csv = null)
    {
        var (keys, _) = await ReadAsync(file, layout, csv);
        return string.Join(' ', keys.Select(key => key.Value.GetRawText())).Replace('"', '`');
    }

    private Task<(List<FileKey> Keys, IReadOnlyList<string> Notes)> ReadAsync(string file, DocumentLayout layout, CsvOptions? csv = null) =>
        Scratch.ReadAsync(_scratch.Save("file.txt", file.Replace('`', '"')), "documents", "b", documents: layout, csv: csv);
}
