using System.Globalization;
using System.Text;
using System.Text.Json;
using GossipCluster.Json.Conditions.Words;

namespace GossipCluster.Json.Conditions;

/// <summary>Computes other values from a member. Unlike a stored computed property, the result is never stale.</summary>
/// <remarks>Null and a missing member stay as they are. Any other value that a function does not take gives no scalar.</remarks>
/// <param name="name">Its name in conditions and indexes.</param>
/// <param name="arguments">The text of its further arguments, each after a comma.</param>
internal abstract class ValueFunction(string name, string arguments = "") : IEquatable<ValueFunction>
{
    /// <summary>The UTF-16 code units of a string, as in C# and JavaScript.</summary>
    public static ValueFunction Length { get; } = new OfLength();

    /// <summary>The elements of an array, or the members of an object.</summary>
    public static ValueFunction Count { get; } = new OfCount();

    /// <summary>The powers of two in an integer. A negative one has its 64 bits in two's complement.</summary>
    public static ValueFunction Bits { get; } = new OfBits();

    /// <summary>The date of a time in its own offset, as text such as <c>2027-03-01</c>.</summary>
    public static ValueFunction Date { get; } = new OfDate();

    public string Name => name;

    public string Arguments => arguments;

    /// <summary>The members that it reads beside that of its operand.</summary>
    public virtual IReadOnlyList<IndexedMember> OtherMembers => [];

    public bool GivesWords => this is OfWords;

    public bool GivesNumbers => this is not (OfWords or OfDate);

    /// <summary>The number that a JSON object has for a string. A number stays as it is.</summary>
    /// <exception cref="FormatException">The text is no such object.</exception>
    public static ValueFunction Rank(string numbers) => new OfRank(numbers);

    /// <summary>The <see cref="TextWords"/> of the operand's member and of some others.</summary>
    public static ValueFunction WordsWith(IReadOnlyList<IndexedMember> others) => new OfWords(others);

    public static bool operator ==(ValueFunction? left, ValueFunction? right) => Equals(left, right);

    public static bool operator !=(ValueFunction? left, ValueFunction? right) => !Equals(left, right);

    public string Spell(string operand) => $"{name}({operand}{arguments})";

    /// <summary>Adds nothing for a value that it does not take.</summary>
    public abstract void AddValues(ReadOnlyMemory<byte> text, bool trims, List<byte[]> values);

    public bool Equals(ValueFunction? other) => other is not null && name == other.Name && Arguments == other.Arguments;

    public override bool Equals(object? obj) => Equals(obj as ValueFunction);

    public override int GetHashCode() => StringComparer.Ordinal.GetHashCode(name);

    private static byte[] ValueOf(ulong number) =>
        IndexValue.OfNumber(Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture)));

    private static string? StringIn(ReadOnlyMemory<byte> text) =>
        text.Span is [(byte)'"', ..] ? JsonText.FirstTokenOf(text.Span).GetString() : null;

    private sealed class OfLength() : ValueFunction("length")
    {
        public override void AddValues(ReadOnlyMemory<byte> text, bool trims, List<byte[]> values)
        {
            if (StringIn(text) is { } whole) values.Add(ValueOf((ulong)(trims ? whole.AsSpan().Trim() : whole).Length));
        }
    }

    private sealed class OfCount() : ValueFunction("count")
    {
        public override void AddValues(ReadOnlyMemory<byte> text, bool trims, List<byte[]> values)
        {
            if (!JsonText.IsArray(text.Span) && !JsonText.IsObject(text.Span)) return;

            var count = 0UL;
            var json = JsonText.FirstTokenOf(text.Span);
            for (; json.Read() && json.CurrentDepth > 0; json.Skip()) count++;
            values.Add(ValueOf(count));
        }
    }

    private sealed class OfBits() : ValueFunction("bits")
    {
        public override void AddValues(ReadOnlyMemory<byte> text, bool trims, List<byte[]> values)
        {
            if (!Int128.TryParse(text.Span, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)) return;

            for (var rest = ulong.CreateTruncating(number); rest != 0; rest &= rest - 1) values.Add(ValueOf(rest & ~(rest - 1)));
        }
    }

    private sealed class OfDate() : ValueFunction("date")
    {
        public override void AddValues(ReadOnlyMemory<byte> text, bool trims, List<byte[]> values)
        {
            if (StringIn(text) is { } time && TimeSpellings.DateOf(time) is { } date) values.Add(IndexValue.OfPrefix(date));
        }
    }

    private sealed class OfRank(string numbers) : ValueFunction("rank", $",{numbers}")
    {
        private readonly Dictionary<string, byte[]> _ranks = QueryJson.Read(numbers, RanksIn);

        public override void AddValues(ReadOnlyMemory<byte> text, bool trims, List<byte[]> values)
        {
            if (text.Span is [(byte)'-' or (>= (byte)'0' and <= (byte)'9'), ..]) values.Add(IndexValue.OfNumber(text.Span));
            else if (StringIn(text) is { } named && _ranks.TryGetValue(named, out var rank)) values.Add(rank);
        }

        private static Dictionary<string, byte[]> RanksIn(JsonElement json)
        {
            var ranks = new Dictionary<string, byte[]>(StringComparer.Ordinal);
            foreach (var member in QueryJson.MembersOf(json, "the second argument of rank"))
            {
                if (member.Value.ValueKind != JsonValueKind.Number) throw new FormatException($"the rank of '{member.Name}' is no number");
                ranks[member.Name] = IndexValue.OfNumber(Encoding.ASCII.GetBytes(member.Value.GetRawText()));
            }

            return ranks;
        }
    }

    private sealed class OfWords(IReadOnlyList<IndexedMember> others)
        : ValueFunction("words", string.Concat(others.Select(member => $",{PartReader.Spell(member.Identity)}")))
    {
        public override IReadOnlyList<IndexedMember> OtherMembers => others;

        public override void AddValues(ReadOnlyMemory<byte> text, bool trims, List<byte[]> values)
        {
            var words = TextWords.In(StringIn(text) ?? string.Empty).Distinct(StringComparer.Ordinal);
            values.AddRange(words.Select(word => IndexValue.OfPrefix(Encoding.UTF8.GetBytes(word))));
        }
    }
}
