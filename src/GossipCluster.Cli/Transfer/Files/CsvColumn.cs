using System.Text.Json;
using System.Text.RegularExpressions;
using GossipCluster.Cli.DataTypes;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>A column that becomes a member of documents. All its cells get one kind of value, so that classes and indexes fit.</summary>
/// <param name="header">The cell with the name of the member.</param>
/// <param name="layout">What the user has said about the file.</param>
internal sealed partial class CsvColumn(CsvCell header, DocumentLayout layout)
{
    public const string NullKeyword = "NULL";

    // What R, SQL tools, Python and spreadsheets write for a missing value. Among texts, NA can also be Namibia.
    private static readonly string[] NullWords = ["NA", "N/A", "n/a", "<NA>", NullKeyword, "null", "NaN", "nan", "#N/A", "#DIV/0!"];

    private readonly SortedSet<string> _nullWords = new(StringComparer.Ordinal);
    private long _booleans;
    private long _texts;
    private long _textsLikeNumbers;
    private long _localDates;
    private string? _firstText;
    private bool _hasBareValue;
    private bool _hasOptionalQuotes;
    private bool _hasSqlNull;

    public string Name { get; } = header.Text.Trim();

    /// <summary>True if the user has said that the cells are text.</summary>
    public bool IsVerbatim { get; init; }

    /// <summary>True if its cells are the keys. They are names, so only integers among them count as numbers.</summary>
    public bool IsKey { get; init; }

    /// <summary>True if a column has shown that the file writes NULL for missing values, as SQL tools do.</summary>
    public bool FileUsesNullKeyword { get; set; }

    public ColumnNumbers Numbers { get; } = new(layout.DecimalMark);

    public bool IsNumber { get; private set; }

    public bool IsBoolean { get; private set; }

    /// <summary>True if it has a number without quotes.</summary>
    public bool HasBareNumbers { get; private set; }

    public bool HasObjectIds { get; private set; }

    /// <summary>True if all its texts are dates such as 3/1/16 or 1.3.2016, which do not say which part is the month.</summary>
    public bool HasLocalDates => _texts > 0 && _localDates == _texts;

    /// <summary>Why a column of mostly numbers or booleans is text; null for other columns.</summary>
    public string? Surprise { get; private set; }

    /// <summary>The words that are guessed to mean a missing value.</summary>
    public IEnumerable<string> DroppedWords => _nullWords.Where(Drops).Concat(_hasSqlNull ? [CsvCell.SqlNull] : []);

    /// <summary>The words that can mean a missing value, but stay text.</summary>
    public IEnumerable<string> KeptWords => _nullWords.Where(word => !Drops(word));

    [GeneratedRegex(@"^\d\d?(/\d\d?/(\d\d)?|[.-]\d\d?[.-]\d\d)\d\d(,? \d\d?:|$)", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex LocalDate { get; }

    private bool IsText => !IsNumber && !IsBoolean;

    /// <summary>R puts every text in quotes, so a word without them is none.</summary>
    private bool QuotesAllTexts => header.IsQuoted && !_hasBareValue;

    /// <summary>Call it for every cell of the column, and then <see cref="ChooseKind"/>.</summary>
    public void Observe(CsvCell cell, long line, char separator)
    {
        if (IsNull(cell))
        {
            _hasSqlNull = layout.NullText is null;
            return;
        }

        if (IsVerbatim || string.IsNullOrWhiteSpace(cell.Text)) return;

        if (IsNullWord(cell))
        {
            _nullWords.Add(cell.Text);
            return;
        }

        _hasBareValue |= !cell.IsQuoted;
        _hasOptionalQuotes |= cell.IsQuoted && !cell.Text.Contains(separator);
        if (Numbers.TryObserve(cell.Text))
        {
            HasBareNumbers |= !cell.IsQuoted;
        }
        else if (bool.TryParse(cell.Text, out _))
        {
            _booleans++;
        }
        else
        {
            if (_localDates == _texts && LocalDate.IsMatch(cell.Text)) _localDates++;
            _texts++;
            if (CsvNumbers.LooksLikeNumber(cell.Text)) _textsLikeNumbers++;
            _firstText ??= $"line {line} has {Excerpt.Quote(cell.Text)}";
            HasObjectIds |= !layout.KeepsWrappers && ExtendedJson.IdInCell(cell.Text) is not null;
        }
    }

    /// <param name="quotesMarkTexts">True if the file seems to have quotes around its texts, and none around its numbers.</param>
    public void ChooseKind(bool quotesMarkTexts)
    {
        var cause = _firstText ?? WhyValuesAreText(quotesMarkTexts);
        IsNumber = cause is null && Numbers.Count > 0;
        IsBoolean = cause is null && _booleans > 0;

        // Keys such as 007 are names, so nobody expects numbers there.
        var likeNumbers = IsKey ? 0 : _textsLikeNumbers;
        if (cause is not null && Numbers.Count + _booleans + likeNumbers >= _texts - likeNumbers)
            Surprise = $"The column {Excerpt.Quote(Name)} is imported as text, because {cause}.";
    }

    /// <summary>True if the cell gives no member.</summary>
    public bool IsMissing(CsvCell cell)
    {
        if (IsNull(cell) || (IsNullWord(cell) && Drops(cell.Text))) return true;
        if (!IsText) return string.IsNullOrWhiteSpace(cell.Text);

        // PostgreSQL and SQLite write "" for an empty text. A program that also quotes the header writes it for every empty cell.
        return cell.Text.Length == 0 && (!cell.IsQuoted || header.IsQuoted);
    }

    /// <exception cref="InvalidDataException">A spreadsheet has damaged the cell.</exception>
    public string TextOf(CsvCell cell)
    {
        if (IsVerbatim) return cell.Text;
        if (!IsNullWord(cell)) CsvText.RequireUndamaged(cell.Text, Name, $"add --text {Excerpt.Quote(Name)}");
        return HasObjectIds ? ExtendedJson.IdInCell(cell.Text) ?? cell.Text : cell.Text;
    }

    /// <summary>Writes the member, unless it is missing.</summary>
    /// <exception cref="InvalidDataException">The cell has more than one meaning, or a spreadsheet has damaged it.</exception>
    public void Write(Utf8JsonWriter json, CsvCell cell, char separator, char? markOfFile)
    {
        if (IsMissing(cell)) return;

        json.WritePropertyName(Name);
        if (IsNumber) json.WriteRawValue(NumberOf(cell.Text, separator, markOfFile));
        else if (IsBoolean && bool.TryParse(cell.Text, out var flag)) json.WriteBooleanValue(flag);
        else json.WriteStringValue(TextOf(cell));
    }

    private bool Drops(string word) => !IsText || QuotesAllTexts || (FileUsesNullKeyword && word == NullKeyword);

    private bool IsNull(CsvCell cell) => layout.NullText is { } given
        ? cell.Text == given && (!cell.IsQuoted || header.IsQuoted)
        : cell is { Text: CsvCell.SqlNull, IsQuoted: false };

    private bool IsNullWord(CsvCell cell) =>
        layout.NullText is null && !IsVerbatim && !IsKey && !cell.IsQuoted && NullWords.AsSpan().Contains(cell.Text);

    private string? WhyValuesAreText(bool quotesMarkTexts)
    {
        if (quotesMarkTexts && _hasOptionalQuotes && !_hasBareValue) return "its cells are in quotes, unlike the numbers of the file";
        if (Numbers.Count == 0) return null;
        if (_booleans > 0 || !Numbers.HaveOneForm) return "its values have different forms";
        if (IsKey && !Numbers.ArePlain) return "it has the keys";
        return Numbers.AreVersions(Name) ? "its values look like versions. For numbers, add --decimal point" : null;
    }

    private string NumberOf(string cell, char separator, char? markOfFile)
    {
        if (!Numbers.AllowLargeExponents) CsvText.RequireUndamaged(cell, Name, "add --decimal point or --decimal comma");
        return Numbers.JsonOf(cell, separator, markOfFile)
            ?? throw new InvalidDataException($"{Name} is {Excerpt.Quote(cell)}, which has more than one meaning. "
                + $"For a number, add --decimal point or --decimal comma. For a text, add --text {Excerpt.Quote(Name)}.");
    }
}
