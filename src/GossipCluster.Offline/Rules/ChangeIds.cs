using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>Makes ids. A snapshot of memory can repeat random numbers, so the time and the content are mixed in.</summary>
internal static class ChangeIds
{
    public static ulong Of(Change change, ulong random) =>
        Mix(random ^ change.After ^ HashOf(RequestJson.Write(change.Steps)), change.MadeAt.ToString("O", CultureInfo.InvariantCulture));

    public static ulong Mix(ulong id, string text) => HashOf(Encoding.UTF8.GetBytes($"{id:x16}{text}"));

    /// <summary>Never 0, which stands for a missing id.</summary>
    private static ulong HashOf(byte[] bytes) => Math.Max(1, BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(bytes)));
}
