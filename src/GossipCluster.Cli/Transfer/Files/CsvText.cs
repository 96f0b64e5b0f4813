using System.Text.RegularExpressions;
using GossipCluster.Cli.DataTypes;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Text in a cell. An apostrophe keeps a spreadsheet from running it as a formula, or from turning 007 into 7.</summary>
/// <remarks>
/// A spreadsheet that expects semicolons ignores the quotes of a file with commas. A cell then also begins after each semicolon, tab or
/// line break in a text, so a formula gets an apostrophe there too.
/// </remarks>
internal static partial class CsvText
{
    public const string ApostropheAdvice = "put an apostrophe before it";

    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;
    private const string Signs = @"=+\-@\uFF1D\uFF0B\uFF0D\uFF20";
    private const string Separator = @"(?<=[;\t\r\n])";
    private const string Formula = $@"(?=(?>'*)(?>[\p{{C}}\p{{Z}}""-[\t\r\n]]*)[{Signs}])";
    private const string Damage = @"-?[0-9]([.,][0-9]+)?E\+[0-9]{2,3}\z|#(NAME\?|DIV/0!|REF!|VALUE!|NUM!|NULL!|N/A)\z";

    // Spreadsheets write numbers of 12 digits or more with an exponent.
    private const string NumberOrDate = @"(?!(0|[1-9][0-9]{0,10})\z)(?=(?>[^0-9]*)[0-9])(?>[0-9\s.,:/%$€£()e+\-]+)\z";

    /// <summary>The cell for a text.</summary>
    public static string Protect(string text) =>
        (NeedsApostrophe().IsMatch(text) ? "'" : string.Empty) + BeforeFormula().Replace(text, "'");

    /// <summary>True for what a spreadsheet writes in place of a long id, or of a text that it took for a formula.</summary>
    public static bool IsDamaged(string cell) => Damaged().IsMatch(cell) && !cell.Contains("E+0", StringComparison.Ordinal);

    /// <exception cref="InvalidDataException">A spreadsheet has replaced the text.</exception>
    public static void RequireUndamaged(string cell, string column, string advice)
    {
        if (!IsDamaged(cell)) return;
        throw new InvalidDataException(
            $"{column} is {Excerpt.Quote(cell)}, which a spreadsheet writes in place of the real text. Format the column as text, "
            + $"and enter it again. If this is the real value, {advice}.");
    }

    /// <summary>The text of a cell that no export has written. An apostrophe is part of it, unless the rest would be refused.</summary>
    /// <exception cref="InvalidDataException">A spreadsheet has replaced the text.</exception>
    public static string Keep(string cell, string column)
    {
        RequireUndamaged(cell, column, ApostropheAdvice);
        return cell is ['\'', .. var rest] && IsDamaged(rest) ? rest : cell;
    }

    /// <summary>The text of a cell of an export. An apostrophe that <see cref="Protect"/> would not have written is part of it.</summary>
    /// <exception cref="InvalidDataException">A spreadsheet has replaced the text.</exception>
    public static string Restore(string cell, string column)
    {
        RequireUndamaged(cell, column, ApostropheAdvice);
        var text = ApostropheBeforeFormula().Replace(cell, string.Empty);
        return text.StartsWith('\'') && NeedsApostrophe().IsMatch(text.AsSpan(1)) ? text[1..] : text;
    }

    [GeneratedRegex($@"\A(['""\s\p{{Cc}}\p{{Cf}}{Signs}]|(true|false)\z|{Damage}|{NumberOrDate})|\s\z", Options, Timeout.Infinite)]
    private static partial Regex NeedsApostrophe();

    [GeneratedRegex(Separator + Formula, Options, Timeout.Infinite)]
    private static partial Regex BeforeFormula();

    [GeneratedRegex($"{Separator}'{Formula}", Options, Timeout.Infinite)]
    private static partial Regex ApostropheBeforeFormula();

    [GeneratedRegex($@"\A({Damage})", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Damaged();
}
