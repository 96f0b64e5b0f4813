using System.Security.Cryptography;
using GossipCluster.Node.Tests.Redis;
using static GossipCluster.Node.Tests.Http.Data.DocumentRequests;

namespace GossipCluster.Node.Tests.Http.Data;

/// <summary>Edits of elements, and guards that do not decide, on a real node. In the JSON, ' stands for ", and ` for \".</summary>
[Collection(RedisNodeTests.Name)]
public sealed class ElementTests(RedisNode node)
{
    private const string Start = "{'l':[{'id':1,'n':1},'a/b',2,2]}";

    private readonly DocumentRequests _document = new(node.Node.Url);

    [Theory]
    [InlineData("{'increment':{'/l/~={`id`:1}/n':0.50},'remove':['/l/~=`a~1b`','/l/~=9']}", "{'l':[{'id':1,'n':1.50},2,2]}")]
    [InlineData("{'remove':['/l/~=2','/l/~={}','/never/~=1']}", "{'l':['a/b']}")]
    [InlineData("{'set':{'/l/~=2#2':3,'/l/~={}':null},'expect':{'/l/~={}/n':1.0}}", "{'l':[null,'a/b',2,3]}")]
    [InlineData(
        "{'arrange':{'/l':[{'move':'~=2','after':null},{'insert':0}]},'append':{'/l':[4]},'remove':['/l/~={}']}",
        "{'l':[2,0,'a/b',2,4]}")]
    [InlineData("{'arrange':{'/l':[{'move':'~={}','after':'~=9','before':'~=2#2'}]}}", "{'l':['a/b',2,{'id':1,'n':1},2]}")]
    [InlineData("{'arrange':{'/l':[{'move':'~={}','after':'~=9'},{'insert':0}]}}", "{'l':[{'id':1,'n':1},'a/b',2,2,0]}")]
    [InlineData("{'default':{'/m':[1,2]},'remove':['/m/~=1','/l']}", "{'m':[2]}")]
    [InlineData("{'replace':{'':{'z':1,'a':{}}}}", "{'a':{},'z':1}")]
    public async Task An_edit_names_elements_by_their_content(string edit, string expected)
    {
        await _document.PutAsync(Json(Start));

        Assert.Equal(204, (await _document.EditAsync(Json(edit))).Status);
        Assert.Equal(Json(expected), await _document.TextAsync());
    }

    [Theory]
    [InlineData("{'set':{'/l/~={`id`:9}/n':1}}", "409 document-mismatch", "There is no element")]
    [InlineData("{'set':{'/l/~={}/a':1,'/l/~={`id`:1}/b':1}}", "409 document-mismatch", "in two ways")]
    [InlineData("{'set':{'/l/0':1}}", "409 document-mismatch", "Name an element by its value")]
    [InlineData("{'remove':['/l/~=green']}", "400 bad-pointer", "is no match")]
    [InlineData("{'remove':['/l/~=']}", "400 bad-pointer", "is no match")]
    [InlineData("{'remove':['/l/~=2#0']}", "400 bad-pointer", "is no match")]
    [InlineData("{'remove':['/l/~=2','/l/a']}", "400 bad-pointer", "an object and an array")]
    [InlineData("{'remove':['/l'],'arrange':{'/l':[]}}", "400 bad-pointer", "overlap")]
    [InlineData("{'arrange':{'/l':[{'after':null}]}}", "400 bad-operation", "entries such as")]
    [InlineData("{'increment':{'/n':1e-999999999}}", "400 bad-operation", "28 digits")]
    [InlineData("{'expect_hash':{'/l':'ab'}}", "400 bad-operation", "32 hexadecimal digits")]
    [InlineData("{'expect_present':['/l/~=2#3'],'set':{'/a':1}}", "412 guard-failed", "is missing")]
    [InlineData("{'expect_missing':['/l/~=2'],'set':{'/a':1},'local':true}", "412 local-guard-failed", "exists")]
    [InlineData("{'expect_present':['/x'],'set':{'/a':1},'local':true,'first_primary':true}", "412 local-guard-failed", "is missing")]
    [InlineData("{'set':{'/a':1},'first_primary':1}", "400 bad-operation", "first_primary")]
    [InlineData("{'set':{'/a':1},'receipt':{}}", "400 bad-operation", "receipt takes 32 hexadecimal digits")]
    [InlineData("{'increment':{'/n':{'by':1,'limit':'x'}}}", "400 bad-operation", "an increment is a number")]
    [InlineData("{'increment':{'/n':{'by':-1,'limit':0}}}", "400 counter-overflow", "beyond its limit of 0")]
    public async Task An_edit_that_does_not_fit_says_why_and_changes_nothing(string edit, string problem, string cause)
    {
        await _document.PutAsync(Json(Start));

        var reply = await _document.EditAsync(Json(edit));

        Assert.Equal(problem, ProblemOf(reply));
        Assert.Contains(cause, reply.Body, StringComparison.Ordinal);
        Assert.Equal(Json(Start), await _document.TextAsync());
    }

    [Fact]
    public async Task An_edit_can_be_repeated_without_its_local_guard()
    {
        await _document.PutAsync(Json("{'l':[1]}"));
        var hash = Convert.ToHexStringLower(SHA256.HashData("[1]"u8)[..16]);
        var guarded = Json($"{{'append':{{'/l':[2]}},'expect_hash':{{'/l':'{hash}'}},'local':true}}");
        var key = ("Idempotency-Key", $"{Guid.CreateVersion7()}");

        Assert.Equal(204, (await _document.EditAsync(guarded, key)).Status);
        Assert.Equal(204, (await _document.EditAsync(Json("{'append':{'/l':[2]}}"), key)).Status);
        Assert.Equal("412 local-guard-failed", ProblemOf(await _document.EditAsync(guarded)));
        Assert.Equal(Json("{'l':[1,2]}"), await _document.TextAsync());
    }

    private static string Json(string text) => text.Replace('\'', '"').Replace("`", "\\\"", StringComparison.Ordinal);
}
