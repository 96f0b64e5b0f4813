namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Tells the sum below a spreadsheet from the rows of a statistic, in which Total is a category like any other.</summary>
/// <param name="keyPlaces">The columns of the key; empty for generated keys.</param>
internal sealed class TotalRows(int[] keyPlaces)
{
    private readonly HashSet<string> _words = new(StringComparer.Ordinal);

    /// <summary>Call it for each row. Returns true if the row looks like a total of those above it.</summary>
    public bool Observe(CsvCell[] row)
    {
        var word = CsvHeader.ColumnOf(TextAt(keyPlaces.FirstOrDefault()));
        if (word is not ("total" or "grand total" or "sum")) return false;

        var isFirstUse = _words.Add(word);
        return isFirstUse && keyPlaces.Skip(1).Select(TextAt).All(string.IsNullOrWhiteSpace);

        string TextAt(int place) => place < row.Length ? row[place].Text : string.Empty;
    }
}
