using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using GossipCluster.Redis.Tracking;

namespace GossipCluster.Redis.Atomic;

/// <summary>Runs Redis commands in order. Each is atomic over all its keys.</summary>
/// <param name="Commands">Each is its name and all its arguments.</param>
/// <param name="Seed">A random number, for commands that choose members.</param>
/// <param name="IsTransaction">True if all commands run or none. Otherwise there may be replies only for the first ones.</param>
public sealed record RunInBucket(IReadOnlyList<IReadOnlyList<ReadOnlyMemory<byte>>> Commands, ulong Seed, bool IsTransaction)
    : OnBucket(DataType.Map), IHasRequestId
{
    internal const byte WireCode = 250;
    internal const byte TrackedWireCode = 241;

    private static readonly Form<RequestId?> IdForm = Forms.OptionalValue(Forms.Fields(
        Forms.Fixed64, Forms.Varint, Forms.Flag,
        (session, number, isRepeat) => new RequestId(session, number, isRepeat), id => (id.Session, id.Number, id.IsRepeat)));

    private static readonly Form<(bool IsTransaction, bool OnlyReads, bool Grows)> FlagsForm = Forms.Fields(
        Forms.Flag, Forms.Flag, Forms.Flag, (isTransaction, onlyReads, grows) => (isTransaction, onlyReads, grows), all => all);

    internal static readonly Form<RunInBucket> Form = Forms.Fields(
        SharedWords.Form, Forms.Fixed64, FlagsForm, Forms.Long, Forms.Milliseconds(0, int.MaxValue), IdForm,
        (commands, seed, flags, room, waitTime, id) => new RunInBucket(commands, seed, flags.IsTransaction)
        {
            OnlyReads = flags.OnlyReads,
            Grows = flags.Grows,
            Room = room,
            WaitTime = waitTime,
            Id = id,
        },
        run => (run.Commands, run.Seed, (run.IsTransaction, run.OnlyReads, run.Grows), run.Room, run.WaitTime, run.Id));

    internal static readonly Form<RunInBucket> TrackedForm = Form.As(run => run with { WantsFootprint = true }, run => run);

    /// <summary>True if the result shall have a <see cref="Footprint"/>.</summary>
    public bool WantsFootprint { get; init; }

    /// <summary>The bytes that the replies may have; 0 for no limit.</summary>
    public long Room { get; init; }

    /// <summary>Many workers exit at an error, so the node repeats their requests. Null for a request that only reads.</summary>
    internal RequestId? Id { get; init; }

    RequestId? IHasRequestId.Id => Id;

    /// <inheritdoc/>
    public override bool HasUnknownEffect => Commands.Any(RunCommands.IsScript);

    /// <inheritdoc/>
    public override Patience Patience => new() { ForChange = WaitTime, OutlastsLongWork = true };

    /// <inheritdoc/>
    public override byte Code => WantsFootprint ? TrackedWireCode : WireCode;

    /// <inheritdoc/>
    public override ICase<OperationResult> ResultForm => WantsFootprint ? RedisReplies.TrackedForm : RedisReplies.Form;

    Operation IHasRequestId.WithId(RequestId id) => this with { Id = id };

    /// <inheritdoc/>
    public override Sliced<StageResult> Draft(BucketDraft bucket)
    {
        var database = DatabaseDraft.Of(bucket);
        return WantsFootprint ? new BucketFootprint(database).Run(this) : BucketRunner.Run(database, this);
    }

    /// <inheritdoc/>
    public override void Write(WireWriter writer) => Form.Write(writer, this);
}
