using System.Text;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>A client's write to one datum, as data. It is validated before it changes any state.</summary>
/// <remarks>
/// Each data type has one kind of operation. There is no merge function: an operation says which items it adds and which
/// ones it supersedes, and items merge by their dots. Its virtual members declare what requests, consensus and replicas must know.
/// Some operations declare more, as an <see cref="IEdit"/> or a <see cref="ReturningOperation"/>.
/// </remarks>
public abstract partial record Operation
{
    /// <summary>Creates one for a data type, or with null for any type.</summary>
    protected Operation(DataType? type) => Type = type;

    /// <summary>The data type that the operation is for; null if it is for any type.</summary>
    public DataType? Type { get; }

    /// <summary>What the client has read of counters and scores, from its context. Only removes use it.</summary>
    public SeenShares? Seen { get; private init; }

    /// <summary>The operation with what the client has read, if it removes anything.</summary>
    public Operation After(SeenShares? seen) => seen == Seen || !Removes ? this : this with { Seen = seen };

    /// <summary>The operation without its conditions; null if it has nothing else.</summary>
    public virtual Operation? WithoutConditions() => this;

    /// <summary>True if the operation removes something that was observed. Only then does the client's context matter.</summary>
    public virtual bool Removes => false;

    /// <summary>What all members must be able to do before the operation may run; null if the previous release can run it.</summary>
    public virtual Capability? Needs => null;

    /// <summary>What the operation takes from a limit; 0 for all other operations.</summary>
    internal virtual long Takes => 0;

    /// <summary>True if the operation adds nothing.</summary>
    public virtual bool OnlyRemoves => false;

    /// <summary>
    /// True if applying the operation twice has the same effect as once. Such an operation can be sent to a second coordinator when the first is
    /// late. Increments are not repeatable, and neither are removes: the second one finds nothing to remove.
    /// </summary>
    public virtual bool IsRepeatable => !Removes;

    /// <summary>True if it changes nothing that clients can see, and only returns an <see cref="OperationResult"/>.</summary>
    public virtual bool IsRead => false;

    /// <summary>True if it can add data, so that a node without free memory must not run it.</summary>
    public virtual bool AddsData => !OnlyRemoves;

    /// <summary>True if it may run on a key that is too large, so that such a key can be made smaller.</summary>
    public virtual bool FitsFullKey => OnlyRemoves;

    /// <summary>The first byte of its binary form: see <see cref="OperationWire"/>.</summary>
    public virtual byte Code => (byte)Type.GetValueOrDefault();

    /// <summary>How many of the n copies the coordinator first catches up with, including its own; null for no barrier.</summary>
    public virtual int? BarrierOf(DataType type, int n) => TypeDefinition.Of(type).Policy.WritesAfterBarrier ? (n / 2) + 1 : null;

    /// <summary>Checks names and sizes. <paramref name="depth"/> is the number of maps around the operation.</summary>
    public virtual OperationError? Check(int depth, ref OperationBudget budget) => null;

    /// <summary>Appends the binary form, without the data type.</summary>
    public abstract void Write(WireWriter writer);

    /// <summary>Adds the effect on a key or field to the delta. If it returns an error, the content of the delta is void.</summary>
    /// <remarks>An operation with many elements awaits <see cref="OperationStager.Visit"/> for each.</remarks>
    public abstract Sliced<OperationError?> Stage(OperationStager stager);

    /// <summary>Removes the whole datum, whatever its type is.</summary>
    public sealed record Delete() : Operation(type: null)
    {
        /// <summary>A delete without <see cref="Seen"/>.</summary>
        public static readonly Delete Instance = new();

        /// <inheritdoc/>
        public override bool Removes => true;

        /// <inheritdoc/>
        public override bool AddsData => false;

        /// <inheritdoc/>
        public override void Write(WireWriter writer)
        {
        }

        /// <inheritdoc/>
        public override async Sliced<OperationError?> Stage(OperationStager stager)
        {
            if (stager.RefuseRemoves(stager.Type) is { } refused) return refused;

            // A deleted key can still have leftovers.
            var isMissing = TypeDefinition.Of(stager.Type).Sweeper is not null && !stager.Cursor.HasValue;
            using var all = stager.Cursor.LeaveType();
            if (isMissing || !await stager.Removes.Remove(isBelow: true)) return OperationError.NotPresent("the key", stager.Type);
            stager.Removes.OwnNotes?.NoteRemoval();
            return null;
        }
    }

    /// <summary>Changes nothing but the time when the key expires (<see cref="TimeToLive"/>).</summary>
    public sealed record Touch() : Operation(type: null)
    {
        /// <summary>The only instance.</summary>
        public static readonly Touch Instance = new();

        /// <inheritdoc/>
        public override bool OnlyRemoves => true;

        /// <inheritdoc/>
        public override byte Code => OperationWire.TouchCode;

        /// <inheritdoc/>
        public override void Write(WireWriter writer)
        {
        }

        /// <inheritdoc/>
        public override Sliced<OperationError?> Stage(OperationStager stager)
        {
            stager.Ids.NoteDone();
            return stager.Cursor.HasValue ? null : OperationError.NotPresent("the key", stager.Type);
        }
    }

    /// <summary>Adds text elements to a set.</summary>
    public static UpdateSet AddToSet(params string[] elements) => new(Utf8(elements), []);

    /// <summary>Encodes texts as elements.</summary>
    public static IReadOnlyList<ReadOnlyMemory<byte>> Utf8(params string[] texts) =>
        Array.ConvertAll(texts, text => (ReadOnlyMemory<byte>)Encoding.UTF8.GetBytes(text));
}
