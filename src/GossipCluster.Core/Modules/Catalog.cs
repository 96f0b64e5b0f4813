using System.Collections.Immutable;
using System.Diagnostics;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Modules;

/// <summary>Says what the numbers on disk and on the wire mean in this process: the basic types, and all that modules bring.</summary>
/// <remarks>The kernel reaches features only through this class. Any thread may use it.</remarks>
public static class Catalog
{
    private static readonly Lock Gate = new();

    // By their numbers. An entry never changes once it is set, so readers need no lock.
    private static readonly ItemLayout?[] Layouts = [.. Enumerable.Range(0, byte.MaxValue + 1).Select(LayoutIfNoType)];
    private static readonly TypeDefinition?[] Definitions = new TypeDefinition?[byte.MaxValue + 1];
    private static readonly ICase<Operation>?[] OperationForms = new ICase<Operation>?[byte.MaxValue + 1];

    private static volatile Registered _registered = new([]);

    static Catalog()
    {
        TypeDefinition[] basic =
        [
            new CounterType(), new SetType(DataType.Set), new SetType(DataType.GSet), new RegisterType(), new FlagType(), new HllType(),
            new MapType(), new LimitType(), new ListType(), new SortedSetType(),
        ];
        foreach (var type in basic) Define(type);
    }

    internal static ImmutableArray<FeatureModule> Modules => _registered.Modules;

    internal static IEnumerable<TypeDefinition> Types => Definitions.OfType<TypeDefinition>();

    /// <summary>The receipts of each protocol.</summary>
    internal static IEnumerable<Receipts> Receipts =>
        Modules.Select(module => module.Receipts).OfType<Receipts>().Prepend(BatchRunner.Receipts);

    internal static Form<KeyNumbering> NumberingForm =>
        Modules.Select(module => module.NumberingForm).OfType<Form<KeyNumbering>>().Single();

    internal static Form<CallMessage> MessageForm => _registered.MessageForm;

    /// <summary>Adds a module for the rest of the process, unless one of its class is there. Call it before any data is read.</summary>
    /// <exception cref="InvalidOperationException">The module has a number that is taken. Nothing is then added.</exception>
    public static void Register(FeatureModule feature)
    {
        ArgumentNullException.ThrowIfNull(feature);
        lock (Gate)
        {
            if (Modules.Any(known => known.GetType() == feature.GetType())) return;

            var types = feature.Types.ToList();
            var isTaken = types.Exists(type => Layouts[(byte)type.Type] is not null)
                || feature.Operations.Any(operation => FormOf(operation.Code) is not null || OperationWire.IsReserved(operation.Code))
                || feature.Messages.Select(message => message.Number).Intersect(_registered.MessageNumbers).Any();
            if (isTaken) throw new InvalidOperationException($"{feature.GetType().Name} uses a number that has another meaning.");

            types.ForEach(Define);
            foreach (var (code, form) in feature.Operations) OperationForms[code] = form;
            _registered = new Registered(Modules.Add(feature));
        }
    }

    /// <summary>Throws for a data type without its module. Its stored items would otherwise count as damaged, and be dropped.</summary>
    internal static ItemLayout LayoutOf(DataType type) => Layouts[(byte)type] ?? throw Missing(type);

    internal static TypeDefinition DefinitionOf(DataType type) => Definitions[(byte)type] ?? throw Missing(type);

    /// <inheritdoc cref="FeatureModule.ReadDerived"/>
    internal static Action? ReadDerived(byte form, ref WireReader reader, DurableState durable)
    {
        foreach (var module in Modules)
        {
            if (module.ReadDerived(form, ref reader, durable) is { } add) return add;
        }

        return null;
    }

    /// <summary>The binary form for an <see cref="Operation.Code"/>; null for the operations of data types and for conditions.</summary>
    internal static ICase<Operation>? FormOf(byte code) => code == AtomicBatch.WireCode ? AtomicBatch.Form : OperationForms[code];

    /// <inheritdoc cref="FeatureModule.MayBeHuge"/>
    internal static bool MayBeHuge(Key key, DataType type)
    {
        foreach (var module in Modules)
        {
            if (module.MayBeHuge(key, type)) return true;
        }

        return false;
    }

    private static ItemLayout? LayoutIfNoType(int number) =>
        Enum.IsDefined((DataType)number) ? null : new ItemLayout.Unknown((DataType)number);

    private static void Define(TypeDefinition type)
    {
        Definitions[(byte)type.Type] = type;
        Layouts[(byte)type.Type] = type;
    }

    private static Exception Missing(DataType type) => Enum.IsDefined(type)
        ? new InvalidOperationException($"No module has the data type {type}. Pass its module to {nameof(Catalog)}.{nameof(Register)}.")
        : new UnreachableException($"No type {type}.");

    private sealed class Registered(ImmutableArray<FeatureModule> modules)
    {
        public ImmutableArray<FeatureModule> Modules => modules;

        public IEnumerable<byte> MessageNumbers => Messages.Select(message => message.Number);

        public Form<CallMessage> MessageForm => field ??= CoordinationWire.FormOf([.. Messages]);

        private IEnumerable<(byte Number, ICase<CallMessage> Form)> Messages =>
            CoordinationWire.Messages.Concat(modules.SelectMany(module => module.Messages));
    }
}
