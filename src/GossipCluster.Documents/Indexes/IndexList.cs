using System.Collections.Immutable;
using System.Text;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Indexes;

/// <summary>The indexes of a bucket type.</summary>
/// <param name="Names">Each is a JSON pointer to a member of documents, <see cref="Keys"/>, or a form with parentheses.</param>
public sealed record IndexList(ImmutableArray<string> Names)
{
    /// <summary>The name of the index that orders the keys.</summary>
    public const string Keys = Operand.KeyName;

    /// <summary>The most indexes of one bucket type.</summary>
    public const int CountMax = 32;

    /// <summary>The longest name of an index, in bytes of UTF-8.</summary>
    public const int NameBytesMax = IndexedMember.PointerBytesMax;

    internal static readonly Form<IndexList> Form =
        Forms.ArrayOf(Forms.Text(NameBytesMax), CountMax).As(names => new IndexList(names), list => list.Names);

    /// <inheritdoc cref="IndexList" path="/param"/>
    public ImmutableArray<string> Names { get; } = Names;

    /// <summary>No indexes.</summary>
    public static IndexList None { get; } = new([]);

    /// <summary>Each query looks at all of them, so they are read once.</summary>
    internal IndexShape[] Shapes => field ??= [.. Names.Select(IndexShape.Of)];

    /// <summary>What all nodes must be able to read for a name; null if those of 0.6 can, or if it is invalid.</summary>
    public static Capability? NeedsOf(string name) => (FaultOf(name) is null ? IndexShape.Of(name) : null) switch
    {
        { IsComputed: true } => Capability.FreeQueries,
        { Defaults: not null } => Capability.TypedEdits,
        _ => null,
    };

    /// <summary>Why a data type cannot have these indexes, as the end of a sentence that begins with "indexes"; null if it can.</summary>
    public string? ConflictWith(DataType type)
    {
        if (Names.Length > CountMax) return $"can have at most {CountMax} entries";
        foreach (var name in Names)
        {
            if (Encoding.UTF8.GetByteCount(name) > NameBytesMax) return $"can have at most {NameBytesMax} bytes each";
            if (Names.Count(other => other == name) > 1) return $"has '{name}' twice";
            if (name == Keys) continue;
            if (FaultOf(name) is { } fault)
                return $"must be JSON pointers such as '/customer', lists such as '(/a,/b)', or '{Keys}', but one is '{name}': {fault}";
            if (ItemLayout.Of(type) is not IHasMembers)
                return $"can name members only in the data type document. Others can have '{Keys}'";
        }

        return null;
    }

    /// <summary>True if the names are the same.</summary>
    public bool Equals(IndexList? other) => other is not null && Names.SequenceEqual(other.Names, StringComparer.Ordinal);

    /// <inheritdoc/>
    public override int GetHashCode() => Names.Length;

    private static string? FaultOf(string name)
    {
        try
        {
            _ = IndexShape.Of(name);
            return null;
        }
        catch (FormatException invalid)
        {
            return invalid.Message;
        }
    }
}
