using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client.Differences;

namespace GossipCluster.Client.Tests.Documents;

/// <summary>The steps of version 0.5, as its nodes get them.</summary>
public sealed class DocumentDifferenceTests
{
    [Theory]
    [InlineData("{'a':1,'x':9}", "{'a':1,'b':0}", "{'a':1,'b':0}", "{}")]
    [InlineData("{'o':{'a':1,'x':9}}", "{'o':{'a':1}}", "{'o':{'a':null}}", "{'set':{'/o/a':null}}")]
    [InlineData("{'a/~':1}", "{'a/~':1}", "{'':null}", "{'remove':['/a~1~0'],'set':{'/':null}}")]
    [InlineData("{'Note':1}", "{'note':1}", "{'note':2}", "{'set':{'/Note':2}}")]
    [InlineData("{'A':1}", "{'A':1}", "{'A':1,'a':2}", "{'set':{'/a':2}}")]
    [InlineData("{}", "{'o':{'a':1,'b':1}}", "{'o':{'a':2,'b':1}}", "{'default':{'/o':{'a':1,'b':1}},'set':{'/o/a':2}}")]
    [InlineData("{}", "{'o':null}", "{'o':{'a':2,'b':null}}", "{'default':{'/o':{'b':null}},'set':{'/o/a':2}}")]
    [InlineData("{'o':{'$type':1,'x':1}}", "{'o':{'$type':1}}", "{'o':{'$type':2}}", "{'set':{'/o':{'$type':2}}}")]
    [InlineData("{'l':[1]}", "{'l':[1]}", "{'l':[1,2,3]}", "{'append':{'/l':[2,3]}}")]
    [InlineData("{}", "{'l':null}", "{'l':[1]}", "{'append':{'/l':[1]}}")]
    [InlineData("{}", "{'l':[1]}", "{'l':[1,2]}", "{'default':{'/l':[1]},'append':{'/l':[2]}}")]
    [InlineData("null", "{'o':{'l':[1]}}", "{'o':{'l':[1,2]}}", "{'default':{'':{'o':{'l':[1]}}},'append':{'/o/l':[2]}}")]
    public void Changes_that_merge_need_no_condition(string stored, string before, string after, string steps) =>
        Assert.Equal(steps, TextOf(Between(stored, before, after)));

    [Theory]
    [InlineData("[{'n':1,'s':'b'},{'n':1,'s':'a'}]", "[{'n':1,'s':'b','x':2},{'n':1,'s':'a','x':1}]")]
    [InlineData("[{'n':5,'s':'b'}]", "[{'n':5,'s':'b','x':2}]")]
    [InlineData("[{'n':1,'s':'c'},{'n':2,'s':'a'},{'n':1,'s':'b'}]", "[{'n':1,'s':'c'},{'n':2,'s':'a','x':1},{'n':1,'s':'b','x':2}]")]
    [InlineData("[]", "[]")]
    public void Unknown_members_follow_their_elements(string after, string written)
    {
        const string stored = "[{'n':1,'s':'a','x':1},{'n':1,'s':'b','x':2}]";

        Assert.Equal(written, WrittenArray(stored, "[{'n':1,'s':'a'},{'n':1,'s':'b'}]", after));
    }

    [Theory]
    [InlineData("[{'id':1,'x':1}]", "[{'id':1}]", "[{'id':2}]", "[{'id':2}]")]
    [InlineData("[{'s':'a'}]", "[{'s':'a'}]", "[{'s':'b'}]", "[{'s':'b'}]")]
    [InlineData("[{'n':1,'x':1},{'n':1,'x':2}]", "[{'n':1},{'n':1}]", "[{'n':5},{'n':1}]", "[{'n':5,'x':1},{'n':1,'x':2}]")]
    [InlineData("[{'id':2,'x':2},{'id':1,'x':1}]", "[{'id':1},{'id':2}]", "[{'id':2}]", "[{'id':2,'x':2}]")]
    [InlineData("[[{'o':{'N':1,'x':1}}]]", "[[{'o':{'n':1}}]]", "[[{'o':{'n':2}}]]", "[[{'o':{'N':2,'x':1}}]]")]
    public void Replaced_equal_sorted_and_nested_elements_get_only_their_own(string stored, string before, string after, string written) =>
        Assert.Equal(written, WrittenArray(stored, before, after));

    [Fact]
    public void An_element_that_may_be_changed_or_new_is_refused() =>
        Assert.Throws<InvalidOperationException>(() => WrittenArray("[{'s':'a','x':1}]", "[{'s':'a'}]", "[{'s':'b'}]"));

    [Fact]
    public void An_id_that_elements_share_does_not_identify_one()
    {
        const string stored = "[{'aId':7,'s':'a','x':1},{'aId':7,'s':'b'}]";
        const string before = "[{'aId':7,'s':'a'},{'aId':7,'s':'b'}]";

        Assert.Throws<InvalidOperationException>(() => WrittenArray(stored, before, "[{'aId':7,'s':'b'},{'aId':7,'s':'c'}]"));
        Assert.Equal("[{'aId':7,'s':'a','n':2,'x':1}]", WrittenArray(stored, before, "[{'aId':7,'s':'a','n':2}]"));
    }

    [Theory]
    [InlineData("0.123456789012", "0.12345679")]
    [InlineData("{'at':'2030-01-01T10:00:00-02:00'}", "{'at':'2030-01-01T12:00:00Z'}")]
    public void Untouched_numbers_and_times_stay_as_stored(string stored, string read) =>
        Assert.Equal($"[{stored}]", WrittenArray($"[1,{stored}]", $"[1,{read}]", $"[{read}]"));

    private static string WrittenArray(string stored, string before, string after)
    {
        var difference = Between($"{{'l':{stored}}}", $"{{'l':{before}}}", $"{{'l':{after}}}");
        Assert.Equal(stored, TextOf(difference["expect"]!["/l"]));
        return TextOf(difference["set"]!["/l"]);
    }

    private static JsonObject Between(string stored, string before, string after)
    {
        var difference = new DocumentDifference(Parse(stored), new(Parse(before), null, null), new(Parse(after), null, null));
        var plan = difference.Plan(EditRoute.Direct, StepForm.Older);
        var steps = plan.ToSteps();
        new EditChecks(EditMode.Merge).AddTo(steps, plan, StepForm.Older, attempt: 1);
        return steps.Json;
    }

    private static JsonElement Parse(string json) => json == "null" ? default : JsonElement.Parse(json.Replace('\'', '"'));

    private static string TextOf(JsonNode? json) => json!.ToJsonString().Replace('"', '\'');
}
