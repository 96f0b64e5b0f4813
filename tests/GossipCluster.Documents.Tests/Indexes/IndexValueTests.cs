using System.Text;
using System.Text.Json;
using GossipCluster.Documents.Indexes;
using GossipCluster.Json;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Tests.Indexes;

public sealed class IndexValueTests
{
    [Fact]
    public void Values_sort_by_kind_and_then_by_value()
    {
        var ordered = """
            null false true -1e400 -10 -9.5 -9 -1.01 -1 -1e-400 0 1e-400 0.09 0.1 1 1.01 9 10 9007199254740992 9007199254740993 1e400
            1e99999999999999999999 "" "\u0000" "10" "2027-03-01" "2027-03-01T00:00:00Z" "9" "A" "a" "a\u0000" "ab" "ä" "\uffff" "😀"
            """.Split([' ', '\n', '\r'], StringSplitOptions.RemoveEmptyEntries);

        Assert.All(ordered.Zip(ordered.Skip(1)), pair => Assert.Equal(-1, Compare(pair.First, pair.Second)));
        Assert.All(ordered, json => Assert.DoesNotContain((byte)0, ValueOf(json)));
    }

    [Theory]
    [InlineData("100", "1.00E+2")]
    [InlineData("0.05", "50e-3")]
    [InlineData("0", "-0.0e7")]
    [InlineData("\"ä\"", "\"\\u00e4\"")]
    [InlineData("\"2027-03-01T00:00:00Z\"", "\"2027-02-28T22:30:00.000-01:30\"")]
    [InlineData("\"2027-03-01T10:00:00.5\"", "\"2027-03-01T12:00:00.50 02:00\"")]
    public void Spellings_of_one_value_are_equal(string one, string other) => Assert.Equal(0, Compare(one, other));

    [Theory]
    [InlineData("2027-13-01T10:00:00+02:00")]
    [InlineData("0001-01-01T00:00:00+02:00")]
    [InlineData("2027-03-01T10:00:00.50Z and more")]
    public void Text_that_only_resembles_a_timestamp_stays_as_it_is(string text) =>
        Assert.Equal(text, Encoding.UTF8.GetString(Timestamps.Normalized(Encoding.UTF8.GetBytes(text))));

    [Fact]
    public void Serialized_numbers_and_times_compare_as_in_dotnet()
    {
        var random = new Random(1);
        var midnight = new DateTimeOffset(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);
        for (var i = 0; i < 5000; i++)
        {
            AssertOrder(Number(), Number());
            AssertOrder(Time(), Time());
        }

        double Number() => random.Next(-120, 120) * Math.Pow(10, random.Next(-8, 25));

        DateTimeOffset Time() => midnight.AddTicks(random.Next(-20, 20) * (long)Math.Pow(10, random.Next(13)))
            .ToOffset(TimeSpan.FromMinutes(30 * random.Next(-4, 5)));
    }

    [Theory]
    [InlineData("/a~1b/~01", """{"a":{"b":2},"a/b":{"~1":1}}""", 1)]
    [InlineData("/", """{"":1}""", 1)]
    [InlineData("/a", """{"a":[1,[2],{"a":3},1]}""", 2)]
    [InlineData("/a", """{"a":{"a":1}}""", 0)]
    [InlineData("/a/0", """{"a":[1,2]}""", 1)]
    [InlineData("/a/b", """{"a":[{"b":1},{"c":2},{"b":[1,1]}]}""", 3)]
    [InlineData("/a/*/b", """{"a":[{"b":1},2,{"b":1}]}""", 2)]
    [InlineData("/a/*", """{"a":{"*":1,"b":2}}""", 1)]
    public void A_pointer_names_a_member_and_the_scalars_of_its_array(string path, string document, int count)
    {
        var values = new Operand(new IndexedMember(path)).ValuesIn([], Encoding.UTF8.GetBytes(document));

        Assert.Equal(Enumerable.Repeat(ValueOf("1"), count), values.Where(value => value[0] >= IndexValue.Null));
    }

    private static void AssertOrder<T>(T one, T other)
        where T : IComparable<T> =>
        Assert.Equal(one.CompareTo(other), Compare(JsonSerializer.Serialize(one), JsonSerializer.Serialize(other)));

    private static int Compare(string one, string other) =>
        Math.Sign(IndexPosition.Ascending.Compare(IndexPosition.Of(ValueOf(one), "k"u8), IndexPosition.Of(ValueOf(other), "k"u8)));

    private static byte[] ValueOf(string text)
    {
        var json = JsonText.FirstTokenOf(Encoding.UTF8.GetBytes(text));
        return IndexValue.Of(ref json)!;
    }
}
