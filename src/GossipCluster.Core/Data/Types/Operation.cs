using System.Text;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>A client's write to one datum, as data. It is validated before it changes any state.</summary>
/// <remarks>
/// Each data type has one kind of operation. There is no merge function: an operation says which items it adds and which
/// ones it supersedes, and items merge by their dots. Its virtual members declare all that requests, consensus and replicas must know.
/// </remarks>
public abstract partial record Operation
{
    private protected Operation(DataType? type) => Type = type;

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

    /// <summary>True if it depends on the value without deciding. The first reachable primary runs such writes one by one.</summary>
    internal virtual bool TakesTurns => false;

    /// <summary>What a retry must have in common with the first attempt: see <see cref="WriteReceipt"/>.</summary>
    internal virtual Operation ForReceipt => this;

    /// <summary>What the operation takes from a limit; 0 for all other operations.</summary>
    internal virtual long Takes => 0;

    /// <summary>True if the operation adds nothing.</summary>
    internal virtual bool OnlyRemoves => false;

    /// <summary>
    /// True if applying the operation twice has the same effect as once. Such an operation can be sent to a second coordinator when the first is
    /// late. Increments are not repeatable, and neither are removes: the second one finds nothing to remove.
    /// </summary>
    public virtual bool IsRepeatable => !Removes;

    /// <summary>True if it changes nothing that clients can see, and only returns an <see cref="OperationResult"/>.</summary>
    public virtual bool IsRead => false;

    /// <summary>True if it can add data, so that a node without free memory must not run it.</summary>
    public virtual bool AddsData => !OnlyRemoves;

    /// <summary>True if only its effect shows whether it adds data.</summary>
    internal virtual bool HasUnknownEffect => false;

    /// <summary>True if it may run on a key that is too large, so that such a key can be made smaller.</summary>
    internal virtual bool FitsFullKey => OnlyRemoves;

    /// <summary>True if its result may be the only copy of what it removes.</summary>
    internal virtual bool ReturnsWhatItRemoves => false;

    /// <summary>True if only a primary that has the whole key can run it, even with a context.</summary>
    internal virtual bool NeedsState => false;

    /// <summary>True if it must see the plain writes of its client's region, even if another region decides it.</summary>
    internal virtual bool SeesOwnRegion => false;

    /// <summary>True if it cannot be the content of a condition or of a replacement.</summary>
    internal virtual bool StandsAlone => false;

    /// <summary>Why it must be inside a <see cref="Conditional"/>; null if it can be a plain write.</summary>
    internal virtual OperationError? RefusalIfPlain => null;

    /// <inheritdoc cref="Types.Patience"/>
    internal virtual Patience Patience => default;

    /// <summary>The first byte of its binary form: see <see cref="OperationWire"/>.</summary>
    internal virtual byte Code => (byte)Type.GetValueOrDefault();

    /// <summary>The binary form of its result; null if it has none.</summary>
    internal virtual ICase<OperationResult>? ResultForm => null;

    /// <summary>How many of the n copies the coordinator first catches up with, including its own; null for no barrier.</summary>
    internal virtual int? BarrierOf(DataType type, int n) => TypeDefinition.Of(type).WritesAfterBarrier ? (n / 2) + 1 : null;

    /// <summary>The operation to propose. If its parts can fail separately, those beyond the limits are marked as refused.</summary>
    internal virtual Operation Checked(OperationLimits limits) => this;

    /// <summary>Checks names and sizes. <paramref name="depth"/> is the number of maps around the operation.</summary>
    internal virtual OperationError? Check(int depth, ref OperationBudget budget) => null;

    /// <summary>Appends the binary form, without the data type.</summary>
    internal abstract void Write(WireWriter writer);

    /// <summary>Adds the effect on a key or field to the delta. If it returns an error, the content of the delta is void.</summary>
    /// <remarks>An operation with many elements awaits <see cref="OperationStager.Visit"/> for each.</remarks>
    internal abstract Sliced<OperationError?> Stage(OperationStager stager);

    /// <summary>Removes the whole datum, whatever its type is.</summary>
    public sealed record Delete() : Operation(type: null)
    {
        /// <summary>A delete without <see cref="Seen"/>.</summary>
        public static readonly Delete Instance = new();

        /// <inheritdoc/>
        public override bool Removes => true;

        /// <inheritdoc/>
        public override bool AddsData => false;

        internal override void Write(WireWriter writer)
        {
        }

        internal override async Sliced<OperationError?> Stage(OperationStager stager)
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

        internal override bool OnlyRemoves => true;

        internal override byte Code => OperationWire.TouchCode;

        internal override void Write(WireWriter writer)
        {
        }

        internal override Sliced<OperationError?> Stage(OperationStager stager)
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
