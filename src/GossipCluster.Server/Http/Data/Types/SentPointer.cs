using GossipCluster.Json;
using GossipCluster.Json.Edits;
using GossipCluster.Core.Data.Items;
using GossipCluster.Documents.Data;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary>A place in a document (RFC 6901). A token that begins with <c>~=</c> names an element by its content.</summary>
/// <param name="Text">The pointer as the client wrote it.</param>
/// <param name="Names">The members and <see cref="ElementSelector">selectors</see> from the root to the place, without escapes.</param>
internal readonly record struct SentPointer(ReadOnlyMemory<byte> Text, ReadOnlyMemory<byte>[] Names)
{
    /// <summary>The whole document.</summary>
    public static readonly SentPointer Root = new(default, []);

    /// <summary>Reads the current string or member name. Each name in it counts against the limit of an operation.</summary>
    public static SentPointer Read(ref OperationParser parser)
    {
        var text = parser.Text();
        var count = text.Span.Count((byte)'/');
        if (!JsonPointer.IsValidInEdit(text.Span)) parser.Fail(DocumentRefusals.BadPointer(text.Span));
        if (count > OperationLimits.DepthMax) parser.Fail(DocumentRefusals.TooDeep);
        parser.Count(Math.Max(1, count));
        if (parser.HasFailed || text.IsEmpty) return Root;

        var names = new ReadOnlyMemory<byte>[count];
        var rest = text[1..];
        var level = 0;
        foreach (var range in rest.Span.Split((byte)'/'))
        {
            var token = rest[range];
            names[level++] = ElementMatch.IsToken(token.Span) ? ReadSelector(ref parser, token).ToToken() : ReadName(ref parser, token);
        }

        return new SentPointer(text, names);
    }

    public static ElementSelector ReadSelector(ref OperationParser parser, ReadOnlyMemory<byte> token)
    {
        var isSplit = ElementMatch.TrySplit(token.Span, out var json, out var number);
        var selector = isSplit ? new ElementSelector(JsonPointer.Unescape(token[json]), number) : default;
        if (selector.Json.IsEmpty || !selector.IsValid) parser.Fail(DocumentRefusals.BadMatch(token.Span));
        return selector;
    }

    /// <summary>Orders by names, so a place comes directly before those below it.</summary>
    public static int Compare(SentPointer one, SentPointer other) =>
        CompareCommon(one, other) is not 0 and var order ? order : one.Names.Length.CompareTo(other.Names.Length);

    /// <summary>True if both name the same place, or one is below the other.</summary>
    public bool Overlaps(SentPointer other) => CompareCommon(this, other) == 0;

    public bool HasElementAt(int level) => level < Names.Length && ElementSelector.Of(Names[level]) is not null;

    /// <summary>True if one leads to a member of a value, and the other to an element of the same value.</summary>
    public bool Contradicts(SentPointer other)
    {
        for (var level = 0; level < Math.Min(Names.Length, other.Names.Length); level++)
        {
            if (!Names[level].Span.SequenceEqual(other.Names[level].Span)) return HasElementAt(level) != other.HasElementAt(level);
        }

        return false;
    }

    private static ReadOnlyMemory<byte> ReadName(ref OperationParser parser, ReadOnlyMemory<byte> token)
    {
        var name = JsonPointer.Unescape(token);
        if (name.Length > OperationLimits.FieldNameBytesMax) parser.Fail(DocumentRefusals.LongName(name.Span));
        return name;
    }

    private static int CompareCommon(SentPointer one, SentPointer other)
    {
        for (var level = 0; level < Math.Min(one.Names.Length, other.Names.Length); level++)
        {
            if (one.Names[level].Span.SequenceCompareTo(other.Names[level].Span) is not 0 and var order) return order;
        }

        return 0;
    }
}
