using System.IO.Hashing;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Devices;

/// <summary>Where the data of a cluster comes from (docs/design.md#offline-devices).</summary>
/// <remarks>
/// A restore into a new cluster gives the marks a random <i>era</i>. A counted one would repeat if a backup is restored twice. A cluster
/// and all that are restored from it are one <i>family</i>.
/// <para>
/// A device without a mark starts from revision 0 only if its origin is from this family, and the bucket has not forgotten its mark. It has
/// then registered after the backup, and also takes the place of a mark with its name that has processed nothing. For this, each forgotten
/// mark leaves 8 bytes in the bucket.
/// </para>
/// </remarks>
/// <param name="Family">The same in a cluster and in all that were restored from its backups, with their marks.</param>
/// <param name="Era">0 in the first cluster of a family, and a random number in each restored one.</param>
public readonly record struct History(ulong Family, ulong Era)
{
    internal static readonly Form<History> Form =
        Forms.Fields(Forms.Fixed64, Forms.Fixed64, (family, era) => new History(family, era), both => (both.Family, both.Era));

    /// <summary>A number that shows later that a mark was given out in this family, for this user and device. It is never 0.</summary>
    /// <remarks>It guards against a wrong address or sign-in. A device that forges it could also just register.</remarks>
    internal ulong OriginOf(Key bucket, DeviceName device, ulong mark)
    {
        var writer = new WireWriter();
        writer.WriteUInt64(Family);
        writer.WriteUInt64(mark);
        writer.WritePrefixed(bucket.TypeBytes);
        DeviceName.Form.Write(writer, device);
        return XxHash3.HashToUInt64(writer.Written) | 1;
    }
}
