using GossipCluster.Actors.Storage.Sqlite;

namespace GossipCluster.Actors.Storage.Service;

/// <summary>Keeps a node from starting empty although its data directory shows that its data is under another name or provider.</summary>
/// <remarks>
/// With SQLite, the log itself names its node. Other providers keep nothing in the directory, so a file there notes the provider.
/// </remarks>
public static class DataDirectory
{
    private const string ProviderFile = "storage-provider";

    /// <summary>Checks the directory, which must exist, and notes the provider in it. Blocks.</summary>
    /// <returns>Null, or why the node must not start and what to do.</returns>
    public static string? Claim(StorageOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        var (file, provider) = (Path.Combine(options.DataDirectory, ProviderFile), options.Provider.ToString().ToLowerInvariant());
        var noted = File.Exists(file) ? File.ReadAllText(file).Trim() : "";
        var owner = SqliteDatabase.FindOwner(options);
        if (options.Provider != StorageProvider.Sqlite)
        {
            if (noted == provider) return null;
            if (owner == options.Owner) return OtherProvider("sqlite", provider);
            Note(file, provider);
            return null;
        }

        if (owner is null) return noted.Length > 0 ? OtherProvider(noted, provider) : null;
        return owner == options.Owner
            ? null
            : $"it holds the data of the node '{owner}', so '{options.Owner}' would start empty. "
                + $"Keep the name '{owner}', or give the new node an empty directory.";
    }

    private static void Note(string file, string provider)
    {
        try
        {
            File.WriteAllText(file, provider + "\n");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The data is on the server, so the node also runs with a directory that it cannot write.
        }
    }

    private static string OtherProvider(string stored, string wanted) =>
        $"the node keeps its data in {stored}, so it would start empty with {wanted}. Set storage-provider to {stored}. "
        + "To change the provider, start the node on an empty directory while it can reach the other nodes.";
}
