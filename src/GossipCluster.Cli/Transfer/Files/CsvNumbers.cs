using System.Text.RegularExpressions;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Reads numbers as spreadsheets of different countries write them. No digit is lost.</summary>
/// <remarks>Postal codes, phone numbers and ids are no numbers: those with a leading zero, a plus sign, or more than 18 digits.</remarks>
internal static partial class CsvNumbers
{
    private const int LengthMax = 100;

    private const string Whole = @"\A-?((?=[.,][0-9])|0|[1-9][0-9]{0,17}|[1-9][0-9]{0,2}(?<group>[.,'\u2019\p{Zs}][0-9]{3}){1,5}?)";

    // An exponent needs a sign or a fraction before it, because 1e5 and 12E3 are more often codes.
    private const string Exponent = @"(([eE][+-]|(?<=[.,][0-9]+)[eE])[0-9]{1,3})?\z";

    /// <summary>The number as JSON; null if the cell has no number with this decimal mark.</summary>
    public static string? JsonOf(string cell, char mark, out bool isGrouped)
    {
        var text = cell.Trim().Replace('\u2212', '-');
        var match = (mark == '.' ? WithPoint() : WithComma()).Match(text);
        var groups = match.Groups["group"];
        isGrouped = groups.Success;
        if (!match.Success || groups.Captures.Any(group => group.ValueSpan[0] == mark)) return null;

        foreach (var group in groups.Captures.Reverse()) text = text.Remove(group.Index, 1);
        text = text.Replace(mark, '.');

        // Stata, SAS and Oracle write .25, but JSON needs the zero.
        return text is ['.', ..] or ['-', '.', ..] ? text.Insert(text.IndexOf('.'), "0") : text;
    }

    /// <summary>True for what a reader could take for a number, such as <c>+5</c>, <c>1e5</c>, <c>(3.50)</c> or <c>12 %</c>.</summary>
    public static bool LooksLikeNumber(string cell) => cell.Length <= LengthMax && NumberLike().IsMatch(cell.Trim());

    [GeneratedRegex(
        @"\A[(+\-\u2212\p{Sc}\p{Zs}]{0,4}([0-9]+([.,'\u2019_\p{Zs}][0-9]{3}|,[0-9]{2})*([.,][0-9]*)?|[.,][0-9]+)([eEdD][+-]?[0-9]+)?"
        + @"[)%\-\p{Sc}\p{Zs}]{0,4}\z",
        RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex NumberLike();

    [GeneratedRegex($@"{Whole}(\.[0-9]+)?{Exponent}", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex WithPoint();

    [GeneratedRegex($"{Whole}(,[0-9]+)?{Exponent}", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex WithComma();
}
