using System.Text;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Devices;

/// <summary>Names a device within a bucket.</summary>
/// <param name="User">Set by the application, so that no device can use the mark of another user. It may be empty.</param>
/// <param name="Device">Chosen by the device.</param>
public readonly record struct DeviceName(string User, string Device)
{
    internal static readonly Form<DeviceName> Form = Forms.Fields(
        Forms.Text(DeviceLimits.UserBytesMax), Forms.Text(DeviceLimits.DeviceBytesMax),
        (user, device) => new DeviceName(user, device), name => (name.User, name.Device));

    /// <summary>True if both parts are within their limits, and have no control characters.</summary>
    public bool IsValid => IsText(User, DeviceLimits.UserBytesMax) && IsText(Device, DeviceLimits.DeviceBytesMax) && Device.Length > 0;

    internal string? Complaint => IsValid
        ? null
        : $"The name of a device has 1 to {DeviceLimits.DeviceBytesMax} bytes, and that of its user at most {DeviceLimits.UserBytesMax}. "
            + "Neither may have control characters.";

    private static bool IsText(string? text, int bytesMax) =>
        text is not null && Encoding.UTF8.GetByteCount(text) <= bytesMax && !text.Any(char.IsControl);
}
