namespace GossipCluster.Documents.Devices;

/// <summary>What a proposer keeps and does for devices. The simulator lowers these sizes, so that short runs reach them.</summary>
internal sealed record DeviceSizes
{
    /// <inheritdoc cref="DeviceLimits.DevicesMax"/>
    public int DevicesMax { get; init; } = DeviceLimits.DevicesMax;

    /// <inheritdoc cref="DeviceLimits.DocumentsMax"/>
    public int DocumentsMax { get; init; } = DeviceLimits.DocumentsMax;

    /// <summary>The runs in a mark: twice those of an upload, so that a device learns all outcomes before their run is dropped.</summary>
    public int RunsMax { get; init; } = 2 * DeviceLimits.UploadRunsMax;

    /// <summary>The spans of refusals in a mark.</summary>
    public int SpansMax { get; init; } = 64;

    /// <summary>The latest changes whose ids a mark has. Each upload stores them all.</summary>
    public int RecentIdsMax { get; init; } = 128;

    /// <summary>The latest repeats of a device that cannot take effect again.</summary>
    public int RepeatsMax { get; init; } = 4096;

    /// <summary>With so many forgotten marks, a bucket no longer proves that another mark has never been in it.</summary>
    public int ForgottenMax { get; init; } = DeviceLimits.DevicesMax;

    /// <summary>The views of one bucket that have an index.</summary>
    public int ViewsMax { get; init; } = 2 * DeviceLimits.DevicesMax;

    /// <summary>The memory of these indexes: about two million tags.</summary>
    public long ViewBytesMax { get; init; } = 512 << 20;

    /// <summary>The documents of a reply. A larger document travels alone.</summary>
    public int ReplyBytesMax { get; init; } = 1 << 20;

    /// <summary>The earlier sums of a bucket that its index remembers: enough for one upload. It keeps up to twice as many.</summary>
    public int RecentSumsMin { get; init; } = 1024;

    /// <summary>The bytes of items that one request adds to an index: some thousand documents. The partition waits meanwhile.</summary>
    public long IndexWorkMax { get; init; } = 8 << 20;
}
