using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace GossipCluster.Json.Conditions;

/// <summary>Brings times as databases, languages and browsers write them into the form of <see cref="Timestamps"/>.</summary>
/// <remarks>
/// <code>
/// 2027-03-01 12:30:00+02                     PostgreSQL, Python, SQLite
/// 2027-03-01T12:30+02:00[Europe/Athens]      Java
/// 2027-03-01 12:30:00 +0200 EET              Go, Ruby
/// Mon, 01 Mar 2027 10:30:00 GMT              HTTP, mail
/// Mon Mar 01 2027 12:30:00 GMT+0200 (EET)    JavaScript
/// Mon Mar 01 10:30:00 UTC 2027               Java, C
/// </code>
/// A name of a zone without an offset is not read: CST has three meanings, and nodes can have different tables of zones.
/// </remarks>
internal static partial class TimeSpellings
{
    private const int DateBytes = 10;
    private const int BytesMax = 200;
    private const int MatchMillisecondsMax = Timeout.Infinite;

    private const string Months = "Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec";
    private const string Weekday = "(Mon|Tue|Wed|Thu|Fri|Sat|Sun)";
    private const string Year = "(?<year>[0-9]{4})";
    private const string Month = $"(?<month>{Months})";
    private const string Day = "(?<day>[0-9]{1,2})";
    private const string Time = "(?<time>[0-9]{2}):(?<time>[0-5][0-9])(:(?<time>[0-5][0-9])([.,](?<fraction>[0-9]+))?)?";
    private const string Offset = "(?<sign>[+-])(?<offset>[01][0-9])(:?(?<offset>[0-5][0-9])){0,2}";
    private const string ZoneName = @"(\[[^\]]+\])+| \(.+\)| [A-Z]{3,5}| [+-][0-9]{2,4}";
    private const string Zone = $"( ?([Zz]|UTC|GMT|(UTC|GMT)?{Offset})({ZoneName})?)?";

    private const string Spellings = $"{Year}-(?<month>[0-9]{{2}})-{Day}[Tt ]{Time}{Zone}"
        + $"|{Weekday}, {Day} {Month} {Year} {Time}{Zone}"
        + $"|{Weekday} {Month}  ?{Day} ({Year} {Time}{Zone}|{Time}{Zone} {Year})";

    [GeneratedRegex($@"\A({Spellings})\z", RegexOptions.ExplicitCapture, MatchMillisecondsMax)]
    private static partial Regex Pattern { get; }

    /// <summary>Returns null if the text is no time, or if <see cref="Timestamps"/> reads it.</summary>
    public static byte[]? MomentOf(ReadOnlySpan<byte> text)
    {
        var hasDate = text.Length > DateBytes && Timestamps.StartsLike(text, "0000-00-00"u8);
        var mayHaveWeekday = text is [_, _, _, (byte)',' or (byte)' ', ..] && text.Contains((byte)':');
        if (!(hasDate || mayHaveWeekday) || Timestamps.IsTimestamp(text)) return null;
        if (text.Length <= BytesMax && Parse(Encoding.UTF8.GetString(text)) is { } moment) return Encoding.ASCII.GetBytes(moment);

        // Texts such as "2027-03-01 10" and "2027-03-01 10:30:00 order 7" must keep their place among the times of their day.
        return hasDate && text[DateBytes] == ' ' ? [.. text[..DateBytes], (byte)'T', .. text[(DateBytes + 1)..]] : null;
    }

    /// <summary>The date as it was written, in the form <c>2027-03-01</c>; null if the text is neither a time nor a date.</summary>
    public static byte[]? DateOf(string text)
    {
        if (text.Length > BytesMax) return null;

        var bytes = Encoding.UTF8.GetBytes(text);
        var isDate = bytes.Length == DateBytes && Timestamps.StartsLike(bytes, "0000-00-00"u8);
        if (isDate || Timestamps.IsTimestamp(bytes)) return bytes[..DateBytes];
        return Pattern.Match(text) is { Success: true, Groups: var parts } && DayOf(parts) is { } day
            ? Encoding.ASCII.GetBytes(day.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture))
            : null;
    }

    /// <summary>In a URL, a plus sign that was not escaped arrives as a space. Puts it back if that makes the text a time.</summary>
    public static string WithPlusSign(string text)
    {
        var space = text.LastIndexOf(' ');
        if (space < 0 || text.Length > BytesMax || Parse(text) is not null) return text;

        var repaired = $"{text[..space]}+{text[(space + 1)..]}";
        return Parse(repaired) is null ? text : repaired;
    }

    private static string? Parse(string text)
    {
        if (Pattern.Match(text) is not { Success: true, Groups: var parts }) return null;

        var time = DurationOf(parts["time"]);
        if (time.TotalHours > 24 || DayOf(parts) is not { } day) return null;

        var offset = DurationOf(parts["offset"]);
        var isWest = parts["sign"].ValueSpan is "-";

        // Programs that put a space before the time also write its seconds. So "2027-03-01 09:00-10:00" is an appointment.
        var isPeriod = isWest && offset > time && text[DateBytes] == ' ' && text.Length == "0000-00-00 00:00-00:00".Length
            && parts["time"].Captures.Count == 2;
        if (isPeriod || offset.TotalHours > (isWest ? 12 : 14)) return null;

        var ticks = day.Ticks + time.Ticks - (isWest ? -offset.Ticks : offset.Ticks);
        if (ticks < 0 || ticks > DateTime.MaxValue.Ticks) return null;

        var seconds = new DateTime(ticks, DateTimeKind.Utc).ToString("s", CultureInfo.InvariantCulture);
        var fraction = parts["fraction"].ValueSpan.TrimEnd('0');
        return fraction.IsEmpty ? seconds : $"{seconds}.{fraction}";
    }

    private static DateTime? DayOf(GroupCollection parts)
    {
        var date = $"{parts["year"]} {parts["month"]} {parts["day"]}";
        var format = char.IsAsciiDigit(parts["month"].ValueSpan[0]) ? "yyyy MM d" : "yyyy MMM d";
        return DateTime.TryParseExact(date, format, CultureInfo.InvariantCulture, default, out var day) ? day : null;
    }

    /// <summary>The captures are hours, minutes and seconds, as far as the text has them.</summary>
    private static TimeSpan DurationOf(Group group)
    {
        return new TimeSpan(At(0), At(1), At(2));

        int At(int place) => place < group.Captures.Count ? int.Parse(group.Captures[place].ValueSpan, CultureInfo.InvariantCulture) : 0;
    }
}
