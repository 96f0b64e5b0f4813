using System.Globalization;
using System.Text;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Client.Queries;

/// <summary>Nodes compare a string that looks like a time by its moment, but a member of the type string is text.</summary>
/// <remarks>They take a string in lower case as it is. So that test decides, and a wider one lets an index narrow the query.</remarks>
internal static class TextsLikeTimes
{
    private const string DateFormat = "yyyy-MM-dd";

    public static Clause EqualTo(Subject member, string text)
    {
        var value = Scalars.Of(text);
        var isEqual = Clause.OneOf(member, value);
        var hasTwins = (DateOf(text) is not null && text.Length > DateFormat.Length)
            || TimeSpellings.MomentOf(Encoding.UTF8.GetBytes(text)) is not null;
        return hasTwins ? Narrowed(isEqual, Clause.OneOf(AsText(member), value)) : isEqual;
    }

    public static Clause StartsWith(Subject member, string prefix)
    {
        if (DateOf(prefix) is not { Year: > 1 and < 9999 } date) return new Clause.Prefix(member, prefix);

        // Only words after the time have a case, and a text with them is no time.
        var hasWords = !prefix.Skip(DateFormat.Length + 1).All(IsOfTime);
        var sorted = prefix.Length > DateFormat.Length && prefix[DateFormat.Length] == ' '
            ? $"{prefix[..DateFormat.Length]}T{prefix[(DateFormat.Length + 1)..]}"
            : prefix;

        // An offset moves a time by less than a day.
        var narrowing = hasWords
            ? new Clause.Prefix(member, sorted)
            : Clause.AllOf(Bound(member, date.AddDays(-1), isAbove: true), Bound(member, date.AddDays(2), isAbove: false));
        return Narrowed(narrowing, new Clause.Prefix(AsText(member), prefix));
    }

    /// <summary>Both must hold. In this form, each alternative of the negation still tests the member, so its index still fits.</summary>
    private static Clause Narrowed(Clause wide, Clause exact) => Clause.AllOf(wide, Clause.AnyOf(wide.Negated(), exact));

    private static bool IsOfTime(char letter) => !char.IsLetter(letter) || "ZUTCGM".Contains(letter);

    private static Subject AsText(Subject member) => member with { IgnoresCase = true };

    private static Clause.Bound Bound(Subject member, DateOnly day, bool isAbove) =>
        new(member, new Side(isAbove, IncludesBound: isAbove), Scalars.Of(day.ToString(DateFormat, CultureInfo.InvariantCulture)));

    private static DateOnly? DateOf(string text) => text.Length >= DateFormat.Length
        && DateOnly.TryParseExact(text.AsSpan(0, DateFormat.Length), DateFormat, CultureInfo.InvariantCulture, default, out var date)
            ? date
            : null;
}
