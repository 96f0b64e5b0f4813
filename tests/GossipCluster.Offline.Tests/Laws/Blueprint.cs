using System.Text.RegularExpressions;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>Where a document has the object with the traits.</summary>
internal enum Nesting
{
    Root,
    Member,
    Element,
    Entry,
    Subclass,
}

/// <summary>One generated class, which writes itself as C# in a newer and an older version.</summary>
/// <param name="Seed">Also seeds its histories.</param>
/// <param name="Kind">The keywords that declare it.</param>
/// <param name="Nesting">Its place.</param>
/// <param name="Options">The settings of the serializer, as arguments of the attribute of a context.</param>
/// <param name="Traits">Its members.</param>
internal sealed partial record Blueprint(int Seed, string Kind, Nesting Nesting, string Options, IReadOnlyList<Trait> Traits)
{
    private const string VersionMember = "«public int FormVersion { get; set; }»";

    private static readonly string[] AllOptions =
    [
        string.Empty,
        ", PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower",
        ", DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault",
        ", UseStringEnumConverter = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull",
    ];

    private string Path => Nesting switch
    {
        Nesting.Root => "x",
        Nesting.Member => "x.Part",
        Nesting.Element => "x.Parts.First(part => part.Id == 1)",
        Nesting.Entry => "x.Parts[\"a\"]",
        _ => "((Holder)x.Part)",
    };

    private bool IsImmutable => Kind != "class";

    [GeneratedRegex("«[^»]*»", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex OnlyNewer { get; }

    [GeneratedRegex(@"\bh\.", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex UseOfHolder { get; }

    public static Blueprint Of(int seed)
    {
        var random = new Random(seed);
        var nesting = (Nesting)random.Next(5);
        string[] kinds = ["class", "record", nesting is Nesting.Root or Nesting.Subclass ? "class" : "record struct"];
        var kind = random.GetItems(kinds, 1)[0];
        var traits = random.GetItems([.. Laws.Traits.All], random.Next(2, 7)).Distinct();
        return new Blueprint(seed, kind, nesting, AllOptions[random.Next(AllOptions.Length)], [.. traits]);
    }

    public static string Newer(string code) => code.Replace("«", string.Empty).Replace("»", string.Empty);

    public static string Older(string code) => OnlyNewer.Replace(code, string.Empty);

    public override string ToString() => $"seed {Seed}, {Kind} as {Nesting}{Options}: {string.Join(", ", Traits.Select(one => one.Name))}";

    public string ToSource(string name) => $$"""
        namespace Newer.{{name}}
        {
            {{Newer(Declarations(Traits.Select(trait => trait.Members), ReadCallback()))}}
            [JsonSourceGenerationOptions(JsonSerializerDefaults.Web{{Options}})]
            [JsonSerializable(typeof(Document))]
            public partial class {{name}}Json : JsonSerializerContext;

            public static class Entry
            {
                public static GeneratedClass Create() => new GeneratedClass<Document, Older.{{name}}.Document>
                {
                    Context = {{name}}Json.Default,
                    Create = v => Parts.On(new Document(), h => { {{Newer(NewerFills())}} return h; }),
                    CreateOlder = Older.{{name}}.Entry.Create,
                    Show = x => { var h = {{Path}}; return Show({{string.Join(", ", Traits.Select(trait => trait.Shown))}}); },
                    Version = x => x.FormVersion,
                    Changes = [{{string.Join(",\n", Traits.SelectMany(trait => trait.Changes.Select(one => ChangeOf(trait, one, name))))}}],
                    Conditions = [{{string.Join(",\n", Conditions())}}],
                    Unique = [{{string.Join(", ", UniqueMembers())}}],
                };
            }
        }

        namespace Older.{{name}}
        {
            {{Older(Declarations(Traits.Select(trait => trait.OlderMembers ?? trait.Members), callback: null))}}
            public static class Entry
            {
                public static Document Create(int v) => Parts.On(new Document(), h => { {{Older(OlderFills())}} return h; });
            }
        }
        """;

    private static string Literal(string text) => $"\"\"\"\n{text}\n\"\"\"";

    private static bool IsInOlder(Trait trait, TraitChange change) =>
        trait.OlderMembers is null || trait.OlderMembers.Contains($" {change.Member ?? "?"} ", StringComparison.Ordinal);

    private string? ReadCallback()
    {
        var statements = string.Concat(Traits.Select(trait => trait.AfterRead));
        return statements.Length == 0 ? null : $"public void OnDeserialized() {{ {statements} }}";
    }

    private string Declarations(IEnumerable<string> members, string? callback)
    {
        var name = Nesting == Nesting.Root ? "Document" : "Holder";
        string?[] bases = [Nesting == Nesting.Subclass ? "Base" : null, callback is null ? null : "IJsonOnDeserialized"];
        var inherits = bases.Any(one => one is not null) ? $": {string.Join(", ", bases.OfType<string>())}" : null;
        var (part, place) = Nesting switch
        {
            Nesting.Root => (null, "x"),
            Nesting.Member => ("Holder Part { get; set; } = new();", "x.Part"),
            Nesting.Element => ("List<Holder> Parts { get; set; } = [new() { Id = 1 }];", "x.Parts[0]"),
            Nesting.Entry => ("Dictionary<string, Holder> Parts { get; set; } = new() { [\"a\"] = new() };", "x.Parts[\"a\"]"),
            _ => ("Base Part { get; set; } = new Holder();", "x.Part"),
        };
        return $$"""
            public {{Kind}} {{name}} {{inherits}}
            {
                public {{name}}() { }
                public int Id { get; set; }
                {{(Nesting == Nesting.Root ? VersionMember : null)}}
                {{string.Join('\n', members).Replace("SET", IsImmutable ? "init" : "set")}}
                {{callback}}
            }
            {{(Nesting == Nesting.Subclass ? $"[JsonDerivedType(typeof(Holder), \"holder\")] public abstract {Kind} Base;" : null)}}
            {{(part is null ? null : $"public class Document {{ public {part} {VersionMember} }}")}}
            public static class Parts
            {
                public static Document On(Document x, Func<{{name}}, {{name}}> change)
                {
                    {{place}} = change(({{name}}){{place}});
                    return x;
                }
            }
            """;
    }

    /// <summary>An application gives a new object the version that reads give to old ones.</summary>
    private string NewerFills() =>
        (ReadCallback() is null ? null : "h.OnDeserialized();") + string.Concat(Traits.Select(trait => Statement(trait.Changes[0])));

    private string OlderFills() => string.Concat(Traits
        .Where(trait => trait.OlderFill is not null || IsInOlder(trait, trait.Changes[0]))
        .Select(trait => Statement(trait.OlderFill ?? trait.Changes[0])));

    private string Statement(TraitChange change)
    {
        if (change.Member is null) return $"{{ {change.Code} }}";
        if (IsImmutable) return $"h = h with {{ {change.Member} = {change.Code} }};";

        // Like a "with", a second assignment in the code sees the old values.
        return change.Code.Split(", ") is [var first, var second] && second.Split(" = ") is [var other, var value]
            ? $"(h.{change.Member}, h.{other}) = ({first}, {value});"
            : $"h.{change.Member} = {change.Code};";
    }

    private string ChangeOf(Trait trait, TraitChange change, string name)
    {
        var statement = Statement(change);
        var isShared = IsInOlder(trait, change) && !Traits.Any(one => one.Converts) && Older(statement) == statement;
        var ofOlderTypes = statement
            .Replace("new Guest", "new Older.Guest")
            .Replace("new Shelf", "new Older.Shelf")
            .Replace("(State)", "(Older.State)");
        var older = isShared ? $"(x, v) => Older.{name}.Parts.On(x, h => {{ {ofOlderTypes} return h; }})" : "null";
        var update = change.Update is null ? "null" : $"(c, v) => c.{OnPath(change.Update)}";
        return $"new({Literal(trait.Name)}, {Literal(Newer(statement))}, (x, v) => Parts.On(x, h => {{ {Newer(statement)} return h; }}), "
            + $"{older}, {update})";
    }

    private IEnumerable<string> Conditions() =>
        from trait in Traits
        from condition in trait.Conditions
        let body = Nesting == Nesting.Element ? $"x.Parts.Any(h => {condition})" : OnPath(condition)
        select $"({Literal(trait.Name)}, v => x => {body})";

    private IEnumerable<string> UniqueMembers() => Nesting == Nesting.Element
        ? []
        : Traits.Select(trait => trait.Unique).FirstOrDefault(members => members.Length > 0, []).Select(one => $"x => {OnPath(one)}");

    private string OnPath(string code) => UseOfHolder.Replace(code, $"{Path}.");
}
