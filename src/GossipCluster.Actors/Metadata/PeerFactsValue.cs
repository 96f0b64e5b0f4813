using System.Text;
using Akka.Actor;
using GossipCluster.Actors.Membership;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Metadata;

/// <summary>The binary form of a node's facts: the value of the entry <c>node/name</c>.</summary>
/// <remarks>
/// Version byte, varint incarnation, address, HTTP address, product version, 8 bytes of which the low four are the uid; from version 2 on a varint start, from version 3
/// on varint capabilities. Texts are UTF-8 with a varint length. Later versions add fields at the end, and older nodes ignore them: nodes of all versions must find each other.
/// </remarks>
internal static class PeerFactsValue
{
    private const byte Version = 3;
    private const int TextBytesMax = 1_024;

    public static byte[] Of(PeerFacts facts)
    {
        var writer = new WireWriter();
        writer.WriteByte(Version);
        writer.WriteVarint((ulong)facts.Incarnation);
        WriteText(writer, facts.Remote.ToString());
        WriteText(writer, facts.Http);
        WriteText(writer, facts.Version);
        writer.WriteUInt64(unchecked((uint)facts.Uid));
        writer.WriteVarint((ulong)facts.Start);
        writer.WriteVarint(facts.Capabilities.Bits);
        return writer.ToArray();
    }

    /// <summary>The facts of a node in a table; null if it has published none.</summary>
    public static PeerFacts? In(MetadataTable table, NodeName node) =>
        table.Find(MetadataName.Node(node)) is { } entry ? Read(entry.Value.Span) : null;

    /// <summary>Reads the binary form; null if the bytes are anything else.</summary>
    public static PeerFacts? Read(ReadOnlySpan<byte> value)
    {
        var reader = new WireReader(value);
        var form = reader.ReadByte();
        if (form < 1) reader.Fail("node facts of version 1 or later");
        var incarnation = reader.ReadLong();
        var remote = ReadText(ref reader);
        var (http, version) = (ReadText(ref reader), ReadText(ref reader));
        var uid = unchecked((int)reader.ReadUInt64());
        var start = form > 1 ? reader.ReadLong() : 0;
        var capabilities = form > 2 ? new Capabilities(reader.ReadVarint()) : default;
        if (reader.Failed || (form <= Version && !reader.AtEnd)) return null;

        try
        {
            // Parse throws where the text is not an address. A peer sent it, so it is no broken invariant of this node.
            return new PeerFacts(incarnation, Address.Parse(remote), http, version) { Uid = uid, Start = start, Capabilities = capabilities };
        }
        catch (Exception error) when (error is UriFormatException or FormatException or ArgumentException)
        {
            return null;
        }
    }

    private static void WriteText(WireWriter writer, string text) => writer.WritePrefixed(Encoding.UTF8.GetBytes(text));

    private static string ReadText(ref WireReader reader) => Encoding.UTF8.GetString(reader.ReadPrefixed(TextBytesMax));
}
