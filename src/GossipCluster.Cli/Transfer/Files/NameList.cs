using GossipCluster.Cli.DataTypes;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Names with commas between them, as in <c>--key order,line</c>. A name can contain commas too, so the file decides.</summary>
internal sealed class NameList(string text)
{
    /// <summary>The name of a first column whose header is empty. pandas and R write the labels of rows there.</summary>
    public const string UnnamedColumn = "column1";

    private readonly string[] _parts = text.Split(',');

    /// <summary>For a message: <c>columns 'a' and 'b'</c>.</summary>
    public string AsColumns => $"{(_parts.Length == 1 ? "column" : "columns")} {string.Join(" and ", _parts.Select(Excerpt.Quote))}";

    /// <summary>Splits the text at its commas, but not inside a name that the file has. The longest such name wins.</summary>
    public IEnumerable<string> Resolve(Func<string, bool> exists)
    {
        var start = 0;
        while (start < _parts.Length)
        {
            var end = _parts.Length;
            while (end > start + 1 && !exists(string.Join(',', _parts[start..end]))) end--;

            var name = string.Join(',', _parts[start..end]);
            if (!string.IsNullOrWhiteSpace(name)) yield return name;
            start = end;
        }
    }

    /// <summary>The place of each name among the cells of a header, or -1.</summary>
    public int[] PlacesIn(string[] header) => [.. Resolve(name => PlaceOf(name, header) >= 0).Select(name => PlaceOf(name, header))];

    /// <summary>The place of each name among the cells of a header.</summary>
    /// <exception cref="InvalidDataException">The header lacks one.</exception>
    public int[] RequireIn(string[] header)
    {
        var missing = Resolve(name => PlaceOf(name, header) >= 0).FirstOrDefault(name => PlaceOf(name, header) < 0);
        return missing is null ? PlacesIn(header) : throw new InvalidDataException($"The header has no column {Excerpt.Quote(missing)}.");
    }

    private static int PlaceOf(string name, string[] header)
    {
        var column = CsvHeader.ColumnOf(name);
        var place = Array.FindIndex(header, cell => CsvHeader.ColumnOf(cell) == column);
        return place < 0 && column == UnnamedColumn && header is ["", not "", ..] ? 0 : place;
    }
}
