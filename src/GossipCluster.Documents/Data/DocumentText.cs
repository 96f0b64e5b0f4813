using GossipCluster.Core.Wire;
using GossipCluster.Json;

namespace GossipCluster.Documents.Data;

/// <summary>Writes the JSON text of documents.</summary>
internal static class DocumentText
{
    /// <summary>The text of a <see cref="DocumentStep.Set"/> or <see cref="DocumentStep.SetObject"/>.</summary>
    public static ReadOnlyMemory<byte> Of(DocumentStep value)
    {
        if (value is DocumentStep.Set set) return set.Json;

        var text = new WireWriter();
        text.WriteByte((byte)'{');
        foreach (var (name, step) in ((DocumentStep.SetObject)value).Members.OrderBy(member => member.Name, JsonText.NameOrder))
        {
            if (text.Length > 1) text.WriteByte((byte)',');
            WriteName(text, name.Span);
            text.WriteBytes(Of(step).Span);
        }

        text.WriteByte((byte)'}');
        return text.Finish();
    }

    public static byte[] ArrayOf(IReadOnlyList<ReadOnlyMemory<byte>> elements)
    {
        var text = new WireWriter();
        text.WriteByte((byte)'[');
        for (var i = 0; i < elements.Count; i++)
        {
            if (i > 0) text.WriteByte((byte)',');
            text.WriteBytes(elements[i].Span);
        }

        text.WriteByte((byte)']');
        return text.Finish();
    }

    /// <summary>Writes a name and its colon.</summary>
    public static void WriteName(WireWriter json, ReadOnlySpan<byte> name)
    {
        json.WriteByte((byte)'"');
        while (name.IndexOfAny(JsonText.Escaped) is >= 0 and var next)
        {
            json.WriteBytes(name[..next]);
            json.WriteBytes(JsonText.EscapeOf(name[next]));
            name = name[(next + 1)..];
        }

        json.WriteBytes(name);
        json.WriteBytes("\":"u8);
    }
}
