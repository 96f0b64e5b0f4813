namespace GossipCluster.Cli.Transfer.Files;

/// <summary>How a table writes a cell that contains a separator or a line break.</summary>
internal enum CsvQuoting
{
    /// <summary>In quotes, as in RFC 4180. A quote is text if its cell does not begin with one.</summary>
    Quotes,

    /// <summary>It has no such cells. Each line is a row, and all quotes are text.</summary>
    None,

    /// <summary>With escapes such as <c>\t</c>, as PostgreSQL and MySQL write them. All quotes are text.</summary>
    Backslash,
}
