using System.Text;
using GossipCluster.Cli.Transfer.Files;

namespace GossipCluster.Cli.Tests.Transfer.Files;

/// <summary>CSV as people and spreadsheets save it gives the same keys as a clean file, or a message with line and cause.</summary>
public sealed class CsvKeyReaderTests : IDisposable
{
    private const string Clean = "key,value\nKöln,1200\n€ b,-7\n";

    private static readonly string[] Expected =
    [
        """{"type":"counters","bucket":"b","key":"Köln","datatype":"counter","value":1200}""",
        """{"type":"counters","bucket":"b","key":"€ b","datatype":"counter","value":-7}""",
    ];

    private readonly Scratch _scratch = new();

    [Theory]
    [InlineData(Clean)]
    [InlineData("\uFEFFkey,value\r\nKöln,1200\r\n€ b,-7\r\n")]
    [InlineData("key,value\rKöln,1200\r€ b,-7\r")]
    [InlineData("key,value\r\nKöln,1200\n€ b,-7")]
    [InlineData("key;value\nKöln;1200,00\n€ b;-7,0\n")]
    [InlineData("key,value\nKöln,1200.0\n€ b, \u22127 \n")]
    [InlineData("key\tvalue\nKöln\t1200\n€ b\t-7\n")]
    [InlineData("sep=;\r\nkey;value\nKöln;1200\n€ b;-7\n")]
    [InlineData("sep=§\nkey§value\n\"Köln\"§1200\n€ b§-7\n")]
    [InlineData("\"sep=:\"\nkey:value\nKöln:1200\n€ b:-7\n")]
    [InlineData("Visits of the 5\" shop,\n,\n\nkey,value\nKöln,1200\n€ b,-7\n")]
    [InlineData("# Exported: today\n# Source: shop\nkey,value\nKöln,1200\n€ b,-7\n")]
    [InlineData("key,value\n\nKöln,1200\n   \n,\n€ b,-7\n,\n\n\n")]
    [InlineData("KEY ,Value \nKöln,1200\n€ b,-7\n")]
    [InlineData("value, key\n1200, \"Köln\"\n-7, € b\n")]
    [InlineData("\"key\",\"value\"\n\"Köln\",\"1200\"\n\"€ b\",\"-7\"\n")]
    [InlineData("key,value,\nKöln,1200,\n€ b,-7,\n")]
    [InlineData("key,value,Remarks\nKöln,1200,\"a,\nb\"\n€ b,-7\n")]
    [InlineData("type,bucket,key,datatype,value,expires\nx,y,Köln,Counter,1200,\nx,z,€ b,,-7,\n")]
    public async Task A_variant_gives_the_same_keys(string text) =>
        Assert.Equal(Expected, await Scratch.LinesAsync(_scratch.Save("a.csv", text), "counters", "b"));

    [Theory]
    [InlineData("key,value\na,1\nb,\"1,200\"\n", 3, "thousands separators")]
    [InlineData("key;value\na;1.000\n", 2, "thousands separators")]
    [InlineData("key;value\na;1\u00a0200\n", 2, "thousands separators")]
    [InlineData("key,value\na,1,200\n", 2, "more cells than the header")]
    [InlineData("key,value,\na,12,5\n", 2, "more cells than the header")]
    [InlineData("key;value\na;12,5\n", 2, "whole number")]
    [InlineData("key,value\na,1.2E+11\n", 2, "digits may be lost")]
    [InlineData("key;value\n1,23457E+11;1\n", 2, "in place of the real text")]
    [InlineData("key,value\n#NAME?,1\n", 2, "in place of the real text")]
    [InlineData("key,value\na,9223372036854775808\n", 2, "64 bits")]
    [InlineData("key,value\na,(7)\n", 2, "whole number")]
    [InlineData("key,value\na,1\nb,2\nTotal,3\n", 4, "total of those above")]
    [InlineData("key,value\na,n/a\n", 2, "whole number")]
    [InlineData("key,value\na,\n", 2, "value is empty")]
    [InlineData("key,value\n,5\n", 2, "key is empty")]
    [InlineData("key,value\na ,5\n", 2, "ends with a space")]
    [InlineData("key,value\na\n", 2, "ends before the column 'value'")]
    [InlineData("Title\r\n\r\nkey,value\r\n\"a\r\nb\",1\r\n\r\nc,1\r\nc,1\r\n", 8, "same key is on line 7")]
    [InlineData("key,value\na,1\n\uFEFFkey,value\n", 3, "repeats the header")]
    [InlineData("a,1\nkey,value\nz,2\n", 1, "header is below")]
    [InlineData("key,value\na,1\n\"b,2\nc,3\n", 3, "quote is not closed")]
    [InlineData("value,key\n1,\"a\"\"", 2, "quote is not closed")]
    [InlineData("key,value\n\"a\"b,1\n", 2, "quote")]
    [InlineData("key,value,Value\n", 1, "'value' twice")]
    [InlineData("name,count\na,1\n", 1, "no header with the columns 'key' and 'value'")]
    [InlineData("", 1, "empty")]
    [InlineData("```csv\nkey,value\na,1\n```\n", 4, "ends before")]
    [InlineData("key,value,datatype\na,1,flag\n", 2, "has counters")]
    [InlineData("key,value,expires\na,1,01/02/2030\n", 2, "time with its zone")]
    [InlineData("key,value,expires\na,1,2030-01-02 03:04:05\n", 2, "time with its zone")]
    public Task An_unclear_variant_is_refused(string text, int line, string cause) =>
        Scratch.AssertRefusedAsync(_scratch.Save("a.csv", text), line, cause, "counters", "b");

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [InlineData(true, false)]
    public async Task UTF_16_is_recognized(bool isBigEndian, bool hasMark) => Assert.Equal(
        Expected, await Scratch.LinesAsync(_scratch.Save("a.txt", Clean, new UnicodeEncoding(isBigEndian, hasMark)), "counters", "b"));

    [Fact]
    public async Task Another_encoding_must_be_named()
    {
        var path = _scratch.Save("a.csv", Clean, TextSource.EncodingNamed("windows-1252"));

        await Scratch.AssertRefusedAsync(path, 2, "--encoding windows-1252", "counters", "b");
        Assert.Equal(Expected, await Scratch.LinesAsync(path, "counters", "b", "windows-1252"));
    }

    [Theory]
    [InlineData("2020-01-02T03:04:00Z")]
    [InlineData("2020-01-02 03:04:00.000+00:00")]
    [InlineData("2020-01-02T08:34+05:30")]
    [InlineData("2020-01-01T22:04:00-0500")]
    public void A_time_may_have_any_zone(string text) =>
        Assert.Equal(new DateTimeOffset(2020, 1, 2, 3, 4, 0, TimeSpan.Zero), FileKey.ExpiryOf(text));

    [Theory]
    [InlineData("registers", " 12,5 ", "\" 12,5 \"")]
    [InlineData("registers", "'tis", "\"'tis\"")]
    [InlineData("registers", "'@ann' said", "\"'@ann' said\"")]
    [InlineData("registers", "''x''", "\"''x''\"")]
    [InlineData("registers", "'#N/A", "\"#N/A\"")]
    [InlineData("registers", "24\"", "\"24\\\"\"")]
    [InlineData("registers", "", "\"\"")]
    [InlineData("flags", "TRUE", "true")]
    [InlineData("flags", "0", "false")]
    public async Task A_cell_becomes_a_value_of_the_bucket_type(string type, string cell, string json)
    {
        var (keys, _) = await Scratch.ReadAsync(_scratch.Save("a.csv", $"key;value\na;{cell}\n"), type, "b");

        Assert.True(System.Text.Json.JsonElement.DeepEquals(System.Text.Json.JsonElement.Parse(json), Assert.Single(keys).Value));
    }

    [Fact]
    public async Task What_is_ignored_is_reported()
    {
        var (_, notes) = await Scratch.ReadAsync(_scratch.Save("a.csv", "Title\nkey,value,TTL\na,1,60\n"), "counters", "b");

        const string Form = "The file is read as utf-8, with ',' between cells. Cells can be in quotes (--quoting quotes).";
        Assert.Equal(["Line 1 is above the header, and is ignored.", Form, "The column 'ttl' is ignored."], notes);
    }

    [Slow]
    [Theory]
    [InlineData("\"", 'x', 70, "closing quote")]
    [InlineData("", ',', 1, "more than 16384 cells")]
    public Task A_row_without_an_end_is_refused_before_it_takes_all_memory(string start, char filler, int mebibytes, string cause) =>
        Scratch.AssertRefusedAsync(
            _scratch.Save("a.csv", $"key,value\n{start}{new string(filler, mebibytes << 20)}"), 2, cause, "counters", "b");

    public void Dispose() => _scratch.Dispose();
}
