using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

public abstract partial record Operation
{
    /// <summary>Removes fields of a map, then updates others. A field in both lists contains only the update afterwards.</summary>
    public sealed record UpdateMap(IReadOnlyList<FieldUpdate> Update, IReadOnlyList<FieldName> Remove) : Operation(DataType.Map)
    {
        /// <inheritdoc/>
        public override bool Removes => Remove.Count > 0 || Update.Any(update => update.Operation.Removes);

        /// <inheritdoc/>
        public override bool OnlyRemoves => Remove.Count + Update.Count > 0 && Update.All(update => update.Operation.OnlyRemoves);

        /// <inheritdoc/>
        public override bool IsRepeatable => Remove.Count == 0 && Update.All(update => update.Operation.IsRepeatable);

        /// <inheritdoc/>
        public override bool FitsFullKey => Update.Count == 0 || OnlyRemoves;

        /// <inheritdoc/>
        public override OperationError? Check(int depth, ref OperationBudget budget)
        {
            var seen = Update.Count > 1 ? new HashSet<FieldName>() : null;
            foreach (var field in Remove)
            {
                if (CheckField(field, ref budget) is { } error) return error;
            }

            for (var i = 0; i < Update.Count; i++)
            {
                var (field, operation) = Update[i];
                if (CheckField(field, ref budget) is { } error) return error;
                if (seen is not null && !seen.Add(field)) return OperationError.BadField($"The field '{field}' is updated twice in one operation.");
                if (OperationValidator.Check(field.Type, operation, depth + 1, ref budget) is { } below) return below;
            }

            return null;
        }

        /// <inheritdoc/>
        public override void Write(WireWriter writer)
        {
            writer.WriteCount(Update.Count);
            foreach (var (field, operation) in Update)
            {
                WriteField(writer, field);
                OperationWire.Write(writer, operation);
            }

            writer.WriteCount(Remove.Count);
            foreach (var field in Remove) WriteField(writer, field);
        }

        internal static UpdateMap Read(ref WireReader reader, int depth)
        {
            var updates = new FieldUpdate[reader.ReadCount(3)];
            for (var i = 0; i < updates.Length && !reader.Failed; i++)
            {
                var field = ReadField(ref reader);
                if (OperationWire.Read(ref reader, depth + 1) is { } operation) updates[i] = new FieldUpdate(field, operation);
            }

            var removes = new FieldName[reader.ReadCount(2)];
            for (var i = 0; i < removes.Length && !reader.Failed; i++) removes[i] = ReadField(ref reader);
            return new UpdateMap(updates, removes);
        }

        /// <inheritdoc/>
        public override async Sliced<OperationError?> Stage(OperationStager stager)
        {
            if (Remove.Count > 0 && stager.RefuseRemoves(DataType.Map) is { } refused) return refused;
            stager.EnsurePresence();
            foreach (var field in Remove.Count <= 1 ? Remove : Remove.Distinct())
            {
                using var place = stager.Cursor.Enter(field);
                if (!await stager.Removes.Remove(isBelow: true)) return OperationError.NotPresent(field.ToString(), DataType.Map);
            }

            if (Remove.Count > 0 && Update.Count > 0) stager.Removes.HideFields();
            for (var i = 0; i < Update.Count; i++)
            {
                var (field, operation) = Update[i];
                using var place = stager.Cursor.Enter(field);
                if (await operation.Stage(stager) is { } error) return error;
                await stager.Visit(field.Bytes.Length);
            }

            return null;
        }

        private static OperationError? CheckField(FieldName field, ref OperationBudget budget)
        {
            budget.Spend(field.Bytes.Length);
            return !Enum.IsDefined(field.Type) ? OperationError.BadField($"The field '{field.Text}' has no known type.")
                : field.Type == DataType.Limit ? OperationError.BadField($"The field '{field.Text}' is a limit. A limit needs a key of its own.")
                : !ItemLayout.Of(field.Type).Shape.CanBeField
                    ? OperationError.BadField($"The {field.Type.ToString().ToLowerInvariant()} '{field.Text}' needs a key of its own.")
                : field.Bytes.Length <= OperationLimits.FieldNameBytesMax ? null
                : OperationError.BadField($"The name of a field has {field.Bytes.Length} bytes; at most {OperationLimits.FieldNameBytesMax} are allowed.");
        }

        private static void WriteField(WireWriter writer, FieldName field)
        {
            writer.WriteByte((byte)field.Type);
            writer.WritePrefixed(field.Bytes.Span);
        }

        private static FieldName ReadField(ref WireReader reader)
        {
            var type = reader.ReadByte();
            if (!ItemPath.IsType(type)) reader.Fail("a data type");
            return new FieldName((DataType)type, reader.ReadPrefixed().ToArray());
        }
    }
}

/// <summary>An update of one field of a map.</summary>
public sealed record FieldUpdate(FieldName Field, Operation Operation);

public abstract partial record DataValue
{
    /// <summary>The fields of a map, ordered by the bytes of <c>name_type</c>.</summary>
    public sealed record Map(IReadOnlyList<KeyValuePair<FieldName, DataValue>> Fields) : DataValue(DataType.Map)
    {
        /// <summary>The value of a field; null if there is no such field.</summary>
        public DataValue? this[FieldName field] => Fields.FirstOrDefault(entry => entry.Key.Equals(field)).Value;
    }
}

internal sealed class MapBuilder : ValueBuilder
{
    private static readonly IComparer<(byte[] Text, FieldName, DataValue)> ByText =
        Comparer<(byte[] Text, FieldName, DataValue)>.Create((x, y) => x.Text.AsSpan().SequenceCompareTo(y.Text));

    private readonly List<(FieldName Name, ValueBuilder Value)> _fields = [];
    private bool _hasPresence;

    public override bool HasValue => _hasPresence || _fields.Exists(entry => entry.Value.HasValue);

    public override void Take(ReadOnlySpan<byte> path, in ItemView item, ReplicaTable table, KeyNotes? notes)
    {
        if (path[0] != ItemPath.Field)
        {
            _hasPresence = true;
            return;
        }

        var field = FieldAt(path, item, out var below);
        field.Take(below, item, table, notes);
    }

    public override bool TryTake(ReadOnlySpan<byte> path, IdRun run)
    {
        var field = FieldAt(path, run.First, out var below);
        return field.TryTake(below, run);
    }

    public override DataValue ToValue() => ToValue(Slicer.Unlimited).GetResult();

    public override async Sliced<DataValue> ToValue(Slicer slicer)
    {
        var fields = new List<(byte[] Text, FieldName Name, DataValue Value)>(_fields.Count);
        foreach (var (name, builder) in _fields)
        {
            if (builder.HasValue) fields.Add((Encoding.UTF8.GetBytes(name.ToString()), name, await builder.ToValue(slicer)));
            await slicer.Visit(Slicer.LookupBytes);
        }

        await slicer.Sort(fields, ByText);
        return new DataValue.Map(fields.ConvertAll(field => KeyValuePair.Create(field.Name, field.Value)));
    }

    private ValueBuilder FieldAt(ReadOnlySpan<byte> path, scoped in ItemView item, out ReadOnlySpan<byte> below)
    {
        var reader = new WireReader(path[1..]);
        var type = (DataType)reader.ReadByte();
        var length = reader.ReadPrefixed().Length;
        below = path[(1 + reader.Position)..];
        var field = new FieldName(type, item.PathMemory[^(below.Length + length)..^below.Length]);

        // The items of a field follow each other.
        if (_fields.Count == 0 || !_fields[^1].Name.Equals(field)) _fields.Add((field, TypeDefinition.Of(type).NewValue()));
        return _fields[^1].Value;
    }
}

internal sealed class MapType()
    : TypeDefinition(DataType.Map, new ItemShape { CanBeField = true, HasParts = true }, new WritePolicy { HasIncrements = true })
{
    public override ValueBuilder NewValue() => new MapBuilder();

    public override Operation ReadOperation(ref WireReader reader, int depth) => Operation.UpdateMap.Read(ref reader, depth);

    public override async Sliced<ulong> AddToTag(ulong tag, DataValue value, Slicer slicer)
    {
        foreach (var (name, field) in ((DataValue.Map)value).Fields)
        {
            tag = ValueTag.Add(tag, name.Bytes.Span);
            tag = ValueTag.Add(tag, await ValueTag.Of(field, slicer));
            await slicer.Visit(Slicer.LookupBytes);
        }

        return tag;
    }

    public override ReadOnlySpan<byte> IdIn(byte node, ReadOnlySpan<byte> payload) => payload;

    public override bool CanContain(ItemLayout field) => field.Shape.CanBeField;

    protected override bool IsContent(byte node, ReadOnlySpan<byte> payload) => node == ItemPath.Presence && IsEmptyOrId(payload);
}
