using static GossipCluster.Offline.Tests.Laws.TraitChange;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>What generated classes are made of.</summary>
internal static class Traits
{
    /// <summary>The types that members use. In the older version, the text between <c>«</c> and <c>»</c> is left out.</summary>
    public const string Types = """
        public record Guest(string Name, int Age) { «public string? Allergy { get; set; }» }
        public class Card { public int Id { get; set; } public int Size { get; set; } «public string? Photo { get; set; }» }
        public enum State { Open, [JsonStringEnumMemberName("in-progress")] InProgress, Done }
        [JsonConverter(typeof(ShelfConverter))] public readonly record struct Shelf(int Number);
        public class ShelfConverter : JsonConverter<Shelf>
        {
            public override Shelf Read(ref Utf8JsonReader r, Type t, JsonSerializerOptions o) => new(r.GetInt32());
            public override void Write(Utf8JsonWriter w, Shelf s, JsonSerializerOptions o) => w.WriteNumberValue(s.Number);
            public override Shelf ReadAsPropertyName(ref Utf8JsonReader r, Type t, JsonSerializerOptions o) =>
                new(int.Parse(r.GetString()!));
            public override void WriteAsPropertyName(Utf8JsonWriter w, Shelf s, JsonSerializerOptions o) =>
                w.WritePropertyName($"{s.Number:D6}");
        }
        public class Cents : JsonConverter<decimal>
        {
            public override decimal Read(ref Utf8JsonReader r, Type t, JsonSerializerOptions o) => r.GetDecimal() / 100;
            public override void Write(Utf8JsonWriter w, decimal d, JsonSerializerOptions o) => w.WriteNumberValue((long)(d * 100));
        }
        """;

    private const string AsText = "[JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)]";

    public static IReadOnlyList<Trait> All { get; } = [.. Numbers(), .. Texts(), .. Logic(), .. Dictionaries(), .. Objects()];

    private static Trait[] Numbers() =>
    [
        new("number", "public int Count { get; SET; } = 3;", "h.Count", Set("Count", "v % 4"), Add("Count", "int", "v % 5 - 2"))
        {
            Conditions = ["h.Count == v % 4", "h.Count > v % 4"],
        },
        new("new member", "public long Level { get; SET; } = 2;", "h.Level", Set("Level", "v % 3"), Add("Level", "long", "1"))
        {
            OlderMembers = string.Empty,
            Conditions = ["h.Level == v % 3", "(h.Level & 2) != 0"],
        },
        new("unsigned", "public uint Left { get; SET; }", "h.Left", Set("Left", "(uint)v % 2"), Add("Left", "uint", "-1")),
        new("byte", "public byte Shade { get; SET; }", "h.Shade", Set("Shade", "(byte)v"), Add("Shade", "byte", "100")),
        new("number as text", $"{AsText} public int Seats {{ get; SET; }}", "h.Seats", Set("Seats", "v"), Add("Seats", "int", "2")),
        new(
            "scaled number", "[JsonConverter(typeof(Cents))] public decimal Fee { get; SET; }", "h.Fee",
            Set("Fee", "v / 4m"), Add("Fee", "decimal", "1.5m")),
        new("sum", "[Sum] public decimal Hours { get; SET; }", "h.Hours", Add("Hours", "decimal", "v / 4m")) { Merges = true },
        new(
            "sum from null", "[Sum] public int? Pieces { get; SET; }", "h.Pieces",
            Run(string.Empty), Assign("Pieces", "(h.Pieces ?? 0) + v"))
        {
            Merges = true,
        },
        new("sum of times", "[Sum] public TimeSpan Spent { get; SET; }", "h.Spent", Assign("Spent", "h.Spent + TimeSpan.FromTicks(v)"))
        {
            Merges = true,
        },
        new(
            "unique with a default", "public int Floor { get; SET; } public int Room { get; SET; }", "h.Floor, h.Room",
            Set("Room", "v % 2 + 1"), Set("Floor", "v % 2"))
        {
            OlderMembers = "public int Room { get; SET; }",
            Conditions = ["h.Floor < h.Room"],
            Unique = ["h.Floor", "h.Room"],
        },
    ];

    private static Trait[] Texts() =>
    [
        new("name", "public string Name { get; SET; } = \"\";", "h.Name", Set("Name", "Word(v)"))
        {
            Conditions =
            [
                "h.Name == Word(v)", "h.Name.ToLower() == Word(v).ToLower()", "h.Name.Trim().Length > v % 6",
                "h.Name.Contains(Word(v).Substring(1), StringComparison.OrdinalIgnoreCase)", "SearchText.Of(h.Name).Matches(Word(v))",
            ],
        },
        new("subject", "public string Subject { get; SET; } = \"\";", "h.Subject", Set("Subject", "Heading(v)"))
        {
            Conditions = ["h.Subject.StartsWith(Heading(v).Substring(0, 13), StringComparison.Ordinal)", "h.Subject == Heading(v)"],
        },
        new("note", "public string? Note { get; SET; } = \"none\";", "h.Note", Set("Note", "v % 2 == 0 ? null : Word(v)"))
        {
            Conditions = ["h.Note == null"],
        },
        new("flag", "public bool IsBlocked { get; SET; }", "h.IsBlocked", Set("IsBlocked", "v % 2 == 0"))
        {
            Conditions = ["!h.IsBlocked"],
        },
        new("time", "public DateTimeOffset Placed { get; SET; }", "h.Placed.UtcTicks", Set("Placed", "Moment(v)"))
        {
            Conditions = ["h.Placed >= Moment(v)", "h.Placed.Date <= Moment(v).Date"],
        },
    ];

    private static Trait[] Logic() =>
    [
        new("trimming setter", "public string Title { get; SET => field = value.Trim(); } = \"\";", "h.Title", Set("Title", "$\" {v} \""))
        {
            Conditions = ["h.Title.StartsWith(\" \", StringComparison.Ordinal)"],
        },
        new("hashing setter", "public string Code { get; SET => field = Hash(value); } = \"\";", "h.Code", Set("Code", "Word(v)")),
        new(
            "setter of two members",
            """
            public string Email { get; SET { field = value; Normal = value.ToUpperInvariant(); } } = "";
            public string Normal { get; private set; } = "";
            """,
            "h.Email, h.Normal", Set("Email", "Word(v)")),
        new(
            "checking setter", "public int Rank { get; SET => field = value < 0 ? throw new ArgumentException() : value; }", "h.Rank",
            Set("Rank", "v % 2"), Add("Rank", "int", "-1")),
        new(
            "unique computed member", "public string User { get; SET; } = \"\"; public string Login => User.ToUpperInvariant();", "h.User",
            Set("User", "Word(v)"))
        {
            Conditions = ["h.Login == Word(v).ToUpperInvariant()"],
            Unique = ["h.Login"],
        },
        new(
            "computed number", "public int Net { get; SET; } public int Gross => 2 * Net;", "h.Net",
            Set("Net", "v % 3"), Add("Net", "int", "1"))
        {
            Conditions = ["h.Gross > v % 4"],
        },
        new(
            "clock", "public DateTimeOffset Ends { get; SET; } public bool HasEnded => Ends < DateTimeOffset.UtcNow;", "0",
            Assign("Ends", "Soon()"))
        {
            Conditions = ["!h.HasEnded"],
        },
        new(
            "setter with a history",
            """
            public string Stage { get; SET { field = value; Stages.Add(value); } } = "";
            public List<string> Stages { get; SET; } = [];
            """,
            "h.Stage, h.Stages", Set("Stage", "Word(v)")),
        new(
            "clamping setter", "public int Volume { get; SET => field = Math.Clamp(value, 0, 9); }", "h.Volume",
            Set("Volume", "v % 12"), Add("Volume", "int", "v % 7 - 3")),
        new("random default", "public Guid Token { get; SET; } = Guid.NewGuid();", "0", Run(string.Empty)) { OlderMembers = string.Empty },
        Upgrade("Price", "Schema", mark: string.Empty),
        Upgrade("Cost", "CostVersion", mark: string.Empty),
        Upgrade("Balance", "Unit", mark: "[Sum]") with { Merges = true, Changes = [Add("Balance", "int", "v % 9")] },
        Renamed("Quantity", "Stock"),
        Renamed("Weight", "Mass"),
    ];

    private static Trait Upgrade(string member, string marker, string mark) => new(
        $"upgrade of {member}", $"{mark} public int {member} {{ get; set; }} public int {marker} {{ get; set; }}", $"h.{member}",
        Set(member, "v"), Add(member, "int", "1"))
    {
        OlderMembers = $"{mark} public int {member} {{ get; set; }}",
        AfterRead = $"if ({marker} == 0) ({member}, {marker}) = ({member} * 100, 1);",
        Converts = true,
    };

    private static Trait Renamed(string member, string former) => new(
        $"{member} was {former}", $"public int {member} {{ get; set; }} public int {former} {{ set => {member} = value; }}", $"h.{member}",
        Set(member, "v"), Add(member, "int", "-1"))
    {
        OlderMembers = $"public int {former} {{ get; set; }}",
        OlderFill = Set(former, "v"),
        Converts = true,
    };

    private static Trait[] Dictionaries() =>
    [
        Counts("string", "Word(v % 3)"),
        Counts("State", "(State)(v % 3)"),
        Counts("Shelf", "new Shelf(v % 2)"),
        Counts("bool", "v % 2 == 0"),
        Counts("DateOnly", "new DateOnly(2027, 1, v % 2 + 1)"),
        new(
            "moved entry",
            "public Dictionary<int, int> Depot { get; SET; } = []; public Dictionary<int, int> Van { get; SET; } = [];", "h.Depot, h.Van",
            Run("h.Depot[1] = v;"),
            Run("if (h.Depot.Remove(1, out var taken)) h.Van[1] = taken;")),
    ];

    private static Trait Counts(string type, string key) => new(
        $"{type} keys", $"public Dictionary<{type}, int> By{type} {{ get; SET; }} = [];", $"h.By{type}",
        Run($"h.By{type}[{key}] = v;", $"Set(x => h.By{type}[{key}], v)"),
        Run($"h.By{type}[{key}] = h.By{type}.GetValueOrDefault({key}) + 1;", $"Increment(x => h.By{type}[{key}], 1)"),
        Run($"h.By{type}.Remove({key});", $"Remove(x => h.By{type}[{key}])"))
    {
        Conditions = [$"h.By{type}.ContainsKey({key})"],
    };

    private static Trait[] Objects() =>
    [
        new(
            "list", "public List<string> Tags { get; SET; } = [];", "h.Tags",
            Run("h.Tags.Add(Word(v));", "Append(x => h.Tags, Word(v))"),
            Run("h.Tags.Insert(0, Word(v));", "Prepend(x => h.Tags, Word(v))"),
            Run("h.Tags.RemoveAll(tag => tag == Word(v));", "RemoveAll(x => h.Tags, tag => tag == Word(v))"),
            Run("h.Tags.Reverse();"))
        {
            Conditions = ["h.Tags.Contains(Word(v))", "h.Tags.Count > v % 3"],
        },
        new(
            "set", "public HashSet<int> Codes { get; SET; } = [1];", "h.Codes.Order()",
            Run("h.Codes.Add(v % 4);", "Append(x => h.Codes, v % 4)"), Run("h.Codes.Remove(v % 4); h.Codes.Add(v);")),
        new(
            "cards", "public List<Card> Open { get; SET; } = []; public List<Card> Done { get; SET; } = [];",

            // Two sides that add to an empty list may get either order.
            "h.Open.OrderBy(card => card.Id), h.Done",
            Run("h.Open.Add(new() { Id = v, Size = 1 }); «h.Open[^1].Photo = Word(v);»"),
            Run("if (h.Open.Count > 0) { h.Done.Add(h.Open[0]); h.Open.RemoveAt(0); }"),
            Run("if (h.Open.Count > 0) h.Open[0].Size = v;"),
            Run("if (h.Done.Count > 0) { h.Open.Insert(0, h.Done[0]); h.Open[0].Size++; h.Done.RemoveAt(0); }"))
        {
            Merges = true,
        },
        new(
            "seats", "public Guest Window { get; SET; } = new(\"ann\", 1); public Guest Aisle { get; SET; } = new(\"bob\", 2);",
            "h.Window, h.Aisle",
            Run("«h.Window.Allergy = $\"{v}\"; h.Aisle.Allergy = Word(v);»"),
            Assign("Window", "h.Aisle, Aisle = h.Window"),
            Assign("Window", "h.Window with { Age = -v }"),
            Set("Aisle", "new Guest($\"guest {v}\", v + 2)")),
    ];
}
