using System.IO.Hashing;
using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Data;

/// <summary>The payload of a version, an append or an owner item: see <see cref="DocumentPath"/>.</summary>
/// <remarks>
/// <code>
/// payload := [00 id] flags signed(timestamp - time of the id) [varint(item count)] [prefixed(owner...)] [identity] text
/// flags   := 01, plus 02 for a marker, which has a count and no text, plus 04 if there are owners, plus 08 for an identity
/// </code>
/// The <i>owners</i> of an edit are the <see cref="Creation"/>s of the object that it was made in (see <see cref="SupersededVersions"/>),
/// or the items with the text that it edits.
/// </remarks>
internal readonly ref struct DocumentItem
{
    private const byte Plain = 1;
    private const byte MarkerFlag = 2;
    private const byte OwnersFlag = 4;
    private const byte IdentityFlag = 8;

    private readonly ReadOnlySpan<byte> _owners;
    private readonly int _itemCount;
    private readonly bool _isMalformed;

    public DocumentItem(ReadOnlySpan<byte> payload)
    {
        var reader = new WireReader(WriteId.Skip(payload));
        Id = reader.Remaining < payload.Length ? payload.Slice(1, WriteId.ByteCount) : default;
        var flags = reader.ReadByte();
        IsMarker = (flags & MarkerFlag) != 0;
        Timestamp = unchecked(reader.ReadSigned() + (Id.IsEmpty ? 0 : TicksOf(WriteId.MadeAtOf(Id))));
        if (IsMarker) _itemCount = reader.ReadInt(int.MaxValue, "the number of items of an object");
        if ((flags & OwnersFlag) != 0) _owners = reader.ReadPrefixed();
        if ((flags & IdentityFlag) != 0) Identity = DocumentIdentity.Form.Read(ref reader);
        Text = payload[^reader.Remaining..];
        _isMalformed = reader.Failed || (flags & ~(MarkerFlag | OwnersFlag | IdentityFlag)) != Plain;
    }

    /// <summary>The id of the write; empty if it had none.</summary>
    public ReadOnlySpan<byte> Id { get; }

    /// <summary>The coordinator's time in ticks since 1970 UTC. It is negative for a default, which loses against any set.</summary>
    public long Timestamp { get; }

    public bool IsMarker { get; }

    /// <summary>Only a version of the document itself can have one: see <see cref="DocumentIdentity"/>.</summary>
    public uint? Identity { get; }

    /// <summary>For a version: true if it says that an element or member of a text was removed.</summary>
    public bool IsGone => !IsMarker && Text.IsEmpty;

    /// <summary>The JSON text, which ends the payload.</summary>
    public ReadOnlySpan<byte> Text { get; }

    /// <inheritdoc cref="Creation.Stamp"/>
    public uint Stamp => StampOf(Id.IsEmpty ? (UInt128)Int128.Abs(Timestamp) : WriteId.NumberOf(Id));

    public OwnerEnumerator Owners => new(_owners);

    public static uint StampOf(UInt128 write) => unchecked((uint)XxHash3.HashToUInt64(MemoryMarshal.AsBytes<UInt128>([write])));

    /// <summary>The <see cref="Text"/> of a valid payload. Most have neither a count nor owners, so only the time is skipped.</summary>
    public static ReadOnlySpan<byte> TextOf(ReadOnlySpan<byte> payload)
    {
        var rest = WriteId.Skip(payload);
        if (rest is not [Plain, ..]) return new DocumentItem(payload).Text;

        for (var i = 1; i < rest.Length; i++)
        {
            if (rest[i] < 0x80) return rest[(i + 1)..];
        }

        return default;
    }

    public static bool IsValid(byte node, ReadOnlySpan<byte> payload)
    {
        var item = new DocumentItem(payload);
        var owners = new WireReader(item._owners);
        while (owners is { Remaining: > 0, Failed: false }) Creation.Read(ref owners);
        return !item._isMalformed && !owners.Failed && node switch
        {
            ItemPath.Presence => !item.IsMarker && item.Text.IsEmpty,
            ItemPath.Value => item.IsMarker ? item.Text.IsEmpty : item.Text is not [(byte)'['],
            ItemPath.Element => !item.IsMarker && item.Text is [(byte)'[', .., (byte)']'],
            _ => false,
        };
    }

    /// <summary>Writes what stands between the id and the text. Only a marker has an <paramref name="itemCount"/>.</summary>
    public static void WriteHead(
        WireWriter payload, WriteId? id, long timestamp, int? itemCount, IReadOnlyList<Creation> owners, uint? identity = null)
    {
        var flags = (itemCount is null ? 0 : MarkerFlag) | (owners.Count == 0 ? 0 : OwnersFlag) | (identity is null ? 0 : IdentityFlag);
        payload.WriteByte((byte)(Plain | flags));
        payload.WriteSigned(timestamp - TicksOf(id?.MadeAt ?? 0));
        if (itemCount is { } count) payload.WriteCount(count);
        if (owners.Count > 0) WriteOwners(payload, owners);
        if (identity is { } given) DocumentIdentity.Form.Write(payload, given);
    }

    /// <summary>The creation that ends with the marker or text with this dot.</summary>
    public Creation CreationAt(Dot dot) => new(Stamp, dot, (int)Math.Min(_itemCount, dot.Counter - 1));

    /// <summary>True if the version is a member of that creation, or was written in it.</summary>
    public bool BelongsTo(uint stamp)
    {
        if (_owners.IsEmpty) return Stamp == stamp;
        foreach (var owner in Owners)
        {
            if (owner.Stamp == stamp) return true;
        }

        return false;
    }

    private static void WriteOwners(WireWriter payload, IReadOnlyList<Creation> owners)
    {
        var start = payload.BeginPrefixed();
        for (var i = 0; i < owners.Count; i++) owners[i].Write(payload);
        payload.EndPrefixed(start);
    }

    private static long TicksOf(long milliseconds) => milliseconds * TimeSpan.TicksPerMillisecond;

    public ref struct OwnerEnumerator(ReadOnlySpan<byte> owners)
    {
        private WireReader _reader = new(owners);

        public Creation Current { get; private set; }

        public readonly OwnerEnumerator GetEnumerator() => this;

        public bool MoveNext()
        {
            if (_reader.Remaining == 0) return false;
            Current = Creation.Read(ref _reader);
            return !_reader.Failed;
        }
    }
}
