using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Amazon.S3;

namespace GossipCluster.Cli.Backup.Storage;

/// <summary>Finds the server, the region and the credentials where the tools of AWS look for them.</summary>
internal static class S3Settings
{
    private const string SecretVariable = "AWS_SECRET_ACCESS_KEY";
    private const string TokenVariable = "AWS_SESSION_TOKEN";
    private const int Retries = 9;

    /// <param name="endpoint">The URL of the server; null for that of the environment, or else Amazon S3.</param>
    /// <exception cref="CommandException">The endpoint is malformed.</exception>
    public static AmazonS3Config ConfigOf(string? endpoint)
    {
        var config = new AmazonS3Config { ConnectTimeout = TimeSpan.FromSeconds(10), Timeout = TimeSpan.FromMinutes(2) };
        if (Variable("AWS_MAX_ATTEMPTS") is null) config.MaxErrorRetry = Retries;

        // Not every server knows Amazon's newer checksums. The signature covers each body, and a backup has checksums of its own.
        config.RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED;
        config.ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED;

        endpoint ??= Variable("AWS_ENDPOINT_URL_S3") ?? Variable("AWS_ENDPOINT_URL") ?? config.ServiceURL;
        var region = Variable("AWS_REGION") ?? Variable("AWS_DEFAULT_REGION")
            ?? FallbackRegionFactory.GetRegionEndpoint(includeInstanceMetadata: endpoint is null)?.SystemName
            ?? RegionEndpoint.USEast1.SystemName;
        if (endpoint is null)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
            return config;
        }

        config.ServiceURL = UrlOf(endpoint);
        config.AuthenticationRegion = region;

        // Other servers seldom have a DNS name for each bucket.
        config.ForcePathStyle = true;
        return config;
    }

    /// <exception cref="CommandException">There are no credentials.</exception>
    public static AWSCredentials CredentialsFor(AmazonS3Config config)
    {
        // The client would keep the line break with which a value from a file often ends.
        if (Variable("AWS_ACCESS_KEY_ID") is { } id && Variable(SecretVariable) is { } secret)
        {
            var token = Variable(TokenVariable);
            if ($"{id}{secret}{token}".Any(char.IsControl))
                throw new CommandException($"AWS_ACCESS_KEY_ID, {SecretVariable} and {TokenVariable} must each be one line of text.");
            return token is null ? new BasicAWSCredentials(id, secret) : new SessionAWSCredentials(id, secret, token);
        }

        try
        {
            var credentials = DefaultAWSCredentialsIdentityResolver.GetCredentials(config);
            _ = credentials.GetCredentials() ?? throw new AmazonClientException("No source has credentials.");
            return credentials;
        }
        catch (Exception failed)
        {
            // Each source has its own exceptions, and their messages can quote a file with secrets.
            var refusal = (failed as AmazonServiceException ?? failed.InnerException as AmazonServiceException)?.ErrorCode;
            throw new CommandException($"There are no usable credentials for S3{(refusal is null ? null : $" ({refusal})")}. "
                + $"Set AWS_ACCESS_KEY_ID and {SecretVariable}, or AWS_PROFILE, or give this machine a role.");
        }
    }

    /// <summary>The message of a server or of the client can quote the headers of a request.</summary>
    public static string WithoutSecrets(string message)
    {
        foreach (var name in (string[])[SecretVariable, TokenVariable])
        {
            if (Variable(name) is { } secret) message = message.Replace(secret, $"[{name}]", StringComparison.Ordinal);
        }

        return message;
    }

    private static string UrlOf(string endpoint) =>
        Uri.TryCreate(endpoint, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo: "", Query: "" }
            ? url.AbsoluteUri
            : throw new CommandException("The S3 endpoint must be a URL without credentials, such as https://host:9000.", ExitCode.Usage);

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name)?.Trim() is { Length: > 0 } text ? text : null;
}
