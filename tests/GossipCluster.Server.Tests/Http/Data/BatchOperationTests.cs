using System.Text;
using System.Text.Json;
using GossipCluster.Node.Http.Data;

namespace GossipCluster.Node.Tests.Http.Data;

public sealed class BatchOperationTests
{
    [Theory]
    [InlineData(""" "read":true """, true)]
    [InlineData(""" "re\u0061d":true, "delete":false, "op":null, "context":null, "idempotency_key":null, "ttl":null """, true)]
    [InlineData(""" "op":{"key":[null]}, "ttl":5, "key":"k" """, true)]
    [InlineData(""" "read":false """, false)]
    [InlineData(""" "read":true, "op":1 """, false)]
    [InlineData(""" "read":null, "op":1 """, false)]
    [InlineData(""" "read":1 """, false)]
    [InlineData(""" "Read":true """, false)]
    [InlineData(""" "op":1, "key":null """, false)]
    [InlineData(""" "op":1, "key":["k"] """, false)]
    [InlineData(""" "op":1, "key":"\ud800" """, false)]
    [InlineData(""" "op":1, "\ud800":1 """, false)]
    [InlineData(""" "op":1, "ttl":"5" """, false)]
    [InlineData(""" "op":1, "ttl":1.5 """, false)]
    [InlineData(""" "op":1, "ttl":3000000000 """, false)]
    public void An_operation_has_one_action_and_only_known_members_of_the_right_type(string members, bool isValid) =>
        Assert.Equal(isValid ? "k" : null, Parse($$"""{"type":"t","bucket":"b","key":"k",{{members}}}""")?.Key);

    [Theory]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("""{"type":"t","key":"k","op":1}""")]
    public void An_operation_is_an_object_that_names_its_key(string json) => Assert.Null(Parse(json));

    private static BatchOperation? Parse(string json)
    {
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(json));
        return BatchOperation.Parse(ref reader);
    }
}
