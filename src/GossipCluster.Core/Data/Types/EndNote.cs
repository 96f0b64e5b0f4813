using System.Text;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>Says that the rights of an account are over. Any primary may write it, while only the owner writes the account.</summary>
/// <remarks>Its name is that of the account after "!", so it sorts before all accounts.</remarks>
/// <param name="Ring">The ring of the rights.</param>
/// <param name="Taken">What the owner had taken in the end. A replica that knows of less must not hand out the rest.</param>
internal readonly record struct EndNote(long Ring, long Taken)
{
    public const char Prefix = '!';

    public static byte[] NameFor(LimitAccount account) => Encoding.UTF8.GetBytes(Prefix + account.Name);

    public static EndNote Read(ref WireReader reader)
    {
        var form = LimitAccount.Read(string.Empty, ref reader, out var ring);
        return new EndNote(ring, Taken: form.RefillAt);
    }

    public void Write(WireWriter writer) => new LimitAccount(string.Empty, 0, 0, 0, RefillAt: Taken).Write(writer, Ring);

    public bool Ends(LimitAccount account, long ringOfAccount) => ringOfAccount == Ring && account.Taken >= Taken;
}
