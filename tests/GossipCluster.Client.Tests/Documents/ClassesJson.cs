using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text.Json.Serialization;

namespace GossipCluster.Client.Tests.Documents;

[JsonSerializable(typeof(Animal)), JsonSerializable(typeof(Box<List<Pet>>)), JsonSerializable(typeof(Box<Letter[]>))]
[JsonSerializable(typeof(Box<IAddressed>)), JsonSerializable(typeof(Box<(Point, Point?)>)), JsonSerializable(typeof(Account))]
[JsonSerializable(typeof(Invoice)), JsonSerializable(typeof(Wallet)), JsonSerializable(typeof(Assortment))]
[JsonSerializable(typeof(Ticket)), JsonSerializable(typeof(Folder)), JsonSerializable(typeof(System.Text.Json.JsonElement))]
[JsonSerializable(typeof(Box<ImmutableArray<int>>)), JsonSerializable(typeof(Offer)), JsonSerializable(typeof(Debt))]
internal sealed partial class ClassesJson : JsonSerializerContext;

internal sealed record Box<T>(T Value);

[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind"), JsonDerivedType(typeof(Dog), "dog"), JsonDerivedType(typeof(Cat))]
internal abstract record Animal;

internal abstract record Pet : Animal;

internal sealed record Dog(int Tricks) : Pet;

internal sealed record Cat(int Lives) : Pet;

internal interface IAddressed
{
    string To { get; }
}

internal record Letter(string To) : IAddressed;

internal sealed record Parcel(string To, int Grams) : Letter(To);

internal readonly struct Point(int x, int y)
{
    public readonly int X = x;

    public int Y { get; } = y;
}

internal sealed class Account
{
    private static readonly List<string> StandardRoles = ["user"];

    private readonly List<int> _payments = [];
    private readonly Stack<int> _undo = [];
    private List<int>? _history;
    private int _last;

    public Account(string name) => Owner = name;

    private Account()
    {
    }

    public Guid Id { get; } = Guid.NewGuid();

    public string? Owner { get; }

    public int Balance { get; private set; }

    public int Last => _last;

    public ReadOnlyCollection<int> Payments => _payments.AsReadOnly();

    public IReadOnlyList<int> History => _history ??= [];

    public IEnumerable<int> Undo => _undo;

    public List<string> Tags { get; } = ["a"];

    public List<string> Labels { get; set; } = ["x"];

    public HashSet<int> Days { get; } = [1];

    public Dictionary<int, int> Limits { get; } = [];

    public IReadOnlyList<string> Roles { get; } = StandardRoles;

    public Shelf Shelf { get; } = new();

    public IComparer<string> Order { get; } = StringComparer.Ordinal;

    public void Pay(int amount)
    {
        _payments.Add(amount);
        _undo.Push(amount);
        _history = [.. History, amount];
        _last = amount;
        Balance += amount;
    }
}

internal sealed class Shelf
{
    public int Stock { get; set; } = 10;

    public int Sold { get; set; }

    public string? Unit { get; init; } = "kg";
}

internal sealed record Invoice(int[] Prices)
{
    private string? _text;

    public int Total { get; } = Prices.Sum();

    public int Count => Prices.Length;

    public string Text => _text ??= string.Join('+', Prices);

    public DateTime Day { get; } = DateTime.Today;

    public TimeSpan Age => DateTime.Now - Day;

    public List<string> Notes { get; } = [];

    public int Tax { get; init; } = 19;
}

internal sealed class Wallet
{
    private readonly List<int> _log = [];
    private int _cents;

    public IReadOnlyList<int> Entries => _log.AsReadOnly();

    public int Sum => _log.Sum();

    public Folder Folder { get; set; } = new();

    public List<Folder> Files => Folder.Children;

    public decimal Euros => _cents / 100m;

    public void Add(int cents) => _cents += cents;
}

internal sealed class Assortment
{
    public Stack<int> Stack { get; } = [];

    public List<ImmutableStack<int>> Stacks { get; set; } = [];

    public HashSet<string> Names { get; set; } = new(StringComparer.OrdinalIgnoreCase) { "z" };

    public Dictionary<string, int> Counts { get; init; } = new(StringComparer.OrdinalIgnoreCase);

    public ImmutableDictionary<string, int> Fixed { get; set; } = ImmutableDictionary.Create<string, int>(StringComparer.OrdinalIgnoreCase);

    public SortedSet<Letter> Letters { get; set; } = new(Comparer<Letter>.Create((one, other) => string.CompareOrdinal(other.To, one.To)));

    public IReadOnlySet<string>? Set { get; set; }

    public ReadOnlyCollection<string>? View { get; set; }

    public ReadOnlyDictionary<string, string>? Map { get; set; }

    public FrozenSet<string>? Frozen { get; set; }

    public ImmutableArray<int> Array { get; private set; } = [];

    public Queue<int> Queue { get; } = [];

    public object? Any { get; set; }
}

internal sealed record Ticket(int Size = 5)
{
    public string State { get; set; } = "open";

    public int Left { get; set; } = Size;

    public Guid Id { get; set; } = Guid.NewGuid();

    public DateOnly Due { get; set; } = DateOnly.FromDateTime(DateTime.Today.AddYears(2));

    public int Month { get; set; } = DateTime.Today.Month;

    public long Seconds { get; set; } = DateTimeOffset.UtcNow.ToUnixTimeSeconds();

    public Letter Reply { get; set; } = new($"desk-{DateTime.Today.Year}");

    public bool IsOpen => State == "open";
}

internal sealed record Debt(int Total, int Paid)
{
    public int Open { get; } = Total - Paid;

    public int FirstTotal { get; } = Total;

#pragma warning disable CA1822 // A static member is not stored.
    public int Version => 2;
#pragma warning restore CA1822
}

internal sealed class Offer(int price)
{
    public string Password = "secret";

    public int Price { get; set; } = price;

    public int FirstCents { get; } = price * 100;

    public int Budget { get; set; }

    public bool IsOver => Price > Budget;

    [JsonIgnore]
    public Letter? Letter { get; set; }

    public string? To => Letter?.To;

    public List<IAddressed> Events { get; } = [];
}

internal sealed class Folder
{
    public Folder? Parent { get; set; }

    public List<Folder> Children { get; set; } = [];
}
