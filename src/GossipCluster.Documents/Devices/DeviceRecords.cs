using System.Text;
using System.Text.Unicode;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Devices;

/// <summary>A hidden register that a backup has beside the documents of its bucket.</summary>
/// <param name="Name">The name of its key.</param>
/// <param name="Value">Its value.</param>
public sealed record DeviceRecord(ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> Value);

/// <summary>The names and forms of the hidden registers that a bucket has for its devices.</summary>
/// <remarks>
/// <code>
///   device:USER 00 DEVICE    the mark
///   repeats:USER 00 DEVICE   the ids of the changes whose repeats were applied
///   forgotten                the ids of deleted marks
///   epoch                    the epoch; missing before the first restore into the running cluster
///   migrations               the migrations that have begun
/// </code>
/// </remarks>
public static class DeviceRecords
{
    internal static readonly Form<long> EpochForm = Forms.Versioned("the epoch of a bucket", 1, Forms.Long);
    internal static readonly Form<IReadOnlyList<ulong>> IdsForm = Forms.Versioned("a list of ids", 1, Forms.ListOf(Forms.Fixed64));

    internal static readonly Form<IReadOnlyList<MigrationNote>> MigrationsForm =
        Forms.Versioned("the migrations of a bucket", 1, Forms.ListOf(MigrationNote.Form));

    internal static ReadOnlySpan<byte> MarkPrefix => "device:"u8;

    internal static ReadOnlySpan<byte> RepeatsPrefix => "repeats:"u8;

    internal static ReadOnlySpan<byte> Forgotten => "forgotten"u8;

    internal static ReadOnlySpan<byte> Epoch => "epoch"u8;

    internal static ReadOnlySpan<byte> Migrations => "migrations"u8;

    /// <summary>True for the key of such a register.</summary>
    public static bool Includes(Key key) => key.IsHidden
        && (key.NameBytes.StartsWith(MarkPrefix) || key.NameBytes.StartsWith(RepeatsPrefix)
            || key.NameBytes.SequenceEqual(Forgotten) || key.NameBytes.SequenceEqual(Epoch) || key.NameBytes.SequenceEqual(Migrations));

    /// <summary>The device that follows a prefix in a name; null if there is none.</summary>
    internal static DeviceName? DeviceIn(ReadOnlySpan<byte> name, ReadOnlySpan<byte> prefix) =>
        name.StartsWith(prefix) && Utf8.IsValid(name)
        && Encoding.UTF8.GetString(name[prefix.Length..]).Split('\0') is [var user, var device]
            ? new DeviceName(user, device)
            : null;

    internal static bool IsValid(DeviceRecord record)
    {
        var name = record.Name.Span;
        var value = record.Value.Span;
        if (DeviceIn(name, MarkPrefix) is { IsValid: true }) return DeviceMark.Form.TryRead(value, out _, out _);
        if (DeviceIn(name, RepeatsPrefix) is { IsValid: true } || name.SequenceEqual(Forgotten))
            return IdsForm.TryRead(value, out _, out _);
        if (name.SequenceEqual(Migrations)) return MigrationsForm.TryRead(value, out _, out _);

        return name.SequenceEqual(Epoch) && EpochForm.TryRead(value, out _, out _);
    }
}
