namespace GossipCluster.Offline.Storage;

/// <summary>Why a file cannot be used.</summary>
internal static class FileErrors
{
    public static IOException AlreadyOpen(string path, Exception? inner = null) =>
        new($"{path} is already open, in this process or in another one.", inner);

    public static InvalidDataException Foreign(string path) => new($"{path} is not an offline copy of GossipCluster.");

    public static InvalidDataException Damaged(string path, string cause) =>
        new($"{path} is damaged: {cause}. It may have unsent changes. Move it and its journal aside, and use another file.");
}
