namespace GossipCluster.Cli.Backup;

/// <summary>A line of a backup with something that a bucket stores about its devices. It is no key, and only nodes can read it.</summary>
/// <param name="Record">Its name.</param>
/// <param name="Leaf">The leaf of the hash tree that contains it.</param>
/// <param name="Type">The bucket type.</param>
/// <param name="Bucket">The bucket.</param>
/// <param name="Content">Its value.</param>
internal sealed record SavedRecord(byte[] Record, int Leaf, string Type, string Bucket, byte[] Content)
{
    public int ByteCount => Record.Length + Content.Length;

    /// <summary>Each device has one mark. The other records are about the whole bucket.</summary>
    public bool IsMark => Record.AsSpan().StartsWith("device:"u8);

    /// <summary>A bucket can have this record without ever having had a device.</summary>
    public bool ListsMigrations => Record.AsSpan().SequenceEqual("migrations"u8);
}
