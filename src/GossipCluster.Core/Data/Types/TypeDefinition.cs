using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Modules;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>All that the kernel knows about a data type. <see cref="Catalog"/> lists the types.</summary>
/// <remarks>Every type has the abstract members. Each optional contract is null for a type that does not need it.</remarks>
public abstract class TypeDefinition(DataType type, ItemShape shape, WritePolicy? policy = null) : ItemLayout(type, shape)
{
    /// <inheritdoc cref="WritePolicy"/>
    internal WritePolicy Policy { get; } = policy ?? new WritePolicy();

    /// <inheritdoc cref="ISweeper"/>
    public ISweeper? Sweeper { get; protected init; }

    /// <inheritdoc cref="IFastReader"/>
    public IFastReader? FastReader { get; protected init; }

    /// <inheritdoc cref="IRewriter"/>
    public IRewriter? Rewriter { get; protected init; }

    /// <inheritdoc cref="IOwnRemoves"/>
    public IOwnRemoves? OwnRemoves
    {
        get;
        protected init
        {
            field = value;
            NotesReader = value;
        }
    }

    /// <summary>The definition of a data type. Throws if no module has it.</summary>
    public static new TypeDefinition Of(DataType type) => Catalog.DefinitionOf(type);

    /// <summary>Creates an empty value builder.</summary>
    public abstract ValueBuilder NewValue();

    /// <summary>Reads what <see cref="Operation.Write"/> wrote. The result is void if the reader has failed.</summary>
    public abstract Operation ReadOperation(ref WireReader reader, int depth);

    /// <summary>Adds a value of this type to its <see cref="ValueTag"/>.</summary>
    public abstract Sliced<ulong> AddToTag(ulong tag, DataValue value, Slicer slicer);
}
