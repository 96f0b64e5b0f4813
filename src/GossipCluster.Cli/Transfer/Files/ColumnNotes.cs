using GossipCluster.Cli.DataTypes;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Says what the import has guessed about the columns of a table.</summary>
internal static class ColumnNotes
{
    public static IEnumerable<string> Of(CsvColumn[] columns)
    {
        var numbers = Array.FindAll(columns, column => column.IsNumber);
        string?[] notes =
        [
            DocumentLayout.NoteOnCapitals(columns.Select(column => column.Name)),
            List("Columns with numbers", numbers),
            List("Columns with a decimal comma", numbers.Where(column => column.Numbers.Mark == ',')),
            List("Columns in which a number such as 12.0 becomes 12", numbers.Where(column => column.Numbers.AreIntegersWithZero)),
            List("Columns with numbers such as 1.2E+11, which a spreadsheet may have rounded", numbers.Where(MayBeRounded)),
            List("Columns with booleans", columns.Where(column => column.IsBoolean)),
            List("Columns whose dates stay text", columns.Where(column => column.HasLocalDates)) is { } dates
                ? $"{dates} To query or read them as times, write them as 2016-03-01 17:02."
                : null,
            .. ByWord(columns, column => column.DroppedWords).Select(word => List($"'{word.Key}' means a missing value in", word)),
            .. ByWord(columns, column => column.KeptWords)
                .Select(word => $"{List($"'{word.Key}' stays text in", word)} If it means a missing value, add --null '{word.Key}'."),
            Array.Exists(columns, column => column.HasObjectIds) ? ExtendedJson.Note : null,
            .. columns.Select(column => column.Surprise),
        ];
        return notes.OfType<string>();
    }

    /// <summary>In other columns, such a number is an error.</summary>
    private static bool MayBeRounded(CsvColumn column) => column.Numbers is { MayBeRounded: true, AllowLargeExponents: true };

    private static IEnumerable<IGrouping<string, CsvColumn>> ByWord(CsvColumn[] columns, Func<CsvColumn, IEnumerable<string>> wordsOf) =>
        columns.SelectMany(wordsOf, (column, word) => (column, word))
            .GroupBy(pair => pair.word, pair => pair.column, StringComparer.Ordinal);

    private static string? List(string title, IEnumerable<CsvColumn> columns)
    {
        var names = string.Join(", ", columns.Select(column => Excerpt.Quote(column.Name)));
        return names.Length == 0 ? null : $"{title}: {names}.";
    }
}
