using GossipCluster.Cli.Transfer.Files;

namespace GossipCluster.Cli.Tests.Transfer.Files;

public sealed class ColumnNotesTests
{
    [Theory]
    [InlineData("4,00638E+12 4006381333931", ',', true)]
    [InlineData("4.00638E+12 1.5", null, true)]
    [InlineData("1.5E+03 1.5", null, false)]
    public void A_column_is_named_if_it_takes_a_number_that_a_spreadsheet_may_have_rounded(string cells, char? mark, bool isNamed)
    {
        var column = new CsvColumn(new CsvCell("ean", IsQuoted: false), new DocumentLayout("id") { DecimalMark = mark });
        foreach (var cell in cells.Split(' ')) column.Observe(new CsvCell(cell, IsQuoted: false), line: 2, separator: ';');
        column.ChooseKind(quotesMarkTexts: false);

        var notes = ColumnNotes.Of([column]);

        Assert.Equal(isNamed, notes.Any(note => note.Contains("may have rounded: 'ean'", StringComparison.Ordinal)));
    }
}
