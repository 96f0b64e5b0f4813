using System.Text.Json;
using GossipCluster.Client.Differences;

namespace GossipCluster.Client.Tests.Documents.Differences;

public sealed class JsonValuesTests
{
    private static readonly string[] Names = ["a", "b", "\\u0061", "ä", "\\u00e4"];
    private static readonly string[] Scalars = ["1", "1.0", "2", "null", "\"a\"", "\"\\u0061\""];

    [Fact]
    public void Two_values_are_the_same_exactly_if_they_are_deeply_equal()
    {
        var random = new Random(1);
        JsonElement[] values = [.. Enumerable.Range(0, 400).Select(_ => JsonElement.Parse(AnyObject(random, depth: 1)))];

        var pairs = values.SelectMany(_ => values, (one, other) => (one, other)).ToList();

        Assert.DoesNotContain(pairs, pair => pair.one.IsSame(pair.other) != JsonElement.DeepEquals(pair.one, pair.other));
        Assert.Contains(pairs, pair => pair.one.IsSame(pair.other) && !pair.one.Text().SequenceEqual(pair.other.Text()));
    }

    private static string AnyObject(Random random, int depth)
    {
        var names = random.GetItems(Names, random.Next(3)).DistinctBy(name => JsonElement.Parse($"\"{name}\"").GetString());
        return $"{{{string.Join(',', names.Select(name => $"\"{name}\":{AnyValue()}"))}}}";

        string AnyValue() => depth > 0 && random.Next(4) == 0 ? AnyObject(random, depth - 1) : random.GetItems(Scalars, 1)[0];
    }
}
