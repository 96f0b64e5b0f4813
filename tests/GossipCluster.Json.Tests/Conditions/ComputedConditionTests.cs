using System.Text;
using GossipCluster.Json.Conditions;
using GossipCluster.Json.Conditions.Words;

namespace GossipCluster.Json.Tests.Conditions;

public sealed class ComputedConditionTests
{
    [Theory]
    [InlineData("{'lower(trim(/v))':'ann'}", "' Ann '", "'An n'")]
    [InlineData("{'length(/v)':2}", "'\U0001F600'", "'é'")]
    [InlineData("{'count(/v)':2}", "[[1,2,3],{}]", "[[1,2]]")]
    [InlineData("{'count(/v)':1}", "{'a':{'b':1,'c':2}}", "'a'")]
    [InlineData("{'bits(/v)':4}", "-1", "11")]
    [InlineData("{'date(/v)':'2027-03-01'}", "'2027-03-01T00:30:00+02:00'", "'2027-02-28T22:30:00Z'")]
    [InlineData("{'date(/v)':'2027-03-01'}", "'Mon Mar 01 2027 00:30:00 GMT+0200'", "'2027-03-01 is a Monday'")]
    [InlineData("{'rank(/v,{\\'low\\':1,\\'high\\':2})':{'above':1}}", "'high'", "'low'")]
    [InlineData("{'/v':{'contains':'aab'}}", "'aaab'", "'abab'")]
    [InlineData("{'/v':{'contains':'+02'}}", "'2027-03-01T00:30:00+02:00'", "'2027-02-28T22:30:00Z'")]
    [InlineData("{'lower(/v)':{'suffix':'ÄB'}}", "['x','aäb']", "'äba'")]
    [InlineData("{'/v/a':{'above':{'member':'/v/b'}}}", "{'a':10,'b':9.5}", "{'a':'10','b':9}")]
    [InlineData("{'/v/a':{'eq':{'member':'/v/b'}}}", "{'a':null,'b':null}", "{}")]
    [InlineData("{'words(/v/a,/v/b)':{'search':'STRASSE cafe dru'}}", "{'a':'Café, Straße','b':'Drucker'}", "{'a':'Cafés Straße Drucker'}")]
    [InlineData("{'words(/v)':{'search':'東京'}}", "'明日東京へ行く'", "'東の京'")]
    [InlineData("{'words(/v)':{'search':'a.* OR (b'}}", "'a or b'", "'abc'")]
    public void A_test_tells_two_values_apart(string condition, string passing, string failing)
    {
        Assert.True(Holds(condition, $"{{'v':{passing}}}"));
        Assert.False(Holds(condition, $"{{'v':{failing}}}"));
    }

    [Theory]
    [InlineData("{'v':'x','w':'tea'}", true)]
    [InlineData("{'v':'x'}", true)]
    [InlineData("{'w':'x'}", false)]
    public void Only_the_missing_member_has_the_words_of_its_default(string document, bool holds) =>
        Assert.Equal(holds, Holds("{'words(/v,/w)':{'search':'tea'}}", document, defaults: "{'/w':'Tea'}"));

    [Theory]
    [InlineData("{'upper(/v)':'A'}", "The functions are")]
    [InlineData("{'length(/v)':'2'}", "length(/v) can be compared only with a number")]
    [InlineData("{'date(/v)':2027}", "date(/v) can be compared only with a string")]
    [InlineData("{'/v':{'contains':1}}", "'contains' must be a string in the test of /v")]
    [InlineData("{'/v':{'search':'a'}}", "'search' needs words")]
    [InlineData("{'/v':{'above':{'pointer':'/w'}}}", "/v can be compared only with a scalar, or with a member")]
    [InlineData("{'words(/1,/2,/3,/4,/5,/6,/7,/8,/9)':'a'}", "at most 8")]
    public void A_fault_is_named_with_its_place(string condition, string cause) =>
        Assert.Contains(cause, Assert.Throws<FormatException>(() => Holds(condition, "{}")).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(" ", true)]
    [InlineData("?", false)]
    public void A_search_without_words_matches_only_if_it_is_blank(string search, bool holds) =>
        Assert.Equal(holds, Holds($"{{'words(/v)':{{'search':'{search}'}}}}", "{'v':'? a'}"));

    [Fact]
    public void A_pattern_finds_what_an_ordinal_search_finds()
    {
        var random = new Random(1);
        for (var round = 0; round < 5_000; round++)
        {
            var text = random.GetString("abä", random.Next(12));
            var part = random.GetString("abä", random.Next(5));
            var value = Operand.OfKey.PrefixOf(text);
            Assert.Equal(text.Contains(part, StringComparison.Ordinal), new TextPattern(Operand.OfKey.PrefixOf(part), false).IsIn(value));
            Assert.Equal(text.EndsWith(part, StringComparison.Ordinal), new TextPattern(Operand.OfKey.PrefixOf(part), true).IsIn(value));
        }
    }

    [Fact]
    public void A_text_has_the_words_of_each_of_its_beginnings()
    {
        var random = new Random(1);
        string[] letters = ["a", "Ä", "ß", "İ", "ς", " ", "-", "\u0301", "東", "京", "ก", "\U00020000", "\U0001F600", "7"];
        for (var round = 0; round < 5_000; round++)
        {
            var all = random.GetItems(letters, random.Next(9));
            var words = TextWords.In(string.Concat(all)).ToList();
            var search = string.Concat(all[..random.Next(all.Length + 1)]);
            foreach (var (text, isPrefix) in TextWords.WantedBy(search).Except([TextWords.NoWord]))
                Assert.Contains(words, word => isPrefix ? word.StartsWith(text, StringComparison.Ordinal) : word == text);
        }
    }

    private static bool Holds(string condition, string document, string defaults = "{}") =>
        ConditionParser.Parse(Json(condition), MemberDefaults.Parse(Json(defaults))).Holds("k"u8, Encoding.UTF8.GetBytes(Json(document)));

    private static string Json(string text) => text.Replace('\'', '"');
}
