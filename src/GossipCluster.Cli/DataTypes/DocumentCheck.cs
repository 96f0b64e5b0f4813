using System.Text;
using System.Text.Json;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.DataTypes;

/// <summary>Finds what a node would refuse in a document. The readers of files refuse duplicate names.</summary>
internal static class DocumentCheck
{
    // About what a node stores beside the path and the text of a member.
    private const int ItemBytes = 16;

    private static readonly long BytesMax = OperationLimits.Default.WholeKeyBytesMax;

    /// <exception cref="InvalidDataException">A node would refuse the document.</exception>
    public static void Check(JsonElement document)
    {
        JsonValues.Fields(document, "A document");
        if (Measure(document, depth: 0, pathBytes: 0) > BytesMax)
            throw new InvalidDataException($"The document would take more than {BytesMax} bytes.");
    }

    /// <summary>Checks a value, and returns the bytes of its names and scalars.</summary>
    /// <remarks>A member is stored with the names above it, which are its path. Inside an array, there is no path.</remarks>
    private static long Measure(JsonElement value, int depth, int? pathBytes) => value.ValueKind switch
    {
        JsonValueKind.Object or JsonValueKind.Array when depth == OperationLimits.DepthMax =>
            throw new InvalidDataException($"The document has more than {OperationLimits.DepthMax} levels of objects and arrays."),
        JsonValueKind.Object when pathBytes is null && value.GetPropertyCount() > OperationLimits.Default.OperationItemsMax =>
            throw new InvalidDataException($"An object in an array has more than {OperationLimits.Default.OperationItemsMax} members."),
        JsonValueKind.Object => value.EnumerateObject().Sum(member => Measure(member, depth + 1, pathBytes)),
        JsonValueKind.Array => value.EnumerateArray().Sum(element => 1 + Measure(element, depth + 1, pathBytes: null)),
        JsonValueKind.String => 2 + Encoding.UTF8.GetByteCount(JsonValues.Text(value, "A string")),
        _ => value.GetRawText().Length,
    };

    /// <summary>An array is stored as one text, so the names in it have no limit of their own.</summary>
    private static long Measure(JsonProperty member, int depth, int? pathBytes)
    {
        var name = NameOf(member);
        var bytes = Encoding.UTF8.GetByteCount(name);
        if (bytes > OperationLimits.FieldNameBytesMax && pathBytes is not null)
            throw new InvalidDataException($"The name {Excerpt.Quote(name)} has more than {OperationLimits.FieldNameBytesMax} bytes.");
        return ((pathBytes + ItemBytes) ?? 0) + bytes + Measure(member.Value, depth, pathBytes + bytes);
    }

    private static string NameOf(JsonProperty member)
    {
        try
        {
            return member.Name;
        }
        catch (InvalidOperationException wrong)
        {
            throw new InvalidDataException("The name of a member must be valid Unicode.", wrong);
        }
    }
}
