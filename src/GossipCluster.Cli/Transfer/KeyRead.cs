using GossipCluster.Cli.Transfer.Files;

namespace GossipCluster.Cli.Transfer;

/// <summary>The result of one read of a batch.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Name">The name of the key.</param>
/// <param name="Key">The key with its value; null if it does not exist or is too large.</param>
/// <param name="Context">What a delete of this value needs.</param>
/// <param name="IsTooLarge">True if the key exists, but cannot be read whole.</param>
internal sealed record KeyRead(string Bucket, string Name, FileKey? Key, string Context, bool IsTooLarge);
