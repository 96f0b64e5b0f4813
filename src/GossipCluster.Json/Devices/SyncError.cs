namespace GossipCluster.Json.Devices;

/// <summary>Why a request or a change is refused: a code for programs, and a message for people.</summary>
internal sealed record SyncError(string Error, string Message = "")
{
    public const string UnsupportedVersion = "unsupported-version";
    public const string Migrated = "migrated";
    public const string Repeated = "repeated";

    public static SyncError NotExtended { get; } = new(
        "bad-operation",
        "Without \"extended\":true, a change cannot name elements or use newer parts of an edit, and an increment is a 64-bit integer.");

    public static SyncError BadSync(string message) => new("bad-sync", message);
}
