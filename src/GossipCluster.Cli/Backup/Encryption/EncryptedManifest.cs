using System.Text.Json;
using GossipCluster.Cli.Backup.Storage;

namespace GossipCluster.Cli.Backup.Encryption;

/// <summary>The file <c>backup.json</c> of an encrypted backup. It names its key, so that a wrong key does not look like damage.</summary>
/// <param name="Encryption">The format.</param>
/// <param name="Key">The <see cref="EncryptionKey.Id"/>.</param>
/// <param name="Manifest">The encrypted file of the manifest, which has the names of buckets.</param>
internal sealed record EncryptedManifest(string Encryption, string Key, byte[] Manifest)
{
    public static EncryptedManifest Of(byte[] manifest, string backup, EncryptionKey key)
    {
        using var encrypted = new MemoryStream();
        using (var stream = key.Encrypt(encrypted, backup, BackupNames.Manifest)) stream.Write(manifest);
        return new EncryptedManifest(SegmentCipher.Format, key.Id, encrypted.ToArray());
    }

    /// <summary>Returns null for any other file.</summary>
    public static EncryptedManifest? TryRead(byte[] file)
    {
        try
        {
            var read = JsonSerializer.Deserialize<EncryptedManifest>(file, JsonSerializerOptions.Web);
            return read is { Encryption: SegmentCipher.Format, Key: { } id, Manifest: not null } && EncryptionKey.IsId(id) ? read : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, JsonSerializerOptions.Web);

    public Stream Open(string backup, EncryptionKey key) => key.Decrypt(new MemoryStream(Manifest), backup, BackupNames.Manifest);
}
