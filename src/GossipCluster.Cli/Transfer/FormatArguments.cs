using GossipCluster.Cli.Transfer.Files;

namespace GossipCluster.Cli.Transfer;

/// <summary>The options of <c>import</c> that say how to read a file that is no export.</summary>
internal static class FormatArguments
{
    private static readonly CommandArgument Key =
        new("--key", "Import each row or object as a document, with this column or member as its key, or several: order,line.");

    private static readonly CommandArgument GenerateKeys =
        new("--generate-keys", "Import each row or object as a document, with a key from the file's hash and the row.", ArgumentKind.Flag);

    private static readonly CommandArgument TextColumns =
        new("--text", "For documents: the columns of CSV that stay text although they look like numbers, such as zip,phone.");

    private static readonly CommandArgument DecimalMark =
        new("--decimal", "For documents: the decimal mark of numbers in CSV. [default: detected]") { Choices = ["point", "comma"] };

    private static readonly CommandArgument NullText =
        new("--null", "For documents: the text that means a missing value in CSV, such as NULL. [default: detected]");

    private static readonly CommandArgument KeepWrappers =
        new("--keep-wrappers", "For documents: keep MongoDB's wrappers, such as $oid and $date.", ArgumentKind.Flag);

    private static readonly CommandArgument Columns = new("--columns", "The names of the columns of CSV without a header: id,name.");

    private static readonly CommandArgument Quoting =
        new("--quoting", "How CSV writes separators inside cells. [default: detected]") { Choices = ["quotes", "none", "backslash"] };

    public static IEnumerable<CommandArgument> All =>
        [Key, GenerateKeys, TextColumns, DecimalMark, NullText, KeepWrappers, Columns, Quoting];

    public static CsvOptions CsvOf(CommandRun run) => new()
    {
        Columns = run.TextOf(Columns)?.Split(','),
        Quoting = run.TextOf(Quoting) is { } quoting ? Enum.Parse<CsvQuoting>(quoting, ignoreCase: true) : null,
    };

    /// <summary>Null if the file must have the form of an export.</summary>
    public static DocumentLayout? LayoutOf(CommandRun run, bool hasBucket)
    {
        if (!run.Has(Key) && !run.Has(GenerateKeys))
        {
            var needless = Array.Find([TextColumns, DecimalMark, NullText, KeepWrappers], run.Has);
            return needless is null ? null : throw Usage($"{needless.Name} needs --key or --generate-keys.");
        }

        var key = run.TextOf(Key);
        if (key is not null && run.Has(GenerateKeys)) throw Usage("Use either --key or --generate-keys.");
        if (key is not null && string.IsNullOrWhiteSpace(key.Replace(',', ' '))) throw Usage("--key must name a column or member.");
        if (!hasBucket) throw Usage($"{(key is null ? GenerateKeys : Key).Name} needs --bucket, the bucket for the documents.");
        return new DocumentLayout(key)
        {
            TextColumns = run.TextOf(TextColumns) ?? string.Empty,
            NullText = run.TextOf(NullText),
            KeepsWrappers = run.Has(KeepWrappers),
            DecimalMark = run.TextOf(DecimalMark) switch
            {
                "point" => '.',
                "comma" => ',',
                _ => null,
            },
        };
    }

    private static CommandException Usage(string message) => new(message, ExitCode.Usage);
}
