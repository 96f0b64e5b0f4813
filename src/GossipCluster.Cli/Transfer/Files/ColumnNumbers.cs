using System.Text.RegularExpressions;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>What the numbers of a column show about their meaning.</summary>
/// <param name="givenMark">The decimal mark that the user has named, if any.</param>
internal sealed partial class ColumnNumbers(char? givenMark)
{
    private const int VersionLengthMax = 7;

    private readonly HashSet<string> _beforeTenth = new(StringComparer.Ordinal);
    private readonly HashSet<string> _tenth = new(StringComparer.Ordinal);
    private bool _fitsPoint = givenMark != ',';
    private bool _fitsComma = givenMark != '.';
    private bool _fitsVersion = givenMark is null;
    private bool _hasPointFraction;
    private bool _hasCommaFraction;
    private bool _hasZeroFraction;
    private bool _hasHundredths;

    public long Count { get; private set; }

    /// <summary>True if one decimal mark fits all of them.</summary>
    public bool HaveOneForm => _fitsPoint || _fitsComma;

    /// <summary>True if all have only digits, and perhaps a minus sign.</summary>
    public bool ArePlain { get; private set; } = true;

    /// <summary>The decimal mark that the cells prove; null if they prove none.</summary>
    public char? Mark => _fitsPoint != _fitsComma && HaveFractions ? (_fitsPoint ? '.' : ',') : null;

    /// <summary>pandas writes the integers of a column with gaps as 12.0, which could not be incremented.</summary>
    public bool AreIntegersWithZero => _hasZeroFraction && !HaveFractions;

    /// <summary>True if one has the form in which a spreadsheet shortens a long id.</summary>
    public bool MayBeRounded { get; private set; }

    /// <summary>True if 1.2E+11 is a number here. Among integers, it is a long id that a spreadsheet has shortened.</summary>
    public bool AllowLargeExponents => givenMark is not null || HaveFractions;

    private bool HaveFractions => _fitsPoint ? _hasPointFraction : _hasCommaFraction;

    /// <summary>A program that writes 3.9 does not write 3.10, unless these are versions or sections.</summary>
    public bool AreVersions(string column) =>
        _fitsVersion && !ArePlain && (VersionName().IsMatch(column) || (_tenth.Overlaps(_beforeTenth) && !_hasHundredths));

    /// <summary>Returns false if the cell has no number.</summary>
    public bool TryObserve(string cell)
    {
        var withPoint = givenMark == ',' ? null : CsvNumbers.JsonOf(cell, '.', out _);
        var withComma = givenMark == '.' ? null : CsvNumbers.JsonOf(cell, ',', out _);
        if ((withPoint ?? withComma) is not { } number) return false;

        Count++;
        _fitsPoint &= withPoint is not null;
        _fitsComma &= withComma is not null;
        _hasPointFraction |= HasFraction(withPoint);
        _hasCommaFraction |= HasFraction(withComma);
        _hasZeroFraction |= number.EndsWith(".0", StringComparison.Ordinal);
        ArePlain &= !cell.AsSpan().Trim().TrimStart('-').ContainsAnyExceptInRange('0', '9');
        MayBeRounded |= cell.Contains('E') && CsvText.IsDamaged(cell);
        if (_fitsVersion) ObserveVersion(cell);
        return true;
    }

    /// <summary>The number as JSON; null if the cell has more than one meaning.</summary>
    /// <param name="cell">A cell that was observed.</param>
    /// <param name="separator">What stands between the cells of the file.</param>
    /// <param name="markOfFile">The decimal mark for a column that fits both; null if it is unknown.</param>
    public string? JsonOf(string cell, char separator, char? markOfFile)
    {
        var fitsBoth = _fitsPoint && _fitsComma;
        var mark = fitsBoth ? markOfFile ?? '.' : (_fitsPoint ? '.' : ',');
        if (CsvNumbers.JsonOf(cell, mark, out var isGrouped) is not { } number) return null;
        if (givenMark is null && !IsCertain()) return null;
        return AreIntegersWithZero && number.EndsWith(".0", StringComparison.Ordinal) ? number[..^2] : number;

        bool IsCertain()
        {
            // Groups without a fraction can also be a phone number or an IP address.
            if (isGrouped) return number.Contains('.') || Mark is not null;
            if (!cell.AsSpan().ContainsAny('.', ',')) return true;

            // Countries with a decimal comma do not separate cells with commas. In such a file, "1,2" can be a list.
            return separator == ',' ? mark == '.' : !fitsBoth || markOfFile is not null;
        }
    }

    private static bool HasFraction(string? number) =>
        number?.Contains('.') == true && !number.EndsWith(".0", StringComparison.Ordinal) && !CsvText.IsDamaged(number);

    private void ObserveVersion(string cell)
    {
        _fitsVersion = _fitsPoint && cell.Length <= VersionLengthMax && cell[0] is not ('-' or '.');
        if (!_fitsVersion || cell.Split('.') is not [var major, var minor]) return;

        if (minor is "1" or "9") _beforeTenth.Add(major);
        if (minor is "10") _tenth.Add(major);
        if (minor is ['0', _, ..]) _hasHundredths = true;
    }

    [GeneratedRegex(@"(Version|(?<!\p{L})(version|VERSION))\z", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex VersionName();
}
