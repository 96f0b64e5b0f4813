using System.Text;
using CsCheck;

namespace GossipCluster.Json.Tests;

public sealed class JsonPointerTests
{
    private static readonly Gen<string> Names = Gen.String[Gen.Char["~/01=aé"], 0, 5];

    [Fact]
    public void A_pointer_gives_its_names_back_as_text_and_as_bytes() => Property.ForAll(Names.Array[1, 3], names =>
    {
        var pointer = string.Concat(names.Select(name => "/" + JsonPointer.Escape(name)));
        var tokens = JsonPointer.TokensOf(pointer);

        Assert.True(JsonPointer.IsValid(pointer));
        Assert.Equal(names, tokens.Select(JsonPointer.Unescape));
        Assert.Equal(names, tokens.Select(token => Encoding.UTF8.GetString(JsonPointer.Unescape(Encoding.UTF8.GetBytes(token)).Span)));
    }, times: 2000);
}
