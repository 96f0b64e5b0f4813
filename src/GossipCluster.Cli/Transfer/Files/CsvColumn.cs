using System.Text.Json;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>A column that becomes a member of documents. All its cells get one kind of value, so that classes and indexes fit.</summary>
/// <param name="name">The name of the member.</param>
/// <param name="separator">What stands between the cells of the file.</param>
/// <param name="decimalMark">The mark that the user has named, if any.</param>
internal sealed class CsvColumn(string name, char separator, char? decimalMark)
{
    private bool _fitsBoolean = true;
    private bool _fitsPoint = decimalMark != ',';
    private bool _fitsComma = decimalMark != '.';
    private long _numbers;
    private long _booleans;
    private long _others;
    private string? _firstOther;

    public string Name => name;

    /// <summary>True if the user has said that the cells are text.</summary>
    public bool IsVerbatim { get; init; }

    /// <summary>Why a column of mostly numbers or booleans is text; null for other columns.</summary>
    public string? Surprise => !IsNumber && !_fitsBoolean && _numbers + _booleans >= Math.Max(_others, 1)
        ? $"The column {FileKey.Quote(name)} is imported as text, because {_firstOther ?? "its values have different forms"}."
        : null;

    public bool IsNumber => _numbers > 0 && (_fitsPoint || _fitsComma);

    /// <summary>Call it for every cell of the column before the first <see cref="Write"/>.</summary>
    public void Observe(string cell, long line)
    {
        if (IsVerbatim || string.IsNullOrWhiteSpace(cell)) return;

        var fitsPoint = decimalMark != ',' && CsvNumbers.JsonOf(cell, '.', out _) is not null;
        var fitsComma = decimalMark != '.' && CsvNumbers.JsonOf(cell, ',', out _) is not null;
        _fitsPoint &= fitsPoint;
        _fitsComma &= fitsComma;
        _fitsBoolean &= bool.TryParse(cell, out _);
        if (fitsPoint || fitsComma)
        {
            _numbers++;
            return;
        }

        if (bool.TryParse(cell, out _))
        {
            _booleans++;
            return;
        }

        // R and SQL tools write these for missing values, which can be most of a column.
        if (cell is not ("NA" or "NULL" or @"\N")) _others++;
        _firstOther ??= $"line {line} has {FileKey.Quote(cell)}";
    }

    /// <summary>Writes the member, unless the cell is empty.</summary>
    /// <exception cref="InvalidDataException">The cell has more than one meaning, or a spreadsheet has damaged it.</exception>
    public void Write(Utf8JsonWriter json, string cell)
    {
        if (IsVerbatim ? cell.Length == 0 : string.IsNullOrWhiteSpace(cell)) return;

        json.WritePropertyName(name);
        if (IsVerbatim) json.WriteStringValue(cell);
        else if (IsNumber) json.WriteRawValue(NumberOf(cell));
        else if (_fitsBoolean && bool.TryParse(cell, out var flag)) json.WriteBooleanValue(flag);
        else json.WriteStringValue(CsvText.Restore(cell, name));
    }

    private string NumberOf(string cell)
    {
        var number = CsvNumbers.JsonOf(cell, _fitsPoint ? '.' : ',', out var isGrouped);

        // Groups without a fraction can also be a phone number or an IP address.
        var isCertain = decimalMark is not null || (isGrouped ? number?.Contains('.') == true : HasCertainMark(cell));

        // pandas writes the integers of a column with gaps as 12.0, which could not be incremented.
        if (number is not null && isCertain) return number.EndsWith(".0", StringComparison.Ordinal) ? number[..^2] : number;

        throw new InvalidDataException($"{name} is {FileKey.Quote(cell)}, which has more than one meaning. "
            + $"For a number, add --decimal point or --decimal comma. For a text, add --text {FileKey.Quote(name)}.");
    }

    /// <summary>Countries with a decimal comma do not separate cells with commas. In such a file, <c>"1,2"</c> can be a list.</summary>
    private bool HasCertainMark(string cell)
    {
        if (!cell.AsSpan().ContainsAny('.', ',')) return true;
        return separator == ',' ? _fitsPoint : _fitsPoint != _fitsComma;
    }
}
