using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Devices;

/// <summary>The form of something that keeps the bytes of 0.5 as long as it needs nothing newer.</summary>
internal static class TwoVersions
{
    public static Form<T> Of<T>(string what, Form<T> first, Form<T> second, Predicate<T> needsSecond) =>
        Forms.Versioned(what, 1, first).Or(what, 2, second, needsSecond);

    /// <summary>Adds a further version to a form that begins with its version.</summary>
    public static Form<T> Or<T>(this Form<T> older, string what, byte version, Form<T> form, Predicate<T> isNeeded)
    {
        var newer = Forms.Versioned(what, version, form);
        return new Form<T>(
            (ref reader) =>
            {
                var ahead = reader;
                return (ahead.ReadByte() == version ? newer : older).Read(ref reader);
            },
            (writer, value) => (isNeeded(value) ? newer : older).Write(writer, value));
    }
}
