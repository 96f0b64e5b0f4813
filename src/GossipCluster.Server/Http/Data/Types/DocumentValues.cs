using System.Runtime.InteropServices;
using System.Text.Json;
using GossipCluster.Core.Data.Items;
using GossipCluster.Documents.Data;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary>Reads the values of a document: an object as steps, and anything else as compact text.</summary>
/// <remarks>
/// Numbers keep their text. Strings get the fewest escapes, so a value has the same size and tag whichever program has written it.
/// A <c>depth</c> is the number of objects and arrays around a value.
/// </remarks>
internal static class DocumentValues
{
    public static DocumentStep ReadRoot(ref OperationParser parser, bool isPatch) => ReadStep(ref parser, depth: 0, isPatch);

    /// <summary>The step that writes the current value.</summary>
    public static DocumentStep ReadStep(ref OperationParser parser, int depth, bool isPatch)
    {
        if (parser.Token == JsonTokenType.StartObject)
        {
            var members = ReadMembers(ref parser, depth, isPatch);
            return isPatch ? new DocumentStep.Merge(members) : new DocumentStep.SetObject(members);
        }

        if (depth == 0) parser.Fail(DocumentRefusals.NoObject);
        if (isPatch && parser.Token == JsonTokenType.Null) return new DocumentStep.Remove();
        return new DocumentStep.Set(ReadText(ref parser, depth));
    }

    /// <summary>The compact text of the current value.</summary>
    public static ReadOnlyMemory<byte> ReadText(ref OperationParser parser, int depth)
    {
        if (parser.Token is not (JsonTokenType.StartObject or JsonTokenType.StartArray) && !parser.IsEscaped) return parser.Literal;

        using var text = new JsonBuffer();
        Copy(ref parser, text, depth, names: []);
        return parser.HasFailed ? default : text.Written.ToArray();
    }

    /// <summary>Refuses an object or an array at this depth if it is one too many.</summary>
    public static void CheckDepth(ref OperationParser parser, int depth)
    {
        if (depth >= OperationLimits.DepthMax) parser.Fail(DocumentRefusals.TooDeep);
    }

    private static List<MemberStep> ReadMembers(ref OperationParser parser, int depth, bool isPatch)
    {
        List<MemberStep> members = [];
        CheckDepth(ref parser, depth);
        while (parser.Next() && parser.Token != JsonTokenType.EndObject)
        {
            parser.Count();
            var name = parser.Text();
            if (name.Length > OperationLimits.FieldNameBytesMax) parser.Fail(DocumentRefusals.LongName(name.Span));
            if (parser.Next()) members.Add(new MemberStep(name, ReadStep(ref parser, depth + 1, isPatch)));
        }

        SortDistinct(ref parser, CollectionsMarshal.AsSpan(members), member => member.Name);
        return members;
    }

    /// <summary>Appends the current value to a text. The list has the names in all objects that are still open.</summary>
    private static void Copy(ref OperationParser parser, JsonBuffer text, int depth, List<ReadOnlyMemory<byte>> names)
    {
        if (parser.Token == JsonTokenType.StartObject) CopyObject(ref parser, text, depth, names);
        else if (parser.Token == JsonTokenType.StartArray) CopyArray(ref parser, text, depth, names);
        else if (parser.IsEscaped) text.ShortestString(parser.String());
        else text.Raw(parser.Literal.Span);

        // Core has the exact limits. This one only ends the copying.
        var bytesMax = parser.Limits.OperationBytesMax;
        if (text.Length > bytesMax) parser.Fail(DocumentRefusals.LargeValue(bytesMax));
    }

    private static void CopyArray(ref OperationParser parser, JsonBuffer text, int depth, List<ReadOnlyMemory<byte>> names)
    {
        CheckDepth(ref parser, depth);
        text.Raw((byte)'[');
        while (parser.Next() && parser.Token != JsonTokenType.EndArray) Copy(ref parser, text.Comma(), depth + 1, names);
        text.Raw((byte)']');
    }

    private static void CopyObject(ref OperationParser parser, JsonBuffer text, int depth, List<ReadOnlyMemory<byte>> names)
    {
        // A replacement can have any number of items, but no memory is reserved for these names.
        var namesMax = Math.Min(parser.Limits.OperationItemsMax, OperationLimits.Default.OperationItemsMax);
        var first = names.Count;
        CheckDepth(ref parser, depth);
        text.Raw((byte)'{');
        while (parser.Next() && parser.Token != JsonTokenType.EndObject)
        {
            if (names.Count == namesMax) parser.Fail(Refusal.TooManyItems(names.Count));
            names.Add(parser.Text());
            text.Comma().ShortestString(names[^1].Span).Raw((byte)':');
            if (parser.Next()) Copy(ref parser, text, depth + 1, names);
        }

        text.Raw((byte)'}');
        SortDistinct(ref parser, CollectionsMarshal.AsSpan(names)[first..], name => name);
        names.RemoveRange(first, names.Count - first);
    }

    /// <summary>Sorts members by name, and refuses a name that occurs twice.</summary>
    private static void SortDistinct<T>(ref OperationParser parser, scoped Span<T> members, Func<T, ReadOnlyMemory<byte>> nameOf)
    {
        if (members.Length < 2 || parser.HasFailed) return;

        members.Sort((one, other) => nameOf(one).Span.SequenceCompareTo(nameOf(other).Span));
        for (var i = 1; i < members.Length && !parser.HasFailed; i++)
        {
            var name = nameOf(members[i]).Span;
            if (name.SequenceEqual(nameOf(members[i - 1]).Span)) parser.Fail(DocumentRefusals.DuplicateName(name));
        }
    }
}
