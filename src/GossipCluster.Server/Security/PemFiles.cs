using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using GossipCluster.Commands;

namespace GossipCluster.Node.Security;

/// <summary>The content of the two files of a certificate. Its errors say which file is wrong; those of .NET do not.</summary>
/// <param name="Certificates">The certificate, followed by those of intermediate authorities.</param>
/// <param name="Key">Its private key.</param>
internal sealed record PemFiles(string Certificates, string Key)
{
    /// <exception cref="CryptographicException">A file cannot be read, or has the wrong kind of content.</exception>
    public static PemFiles Read(string certificateFile, string keyFile)
    {
        var (certificate, key) = ($"--http-certificate '{certificateFile}'", $"--http-key '{keyFile}'");
        var files = new PemFiles(TextOf(certificate, certificateFile), TextOf(key, keyFile));
        if (!files.Certificates.Contains("-BEGIN CERTIFICATE-", StringComparison.Ordinal))
            throw new CryptographicException($"{certificate} contains no certificate: the line BEGIN CERTIFICATE is missing.");
        if (!files.Key.Contains("PRIVATE KEY-", StringComparison.Ordinal))
            throw new CryptographicException($"{key} contains no private key: the line BEGIN PRIVATE KEY is missing.");
        if (files.Key.Contains("BEGIN ENCRYPTED", StringComparison.Ordinal) || files.Key.Contains("4,ENCRYPTED", StringComparison.Ordinal))
            throw new CryptographicException($"{key} is encrypted with a password. To decrypt it: openssl pkey -in FILE -out NEW_FILE");
        return files;
    }

    /// <summary>The certificate with its key. The caller disposes of it.</summary>
    /// <exception cref="CryptographicException">A file is damaged, or the two do not belong together.</exception>
    public X509Certificate2 Load()
    {
        var reason = "--http-certificate is damaged or cut off.";
        try
        {
            X509Certificate2.CreateFromPem(Certificates).Dispose();
            reason = "--http-key is damaged, or it is not the RSA or ECDSA key of the first certificate in --http-certificate.";
            return X509Certificate2.CreateFromPem(Certificates, Key);
        }
        catch (Exception wrong) when (wrong is CryptographicException or ArgumentException)
        {
            throw new CryptographicException(reason, wrong);
        }
    }

    /// <summary>Without the key.</summary>
    public override string ToString() => nameof(PemFiles);

    private static string TextOf(string setting, string file)
    {
        try
        {
            return TextFile.Read(file);
        }
        catch (IOException failed)
        {
            throw new CryptographicException($"{setting} must be a PEM file that this process can read. {failed.Message}", failed);
        }
    }
}
