namespace GossipCluster.Cli.Backup.Storage;

/// <summary>An address such as <c>s3://bucket/prefix</c>.</summary>
/// <param name="Bucket">The S3 bucket.</param>
/// <param name="Prefix">Empty, or ends with a slash, so that <c>shop</c> does not include <c>shop2</c>.</param>
internal sealed record S3Address(string Bucket, string Prefix)
{
    private const string Scheme = "s3://";

    /// <summary>Returns null for a text that does not begin like such an address.</summary>
    /// <exception cref="CommandException">The address is malformed. The message does not show it, because it may have a secret.</exception>
    public static S3Address? TryParse(string text)
    {
        if (!text.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)) return null;

        var parts = text[Scheme.Length..].TrimEnd().TrimEnd('/').Split('/');
        var isBucket = parts[0].All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.' or '_');
        var isPath = parts.All(part => part is not ("" or "." or "..") && !part.Any(letter => letter is '?' or '\\' or < ' '));
        if (isBucket && isPath) return new S3Address(parts[0], string.Concat(parts.Skip(1).Select(part => part + '/')));

        throw new CommandException(
            "An S3 address has the form s3://bucket/prefix. Set the server with --endpoint, "
                + "and the credentials with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.",
            ExitCode.Usage);
    }

    public string UrlOf(string name) => $"{Scheme}{Bucket}/{Prefix}{name}";

    public override string ToString() => UrlOf(string.Empty).TrimEnd('/');
}
