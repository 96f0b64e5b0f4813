using System.Collections.Immutable;
using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary>The JSON of a data type: its name, its operations and its values.</summary>
internal abstract class TypeJson(DataType type, string name)
{
    public static readonly ImmutableArray<TypeJson> All =
    [
        new CounterJson(), new SetJson(), new GrowOnlyJson(DataType.GSet, "gset"), new RegisterJson(), new FlagJson(),
        new GrowOnlyJson(DataType.Hll, "hll"), new LimitJson(), new ListJson(), new SortedSetJson(), new DocumentJson(), new MapJson(),
    ];

    private static readonly Dictionary<DataType, TypeJson> ByType = All.ToDictionary(json => json.Type);

    /// <summary>All names, as part of a sentence.</summary>
    public static readonly string Names = $"{string.Join(", ", All[..^1].Select(json => json.Name))} or {All[^1].Name}";

    private readonly byte[] _utf8 = Encoding.UTF8.GetBytes(name);

    /// <summary>The data type.</summary>
    public DataType Type => type;

    /// <summary>The name in URLs, bucket properties and answers.</summary>
    public string Name => name;

    /// <summary>The name in UTF-8.</summary>
    public ReadOnlySpan<byte> Utf8 => _utf8;

    /// <summary>True if answers have a context in their JSON. These are the types from which a client can remove what it has read.</summary>
    public virtual bool HasContext => true;

    /// <summary>True if maps can have fields of this type.</summary>
    public virtual bool CanBeField => true;

    /// <summary>Operations for the OpenAPI document.</summary>
    public abstract IReadOnlyList<(string Name, string Json)> Examples { get; }

    /// <summary>The operations that the dashboard offers for a key.</summary>
    public abstract IReadOnlyList<FormOperation> Form { get; }

    /// <summary>Finds the JSON of a data type.</summary>
    public static TypeJson Of(DataType type) => ByType[type];

    /// <summary>Finds a data type by its name; null if there is none.</summary>
    public static TypeJson? Named(ReadOnlySpan<byte> name)
    {
        foreach (var json in All)
        {
            if (name.SequenceEqual(json._utf8)) return json;
        }

        return null;
    }

    /// <summary>Writes a datum: type, value and, if given, the context.</summary>
    public static void WriteDatum(JsonBuffer json, DataValue value, string? context, bool allVersions)
    {
        json.Raw("{\"type\":\""u8).Raw(Of(value.Type).Utf8).Raw("\",\"value\":"u8);
        WriteValue(json, value, allVersions);
        if (context is not null) json.Raw(",\"context\":"u8).String(context);
        json.Raw((byte)'}');
    }

    /// <summary>Writes only the value. Equal values give the same bytes on every node.</summary>
    /// <param name="json">The output.</param>
    /// <param name="value">The value.</param>
    /// <param name="allVersions">True to write a register as an array of all concurrent values, the winner first.</param>
    public static void WriteValue(JsonBuffer json, DataValue value, bool allVersions) => Of(value.Type).Write(json, value, allVersions);

    /// <summary>About the size of the JSON of a value.</summary>
    /// <param name="value">The value.</param>
    /// <param name="countMax">How many members of each collection to count. Each member has at least one byte.</param>
    public static long BytesOf(DataValue value, int countMax) => sizeof(long) + Of(value.Type).Measure(value, countMax);

    /// <summary>Reads an operation. The parser is at its first token, and is left at its last one. Void if the parser has failed.</summary>
    /// <param name="parser">The parser.</param>
    /// <param name="depth">The number of maps around the operation.</param>
    public abstract Operation Read(ref OperationParser parser, int depth);

    /// <summary>Writes a value of this type, see <see cref="WriteValue"/>.</summary>
    public abstract void Write(JsonBuffer json, DataValue value, bool allVersions);

    /// <summary>The bytes of a value of this type beyond those of a number, see <see cref="BytesOf"/>.</summary>
    protected abstract long Measure(DataValue value, int countMax);
}
