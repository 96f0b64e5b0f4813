using System.Collections.Immutable;
using System.ComponentModel.DataAnnotations.Schema;
using System.Text.Json.Serialization;
using GossipCluster.Client;

namespace GossipCluster.Offline.Tests.EditPairs;

/// <summary>The classes and their changes. A change does nothing if its target is gone, so any two can run in either order.</summary>
/// <remarks>For the oracle, the names of sets end in <c>Set</c>, and a computed member is named <c>Total</c>.</remarks>
internal static class Subjects
{
    private enum State
    {
        Open,
        Taken,
        Done,
    }

    public static Subject[] All { get; } = [Values(), Lists(), Collections(), Immutables(), Derived()];

    private static Subject<Job> Values() => new Subject<Job>(() => new())
        .Do("stock", (x, _) => x.Stock--)
        .Do("stock", (x, n) => x.Stock *= n + 1)
        .Do("hours/+", (x, n) => x.Hours += 1.25m * n)
        .Do("state", (x, n) => x.State = (State)n)
        .Do("due", (x, n) => x.Due = x.Due.AddDays(n))
        .Do("photo", (x, n) => x.Photo[n]++)
        .Do("note", (x, n) => x.Remark += $"é\"{n}")
        .Do("note", (x, _) => x.Remark = null)
        .Do("price", (x, n) => x.Price = new(16_000 + n, $"JPY{n}"))
        .Do("price/amount", (x, n) => x.Price = new(120 + n, "EUR"))
        .Do("size/width", (x, n) => x.Size = x.Size with { Width = 10 + n })
        .Do("size/height", (x, n) => x.Size = x.Size with { Height = 10 + n })
        .Do("span", (x, n) => x.Span = new(n, 9))
        .Do("span", (x, n) => x.Span = new(0, n))
        .Do("spot", (x, n) => x.Spot = new(n, 0))
        .Do("spot", (x, n) => x.Spot = new(0, n))
        .Do("discount/value", (x, n) => x.Discount = new Fixed(90 + n))
        .Do("discount", (x, n) => x.Discount = new Percent(10, Cap: n))
        .Do("home/city", (x, n) => x.Home?.City = $"city {n}")
        .Do("home/floor", (x, n) => x.Home?.Floor = n)
        .Do("home", (x, _) => x.Home = null)
        .Do("site", (x, n) => x.Site = new() { City = $"site {n}" })
        .Do("site", (x, n) => x.Site = new() { City = $"tower {n}", Floor = n });

    private static Subject<Checklist> Lists() => new Subject<Checklist>(() => new())
        .Do("lines/1/count", (x, n) => x.Line(1)?.Count += n)
        .Do("lines/3/count", (x, n) => x.Line(3)?.Count += n)
        .Do("lines/3/note", (x, n) => x.Line(3)?.Note = $"note {n}")
        .Do("lines/3/hours/+", (x, n) => x.Line(3)?.Hours += 0.5m * n)
        .Do("lines/3/tags/+", (x, n) => x.Line(3)?.Tags.Add($"tag {n}"))
        .Do("lines/3/tags/a", (x, _) => x.Line(3)?.Tags.Remove("a"))
        .Do("lines/3", (x, _) => x.Lines.RemoveAll(line => line.Id == 3))
        .Do("lines/5", (x, _) => x.Lines = [.. x.Lines.Where(line => line.Id != 5)])
        .Do("lines/+", (x, n) => x.Lines.Add(new() { Id = 10 + n }))
        .Do("lines/+", (x, n) => x.Lines.Insert(0, new() { Id = 20 + n }))
        .Do("lines/+", (x, n) => x.Lines.Insert(Math.Max(0, x.Lines.FindIndex(line => line.Id == 6)), new() { Id = 30 + n }))
        .Do("lines/3/position", (x, _) => x.Lines = [.. x.Lines.OrderBy(line => line.Id == 3)])
        .Do("lines/4/position", (x, _) => x.Lines = [.. x.Lines.OrderBy(line => line.Id != 4)])
        .Do("lines/order", (x, _) => x.Lines.Sort((a, b) => b.Id - a.Id))
        .Do("lines", (x, _) => x.Lines.Clear())
        .Do("words/+", (x, _) => x.Words.Add("again"))
        .Do("words/a", (x, _) => x.Words.Remove("a"))
        .Do("words/a", (x, _) => x.Words.RemoveAll(word => word == "a"))
        .Do("words/b", (x, _) => x.Words.Remove("b/~#2"))
        .Do("visits/Ulm/floor", (x, n) => x.Visits.Find(visit => visit.City == "Ulm")?.Floor = n)
        .Do("visits/Rom/floor", (x, n) => x.Visits.Find(visit => visit.City == "Rom")?.Floor = n)
        .Do("visits/Ulm", (x, _) => x.Visits.RemoveAll(visit => visit.City == "Ulm"));

    private static Subject<Depot> Collections() => new Subject<Depot>(() => new())
        .Do("tagSet/+", (x, n) => x.TagSet.Add($"tag {n}"))
        .Do("tagSet/+", (x, _) => x.TagSet.Add("same"))
        .Do("tagSet/a", (x, _) => x.TagSet.Remove("a"))
        .Do("sortedSet/+", (x, n) => x.SortedSet.Add(10 + n))
        .Do("sortedSet/10", (x, _) => x.SortedSet.Remove(10))
        .Do("counts/tea", (x, n) => x.Counts["tea"] = x.Counts.GetValueOrDefault("tea") + n)
        .Do("counts/Tea", (x, n) => x.Counts["Tea"] = x.Counts.GetValueOrDefault("Tea") + n)
        .Do("counts/+", (x, n) => x.Counts[$"~={n}/"] = n)
        .Do("counts/tea", (x, _) => x.Counts.Remove("tea"))
        .Do("shelves/1/+", (x, n) => x.Shelves[1] = [.. x.Shelves.GetValueOrDefault(1, []), $"box {n}"])
        .Do("shelves/1/a", (x, _) => x.Shelves.GetValueOrDefault(1)?.Remove("a"))
        .Do("shelves/1", (x, _) => x.Shelves.Remove(1))
        .Do("numbers/+", (x, n) => x.Numbers = [.. x.Numbers, n + 0.1])
        .Do("numbers/5", (x, _) => x.Numbers = [.. x.Numbers.Where(number => number < 5)])
        .Do("waiting/+", (x, n) => x.Waiting.Enqueue(n))
        .Do("waiting/first", (x, _) => x.Waiting.Dequeue())
        .Do("undo/+", (x, n) => x.Undo.Push(n))
        .Do("undo/top", (x, _) => x.Undo.Pop())
        .Do("slots/#0", (x, n) => x.Slots[0] += n)
        .Do("slots/#2", (x, n) => x.Slots[2] += n)
        .Do("grid/#0/#0", (x, n) => x.Grid[0][0] = n)
        .Do("grid/#0/#1", (x, n) => x.Grid[0][1] = n)
        .Do("grid/#1/#1", (x, n) => x.Grid[1][1] = n)
        .Do("extras", (x, n) => x.Extras = [.. x.Extras ?? [], n])
        .Do("log/+", (x, n) => x.Log.Add($"entry {n}"));

    private static Subject<Cart> Immutables() => new Subject<Cart>(() => new())
        .With("items/1/count", (x, n) => x.Change(1, item => item with { Count = item.Count + n }))
        .With("items/2/count", (x, n) => x.Change(2, item => item with { Count = item.Count + n }))
        .With("items/2/price", (x, n) => x.Change(2, item => item with { Price = new(500 + n, $"JPY{n}") }))
        .With("items/2/price/amount", (x, n) => x.Change(2, item => item with { Price = new(50 + n, "EUR") }))
        .With("items/2", (x, _) => x with { Items = x.Items.RemoveAll(item => item.Id == 2) })
        .With("items/+", (x, n) => x with { Items = x.Items.Add(new(10 + n, 1, new(1, "EUR"))) })
        .With("wishes/tea/count", (x, n) => x with { Wishes = [.. x.Wishes.Select(one => one.Name == "tea" ? new("tea", n) : one)] })
        .With("wishes/rice", (x, _) => x with { Wishes = x.Wishes.RemoveAll(wish => wish.Name == "rice") })
        .With("wishes/tea", (x, _) => x with { Wishes = x.Wishes.RemoveAll(wish => wish.Name == "tea") })
        .With("codeSet/+", (x, n) => x with { CodeSet = x.CodeSet.Add($"code {n}") })
        .With("codeSet/a", (x, _) => x with { CodeSet = x.CodeSet.Remove("a") })
        .With("notes/+", (x, n) => x with { Notes = x.Notes.SetItem(10 + n, "new") })
        .With("notes/1", (x, n) => x with { Notes = x.Notes.SetItem(1, $"note {n}") })
        .With("notes/1", (x, _) => x with { Notes = x.Notes.Remove(1) })
        .With("offers/+", (x, n) => x with { Offers = [.. x.Offers, new Fixed(n)] })
        .With("offers/percent", (x, _) => x with { Offers = [.. x.Offers.OfType<Fixed>()] });

    private static Subject<Paper> Derived() => new Subject<Paper>(() => new Invoice())
        .Do("fee", (x, n) => x.Fee += n)
        .Do("lines/1/count", (x, n) => ((Invoice)x).Lines[0].Count += n)
        .Do("lines/2", (x, _) => ((Invoice)x).Lines.RemoveAll(line => line.Id == 2))
        .Do("lines/+", (x, n) => ((Invoice)x).Lines.Add(new() { Id = 10 + n }));

    private sealed class Job
    {
        public int Stock { get; set; } = 10;
        [Sum]
        public decimal Hours { get; set; } = 0.5m;
        [JsonConverter(typeof(JsonStringEnumConverter))]
        public State State { get; set; }
        public DateOnly Due { get; set; } = new(2030, 1, 1);
        public byte[] Photo { get; set; } = [1, 2, 3];
        [JsonPropertyName("note")]
        public string? Remark { get; set; } = "new";
        public Money Price { get; set; } = new(100, "EUR");
        public Size Size { get; set; } = new(1, 1);
        public Period Span { get; set; } = new(0, 9);
        public Spot Spot { get; set; } = new(0, 0);
        public Discount Discount { get; set; } = new Fixed(10);
        public Address? Home { get; set; } = new();
        public Address? Site { get; set; }
    }

    private sealed class Checklist
    {
        public List<Line> Lines { get; set; } = [.. Enumerable.Range(1, 7).Select(id => new Line { Id = id })];
        public List<string> Words { get; set; } = ["a", "b/~#2", "a", "c"];
        public List<Address> Visits { get; set; } = [new(), new() { City = "Rom" }];

        public Line? Line(int id) => Lines.Find(line => line.Id == id);
    }

    private sealed class Depot
    {
        public HashSet<string> TagSet { get; set; } = ["a", "b"];
        public SortedSet<int> SortedSet { get; set; } = [10, 20];
        public Dictionary<string, int> Counts { get; set; } = new(StringComparer.Ordinal) { ["tea"] = 5 };
        public Dictionary<int, List<string>> Shelves { get; set; } = new() { [1] = ["a", "b"] };
        public double[] Numbers { get; set; } = [5.5, 1e-7];
        public Queue<int> Waiting { get; set; } = new([7, 8, 9]);
        public Stack<int> Undo { get; set; } = new([7, 8, 9]);
        public int[] Slots { get; set; } = [0, 0, 0];
        public int[][] Grid { get; set; } = [[0, 0], [0, 0]];
        public List<int>? Extras { get; set; }
        public List<string> Log { get; } = ["opened"];
    }

    private sealed record Cart
    {
        public ImmutableList<Item> Items { get; init; } = [new(1, 1, new(3, "EUR")), new(2, 1, new(4, "EUR"))];
        public ImmutableArray<Wish> Wishes { get; init; } = [new("rice", 9), new("tea", 9)];
        public ImmutableHashSet<string> CodeSet { get; init; } = ["a", "b", "c"];
        public ImmutableDictionary<int, string> Notes { get; init; } = ImmutableDictionary<int, string>.Empty.Add(1, "old");
        public IReadOnlyList<Discount> Offers { get; init; } = [new Percent(5, 5), new Fixed(5)];

        public Cart Change(int id, Func<Item, Item> change) =>
            this with { Items = Items.ConvertAll(item => item.Id == id ? change(item) : item) };
    }

    [JsonDerivedType(typeof(Invoice), "invoice")]
    private abstract class Paper
    {
        public int Fee { get; set; }
    }

    private sealed class Invoice : Paper
    {
        public List<Line> Lines { get; set; } = [new() { Id = 1 }, new() { Id = 2 }];
        public int Total => Fee + Lines.Sum(line => line.Count);
    }

    private sealed class Line
    {
        public int Id { get; init; }
        public int Count { get; set; } = 1;
        public string? Note { get; set; }
        [Sum]
        public decimal Hours { get; set; }
        public List<string> Tags { get; set; } = ["a", "b"];
    }

    private sealed class Address
    {
        public string City { get; set; } = "Ulm";
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public int? Floor { get; set; }
    }

    private sealed record Item(int Id, int Count, Money Price);

    private sealed record Wish(string Name, int Count);

    private sealed record Money(decimal Amount, string Currency);

    private readonly record struct Size(int Width, int Height);

    [Whole]
    private sealed record Period(int From, int To);

    [ComplexType]
    private sealed record Spot(int East, int North);

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
    [JsonDerivedType(typeof(Fixed), "fixed")]
    [JsonDerivedType(typeof(Percent), "percent")]
    private abstract record Discount(int Value);

    private sealed record Fixed(int Value) : Discount(Value);

    private sealed record Percent(int Value, int Cap) : Discount(Value);
}
