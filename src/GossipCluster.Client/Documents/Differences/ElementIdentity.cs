using System.Text.Json;

namespace GossipCluster.Client.Differences;

/// <summary>Which members tell an element from the others. Without a key, those are the ones that are least likely to change.</summary>
internal static class ElementIdentity
{
    private const int ShortBytesMax = 128;

    private static readonly HashSet<string> UsualNames =
        new(["key", "code", "sku", "name", "title", "number", "no"], StringComparer.OrdinalIgnoreCase);

    private static readonly HashSet<string> States = new(["status", "state"], StringComparer.OrdinalIgnoreCase);
    private static readonly string EmptyGuid = $"\"{Guid.Empty}\"";

    private enum Rank
    {
        Key,
        First,
        Id,
        UsualName,
        Text,
        LongText,
        Object,
        Number,
        Other,
    }

    /// <summary>The names of all members that can identify an element, the best first.</summary>
    public static IEnumerable<string> Candidates(Snapshot element) => Ranked(element).Select(member => member.Name);

    /// <summary>The values of the key as one text; null if there is none.</summary>
    public static string? KeyOf(Snapshot element) => TextOf(element, element.Key);

    /// <summary>The same for all ids and strings.</summary>
    public static string? IdsAndStringsOf(Snapshot element) => TextOf(element, IdsAndStrings(element));

    /// <summary>The same for the best of them.</summary>
    public static string? BestOf(Snapshot element) => TextOf(element, IdsAndStrings(element).Take(1));

    /// <summary>False if the key was left at its default, so that many elements can have it.</summary>
    public static bool HasGivenKey(Snapshot element) => element.Key.Any(name =>
        !element[name].IsNothing && element[name].Json.GetRawText() is not ("0" or "\"\"") and var text && text != EmptyGuid);

    private static IEnumerable<string> IdsAndStrings(Snapshot element) =>
        Ranked(element).Where(member => member.Rank <= Rank.LongText).Select(member => member.Name);

    private static string? TextOf(Snapshot element, IEnumerable<string> names)
    {
        var values = names.Where(name => !element[name].IsNothing).Select(name => $"{name}:{element[name].Json.GetRawText()}");
        return string.Join(',', values) is { Length: > 0 } text ? text : null;
    }

    private static IEnumerable<(string Name, Rank Rank)> Ranked(Snapshot element)
    {
        var key = element.Key;

        // Most classes declare first what an object is, and then who has it or what state it is in.
        var first = element.Shape is null ? null : element.Members.Keys.FirstOrDefault(name => name != element.Discriminator);
        return from member in element.Members
               let rank = key.Contains(member.Key, StringComparer.Ordinal) ? Rank.Key : RankOf(member.Key, member.Value, element)
               where rank == Rank.Key || member.Value is { IsSum: false, IsComputed: false }
               let best = rank is > Rank.Key and <= Rank.LongText && member.Key == first ? Rank.First : rank
               orderby best
               select (member.Key, best);
    }

    private static Rank RankOf(string name, Snapshot value, Snapshot element)
    {
        if (value.IsNothing || name == element.Discriminator || States.Contains(name)) return Rank.Other;
        if (value.Member?.IsEnum == true) return Rank.Number;
        if (value.Json.Text().Length > ShortBytesMax) return value.Kind == JsonValueKind.String ? Rank.LongText : Rank.Other;
        if (name.EndsWith("Id", StringComparison.Ordinal) || name.EndsWith("_id", StringComparison.Ordinal)) return Rank.Id;
        if (UsualNames.Contains(name)) return Rank.UsualName;

        return value.Kind switch
        {
            JsonValueKind.String when !value.Json.ValueEquals(string.Empty) => Rank.Text,
            JsonValueKind.Object when value.IsSingle => Rank.Object,
            JsonValueKind.Number => Rank.Number,
            _ => Rank.Other,
        };
    }
}
