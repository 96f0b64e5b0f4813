using System.Runtime.InteropServices;

namespace GossipCluster.Json.Conditions;

/// <summary>The JSON that a query uses in place of missing members.</summary>
internal sealed class MemberDefaults
{
    private readonly Dictionary<string, byte[]> _texts = new(StringComparer.Ordinal);

    public static MemberDefaults None { get; } = new();

    /// <summary>Empty if the member has no default.</summary>
    public ReadOnlyMemory<byte> this[IndexedMember? member] => member is null ? default : _texts.GetValueOrDefault(member.Identity);

    /// <exception cref="FormatException">The text is no JSON object whose names are pointers.</exception>
    public static MemberDefaults Parse(string text) => QueryJson.Read(text, json =>
    {
        var defaults = new MemberDefaults();
        foreach (var member in QueryJson.MembersOf(json, "it"))
        {
            if (!JsonPointer.IsValid(member.Name)) throw new FormatException($"'{member.Name}' is no JSON pointer such as /priority");
            defaults._texts[new IndexedMember(member.Name).Identity] = JsonMarshal.GetRawUtf8Value(member.Value).ToArray();
        }

        return defaults;
    });
}
