namespace GossipCluster.Documents.Devices;

/// <summary>The limits of the protocol for offline copies. Released devices rely on them, so none may be lowered.</summary>
public static class DeviceLimits
{
    /// <summary>The longest name of a user, in bytes of UTF-8.</summary>
    public const int UserBytesMax = 256;

    /// <summary>The longest name of a device, in bytes of UTF-8.</summary>
    public const int DeviceBytesMax = 128;

    /// <summary>The most changes in one request.</summary>
    public const int ChangesMax = 1_000;

    /// <summary>The most runs that the changes of one request come from.</summary>
    public const int UploadRunsMax = 16;

    /// <summary>The most bytes that the changes of one request take in JSON.</summary>
    public const int UploadBytesMax = 1 << 20;

    /// <summary>The most ranges in one request.</summary>
    public const int RangesMax = 256;

    /// <summary>The most tags that a request lists for one range.</summary>
    public const int RangeTagsMax = 64;

    /// <summary>The most tags in one request.</summary>
    public const int TagsMax = 8_192;

    /// <summary>The most tags of documents that a device offers to produce itself.</summary>
    public const int HaveMax = 4_096;

    /// <summary>The most further changes that one repeat replaces.</summary>
    public const int ReplacesMax = 1_000;

    /// <summary>The most refused changes that a request asks about.</summary>
    public const int OpenMax = 128;

    /// <summary>The most migrations of a bucket. A backup has them in one record.</summary>
    public const int MigrationsMax = 256;

    /// <summary>The most devices of a bucket.</summary>
    public const int DevicesMax = 10_000;

    /// <summary>The most devices that one user has in a bucket, unless the application allows more.</summary>
    public const int UserDevicesMax = 100;

    /// <summary>Devices cannot add documents to a bucket or selection that has so many.</summary>
    public const int DocumentsMax = 100_000;

    /// <summary>The longest document that is sent to a device, in bytes.</summary>
    public const int DocumentBytesMax = 4 << 20;

    /// <summary>The most devices on one page of a listing.</summary>
    public const int PageMax = 1_000;

    /// <summary>The greatest number in a request. JavaScript cannot count further.</summary>
    public const long NumberMax = (1L << 53) - 1;

    /// <summary>The longest wait for a change.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(60);
}
