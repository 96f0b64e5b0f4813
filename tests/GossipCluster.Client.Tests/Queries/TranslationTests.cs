using System.Globalization;
using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Client.Queries;

namespace GossipCluster.Client.Tests.Queries;

/// <summary>What is refused, and the exact texts. The tests of the embedded node compare results with LINQ.</summary>
public sealed class TranslationTests
{
    private static readonly JsonSerializerOptions Options =
        new(JsonSerializerDefaults.Web) { TypeInfoResolver = new DefaultJsonTypeInfoResolver() };

    private static readonly QueryExpressions All = new(typeof(Item), DocumentJson.Of(Options));

    [Fact]
    public void What_could_give_a_wrong_result_is_refused_with_its_cure()
    {
        var cultured = new HashSet<string>(StringComparer.InvariantCulture) { "a" };
        var other = new Item();

        Refuses(x => x.Count == x.Code, "different forms");
        Refuses(x => x.Count + 1 == 2, "in a property");
        Refuses(x => (int)x.Price == 2, "type Decimal");
        Refuses(x => (byte)x.Count == 2, "type Int32");
        Refuses(x => x.Hidden == 1, "not stored");
        Refuses(x => x.Made.Year == 2030, "range");
        Refuses(x => x.Made > DateTime.UnixEpoch, "does not sort");
        Refuses(x => x.Length > TimeSpan.Zero, "does not sort");
        Refuses(x => x.Code > 9, "does not sort");
        Refuses(x => x.Fee == 1, "different texts");
        Refuses(x => x.Name.Contains('a', StringComparison.CurrentCulture), "OrdinalIgnoreCase");
        Refuses(x => x.Name.Equals("a", StringComparison.CurrentCultureIgnoreCase), "OrdinalIgnoreCase");
        Refuses(x => string.Compare(x.Name, "a", StringComparison.CurrentCulture) > 0, "CompareOrdinal");
        Refuses(x => cultured.Contains(x.Name), "OrdinalIgnoreCase");
        Refuses(x => Enumerable.Range(0, int.MaxValue).Contains(x.Count), "several queries");
        Refuses(x => x.Parts.Count(part => part.Count == 1) > 1, "in a property");
        Refuses(x => x.Parts[0].Count == 1, "Any");
        Refuses(x => x.Parts.First(part => part.Count == 1).Name == "a", "no stored member");
        Refuses(x => x.Parts.Any(part => x.Count == 1), "Move the rest out");
        Refuses(x => x.Parts.Contains(other), "one by one");
        Refuses(x => x.Headers["a"] == "b", "comparer");
        Refuses(x => x.Parts.Select(part => part.Name).Contains("a"), "into Any");
    }

    [Fact]
    public void Computed_values_keep_their_spelling_because_the_names_of_indexes_have_it()
    {
        Assert.Contains("""{"/count":{"above":{"member":"/price"}}}""", Where(x => x.Count > x.Price), StringComparison.Ordinal);
        Assert.Equal("""{"count(/parts)":{"above":1}}""", Where(x => x.Parts.Count > 1));
        Assert.Equal("""{"lower(/name)":{"contains":"q"}}""", Where(x => x.Name.Contains('q', StringComparison.OrdinalIgnoreCase)));
        Assert.Equal("""{"length(trim(/name))":9}""", Where(x => x.Name.Trim().Length == 9));
        Assert.Equal("""{"words(/name)":{"prefix":"qe"}}""", Where(x => SearchText.Of(x.Name).Matches("QÉ")));
    }

    [Fact]
    public void Orders_and_sums_need_a_stored_form_that_keeps_the_value()
    {
        Expression<Func<Item, object?>>[] members = [x => x.Code, x => x.Access, x => x.Length, x => x.Made, x => x.Parts];

        Assert.All(members, one => Assert.Throws<NotSupportedException>(() => (All with { Order = [new(one, false)] }).Translate([])));
        Assert.All(members, one => Assert.Throws<NotSupportedException>(() => (All with { Sum = one }).Translate([])));
    }

    [Fact]
    public void Values_are_written_as_the_member_is()
    {
        Assert.Equal("""{"/code":"7"}""", Where(x => x.Code == 7));
        Assert.Equal("""{"/length":"01:00:00"}""", Where(x => x.Length == TimeSpan.FromHours(1)));
        Assert.Equal("""{"/made":"01.01.1970"}""", Where(x => x.Made == DateTime.UnixEpoch));
        Assert.Equal("""{"or":[]}""", Where(x => x.Made == DateTime.UnixEpoch.AddHours(1)));
        Assert.Equal("""{"/access":{"in":["Read",1]}}""", Where(x => x.Access == FileAccess.Read));
        Assert.Equal("""{"/isFree":false}""", Where(x => !x.IsFree));
        Assert.Equal("""{"/sku":"tea"}""", Where(x => x.Sku == new Sku("tea")));
        Assert.Equal("""{"/size/width":{"above":1}}""", Where(x => x.Size!.Value.Width > 1));
    }

    /// <summary>With another name, an application that is upgraded would get each index twice.</summary>
    [Fact]
    public void The_names_of_indexes_stay_as_they_are()
    {
        Assert.Equal("/parts/name", DocumentIndex.On<Item>(x => x.Parts.Select(part => part.Name)).ToName(Options));
        Assert.Equal("(/name,desc(/price))", DocumentIndex.On<Item>(x => x.Name).ThenByDescending(x => x.Price).ToName(Options));
        Assert.Equal(
            """unique(lower(/name)) where {"and":[{"$key":{"prefix":"tool/"}},{"or":[{"/count":0},{"/count":{"missing":true}}]}]}""",
            DocumentIndex.On<Tool>(x => x.Name.ToLowerInvariant()).Where(x => x.Count == 0).Unique().ToName(Options));
    }

    [Fact]
    public void A_subclass_cannot_leave_the_prefix_of_its_base() =>
        Assert.Throws<InvalidOperationException>(() => DocumentIndex.On<Hammer>(x => x.Name).ToName(Options));

    private static string Where(Expression<Func<Item, bool>> predicate) =>
        QuerySyntax.RequestOf((All with { Predicates = [predicate] }).Translate([]))["where"]!.ToJsonString();

    private static void Refuses(Expression<Func<Item, bool>> predicate, string cure) =>
        Assert.Contains(cure, Assert.Throws<NotSupportedException>(() => Where(predicate)).Message, StringComparison.Ordinal);

    private record Item
    {
        public string Name { get; init; } = "";

        public int Count { get; init; }

        public decimal Price { get; init; }

        public bool IsFree => Price == 0;

        public TimeSpan Length { get; init; }

        public Sku Sku { get; init; }

        public Size? Size { get; init; }

        public List<Item> Parts { get; init; } = [];

        public Dictionary<string, string> Headers { get; init; } = new(StringComparer.OrdinalIgnoreCase);

        [JsonIgnore]
        public int Hidden { get; init; }

        [JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)]
        public int Code { get; init; }

        [JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)]
        public decimal Fee { get; init; }

        [JsonConverter(typeof(JsonStringEnumConverter<FileAccess>))]
        public FileAccess Access { get; init; }

        [JsonConverter(typeof(DayFirst))]
        public DateTime Made { get; init; }
    }

    [KeyPrefix("tool/")]
    private record Tool : Item;

    [KeyPrefix("hammer/")]
    private sealed record Hammer : Tool;

    private readonly record struct Size(int Width);

    [JsonConverter(typeof(SkuText))]
    private readonly record struct Sku(string? Text);

    private sealed class SkuText : JsonConverter<Sku>
    {
        public override Sku Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => new(reader.GetString());

        public override void Write(Utf8JsonWriter writer, Sku value, JsonSerializerOptions options) => writer.WriteStringValue(value.Text);
    }

    private sealed class DayFirst : JsonConverter<DateTime>
    {
        public override DateTime Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            DateTime.ParseExact(reader.GetString()!, "dd.MM.yyyy", CultureInfo.InvariantCulture);

        public override void Write(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString("dd.MM.yyyy", CultureInfo.InvariantCulture));
    }
}
