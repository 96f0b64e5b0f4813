namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>A folder with what one version has stored and answered. Never change the files of a release.</summary>
internal sealed record Recording(string Folder)
{
    /// <summary>The arguments of the recorded nodes.</summary>
    public static readonly string[] Arguments = ["--partitions", "8"];

    /// <summary>Whether the nodes served Redis clients.</summary>
    public bool HasRedis => Lines("redis.txt").Length > 0;

    public static Recording Of(string release) => new(Path.Combine(AppContext.BaseDirectory, "Releases", release));

    public string PathOf(string file) => Path.Combine(Folder, file);

    /// <summary>The lines of a file; none if the version had nothing of this kind.</summary>
    public string[] Lines(string file) => File.Exists(PathOf(file)) ? File.ReadAllLines(PathOf(file)) : [];

    /// <summary>The lines of a file, each split into at most this number of words.</summary>
    public IEnumerable<string[]> Rows(string file, int words) => Lines(file).Select(line => line.Split(' ', words));

    public void Save(string file, IEnumerable<string> lines) =>
        File.WriteAllText(PathOf(file), string.Concat(lines.Select(line => line + "\n")));

    /// <summary>The environment of a node, with the cluster secret that has signed the recorded contexts.</summary>
    /// <param name="isOpen">Whether clients need no token.</param>
    public Dictionary<string, string> EnvironmentOf(bool isOpen)
    {
        Dictionary<string, string> environment = [];
        if (Lines("region.txt") is [var region]) environment["GOSSIPCLUSTER__REGION"] = region;
        if (Lines("secret.txt") is not [var secret]) return environment;
        environment["GOSSIPCLUSTER__CLUSTER_SECRET"] = secret;
        if (isOpen) environment["GOSSIPCLUSTER__OPEN"] = "on";
        return environment;
    }
}
