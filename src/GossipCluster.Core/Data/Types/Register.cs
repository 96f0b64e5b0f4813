using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

public abstract partial record Operation
{
    /// <summary>Writes a register.</summary>
    public sealed record Assign(ReadOnlyMemory<byte> Value) : Operation(DataType.Register)
    {
        /// <inheritdoc/>
        public override OperationError? Check(int depth, ref OperationBudget budget)
        {
            budget.Spend(Value.Length);
            var bytesMax = budget.Limits.RegisterBytesMax;
            return Value.Length <= bytesMax ? null
                : OperationError.TooLarge($"The value of a register has {Value.Length} bytes; at most {bytesMax} are allowed.", DataType.Register);
        }

        /// <inheritdoc/>
        public override void Write(WireWriter writer) => writer.WritePrefixed(Value.Span);

        /// <inheritdoc/>
        public override Sliced<OperationError?> Stage(OperationStager stager)
        {
            var (ids, writer, now) = (stager.Ids, stager.Writer, stager.Context.Now.UtcTicks);
            if (ids.IsNoted()) return null;
            using (stager.Cursor.Enter(ItemPath.Value))
            {
                if (ids.IsDone()) return ids.RefuseOther(Value.Span, RegisterBuilder.ValueOf);
                var newest = SupersedeVersions(stager);
                ids.StartPayload(hasContent: true);
                writer.Payload.WriteSigned(ids.Id is null ? now : Math.Max(now, newest + 1));
                writer.Payload.WriteBytes(Value.Span);
                writer.Add();
            }

            ids.NoteReplaced();
            return null;
        }

        /// <summary>Returns the greatest timestamp of all versions.</summary>
        /// <remarks>A write with an id leaves newer versions: it may be late, and have been replaced elsewhere.</remarks>
        private static long SupersedeVersions(OperationStager stager)
        {
            var (newest, sentAt) = (0L, stager.Ids.Ticks ?? long.MaxValue);
            foreach (ref readonly var item in stager.Cursor.Items)
            {
                var timestamp = RegisterBuilder.TimestampOf(item.Payload);
                newest = Math.Max(newest, timestamp);
                if (timestamp > sentAt && !stager.Cursor.IsRemoved(item)) continue;
                stager.Writer.Supersede(item);
                stager.Ids.Keep(WriteId.Of(item.Path, item.Payload));
            }

            return newest;
        }
    }
}

public abstract partial record DataValue
{
    /// <summary>All values of a register that were written concurrently, at least one. The first has the greatest timestamp, then the
    /// greatest node;
    /// it is the value of the register.</summary>
    public sealed record Register(IReadOnlyList<RegisterVersion> Versions) : DataValue(DataType.Register)
    {
        /// <summary>The bytes of the first version.</summary>
        public ReadOnlyMemory<byte> Value => Versions[0].Value;
    }
}

/// <summary>One of the concurrent values of a register.</summary>
/// <param name="Timestamp">When the value was written, in ticks of 100 ns since 0001-01-01 UTC on the coordinator's clock.</param>
/// <param name="Dot">The dot of the item. Its node decides between equal timestamps.</param>
/// <param name="Value">The bytes of the value.</param>
public sealed record RegisterVersion(long Timestamp, Dot Dot, ReadOnlyMemory<byte> Value);

/// <summary>Computes the value of a register.</summary>
public sealed class RegisterBuilder : ValueBuilder
{
    private static readonly Comparer<ReadOnlyMemory<byte>> ByBytes =
        Comparer<ReadOnlyMemory<byte>>.Create((a, b) => a.Span.SequenceCompareTo(b.Span));

    private readonly List<(RegisterVersion Version, ReadOnlyMemory<byte> Id)> _versions = [];
    private HashSet<ReadOnlyMemory<byte>>? _replaced;

    /// <inheritdoc/>
    public override bool HasValue => _versions.Count > 0;

    /// <summary>The timestamp of a version. A payload that begins with 0 has the id of the write first.</summary>
    internal static long TimestampOf(ReadOnlySpan<byte> payload) => new WireReader(payload[IdBytesOf(payload)..]).ReadSigned();

    /// <summary>The bytes of a version.</summary>
    public static ReadOnlySpan<byte> ValueOf(ReadOnlySpan<byte> payload)
    {
        var reader = new WireReader(payload[IdBytesOf(payload)..]);
        reader.ReadSigned();
        return payload[^reader.Remaining..];
    }

    /// <inheritdoc/>
    public override void Take(ReadOnlySpan<byte> path, in ItemView item, ReplicaTable table, KeyNotes? notes)
    {
        if (path[0] == ItemPath.Write)
        {
            (_replaced ??= new(ElementList.ByContent)).Add(item.PathMemory[^WriteId.ByteCount..]);
            return;
        }

        var idBytes = IdBytesOf(item.Payload);
        var id = idBytes > 0 ? item.PayloadMemory[1..idBytes] : default;
        var reader = new WireReader(item.Payload[idBytes..]);
        var timestamp = reader.ReadSigned();
        _versions.Add((new RegisterVersion(timestamp, new Dot(table[item.Slot], item.Counter), item.PayloadMemory[^reader.Remaining..]), id));
    }

    private static int IdBytesOf(ReadOnlySpan<byte> payload) => payload[0] == 0 ? 1 + WriteId.ByteCount : 0;

    /// <summary>A version whose write was also applied elsewhere, and replaced there, comes after the others.</summary>
    /// <remarks>Between versions of one node the value decides, because a compaction of ids changes the order of their dots.</remarks>
    public override DataValue ToValue() => new DataValue.Register(_versions is [var only] ? [only.Version] : OncePerWrite(
        _versions.OrderBy(v => _replaced?.Contains(v.Id) == true)
            .ThenByDescending(v => v.Version.Timestamp).ThenByDescending(v => v.Version.Dot.Replica.Node)
            .ThenByDescending(v => v.Version.Value, ByBytes)));

    /// <summary>A write that was repeated on another node has a version there too.</summary>
    private static List<RegisterVersion> OncePerWrite(IEnumerable<(RegisterVersion Version, ReadOnlyMemory<byte> Id)> versions)
    {
        var ids = new HashSet<ReadOnlyMemory<byte>>(ElementList.ByContent);
        return [.. versions.Where(one => one.Id.IsEmpty || ids.Add(one.Id)).Select(one => one.Version)];
    }
}

internal sealed class RegisterType() : TypeDefinition(DataType.Register, new ItemShape { CanBeField = true })
{
    public override ValueBuilder NewValue() => new RegisterBuilder();

    public override Operation ReadOperation(ref WireReader reader, int depth) =>
        new Operation.Assign(LargeBytes.CopyOf(reader.ReadPrefixed()));

    public override Sliced<ulong> AddToTag(ulong tag, DataValue value, Slicer slicer)
    {
        var versions = ((DataValue.Register)value).Versions;
        for (var i = 0; i < versions.Count; i++)
        {
            tag = ValueTag.Add(tag, versions[i].Timestamp);
            tag = ValueTag.Add(tag, versions[i].Value.Span);
        }

        return tag;
    }

    public override ReadOnlySpan<byte> IdIn(byte node, ReadOnlySpan<byte> payload) => LeadingId(payload);

    protected override bool IsContent(byte node, ReadOnlySpan<byte> payload) =>
        node == ItemPath.Value && SignedSize(payload) > 0
        && (payload[0] != 0 || (payload.Length > WriteId.ByteCount && SignedSize(payload[(WriteId.ByteCount + 1)..]) > 0));
}
