using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Devices;

/// <summary>The form of something that keeps the bytes of 0.5 as long as it needs nothing newer.</summary>
internal static class TwoVersions
{
    public static Form<T> Of<T>(string what, Form<T> first, Form<T> second, Predicate<T> needsSecond)
    {
        var older = Forms.Versioned(what, 1, first);
        var newer = Forms.Versioned(what, 2, second);
        return new Form<T>(
            (ref reader) =>
            {
                var ahead = reader;
                return (ahead.ReadByte() == 2 ? newer : older).Read(ref reader);
            },
            (writer, value) => (needsSecond(value) ? newer : older).Write(writer, value));
    }
}
