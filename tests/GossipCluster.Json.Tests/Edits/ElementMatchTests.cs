using System.Text;
using System.Text.Json.Nodes;
using CsCheck;
using GossipCluster.Json.Edits;

namespace GossipCluster.Json.Tests.Edits;

public sealed class ElementMatchTests
{
    private static readonly Gen<string> Scalars =
        Gen.OneOf("null", "true", "0", "-0", "1", "1.0", "10e-1", "2", "\"1\"", "\"a/~#1\"", "\"a\"", "\"\\u0061\"");

    private static readonly Gen<string> Values = Containing(Containing(Scalars));

    [Fact]
    public void Text_and_nodes_match_the_same_elements() => Property.ForAll(Gen.Select(Values, Values.Array[20]), sample =>
    {
        var (pattern, elements) = sample;
        var ofText = new TextMatch(Encoding.UTF8.GetBytes(pattern));
        var ofNodes = new ElementMatch(JsonNode.Parse(pattern));

        Assert.All(elements.Append(pattern), element =>
            Assert.Equal(ofNodes.Matches(JsonNode.Parse(element)), ofText.Matches(Encoding.UTF8.GetBytes(element), _ => true)));
    }, times: 2000);

    [Fact]
    public void A_token_gives_its_match_back() => Property.ForAll(Gen.Select(Values, Gen.Int[0, 12]), sample =>
    {
        var match = new ElementMatch(JsonNode.Parse(sample.Item1), sample.Item2);

        var read = ElementMatch.Parse(match.Token)!;

        Assert.True(JsonNode.DeepEquals(match.Pattern, read.Pattern));
        Assert.Equal(match.Number, read.Number);
    }, times: 2000);

    private static Gen<string> Containing(Gen<string> inner) => Gen.OneOf(
        inner,
        inner.Array[0, 2].Select(elements => $"[{string.Join(',', elements)}]"),
        Gen.Select(inner.Array[0, 2], Gen.OneOf("ab", "ba"), ObjectOf));

    private static string ObjectOf(string[] values, string names) =>
        $"{{{string.Join(',', values.Zip(names, (value, name) => $"\"{name}\":{value}"))}}}";
}
