using System.Globalization;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using GossipCluster.Redis.Tracking;

namespace GossipCluster.Redis;

/// <summary>Runs Redis commands on one map, in order.</summary>
/// <remarks>
/// Together they make at most one delta, so every replica has all their effects or none. Commands have no ids, so a node tries another
/// coordinator only if the first has certainly not run them.
/// </remarks>
/// <param name="Commands">Each is its name and its arguments, without the key.</param>
/// <param name="OnlyReads">True if no command changes the key. Nothing is replicated then.</param>
/// <param name="R">The coordinator first catches up with so many replicas, including its own. 1 to 255.</param>
/// <param name="Seed">A random number, for commands that choose members.</param>
/// <param name="IsAtomic">True if all commands run or none. Otherwise there may be replies only for the first ones.</param>
public sealed record RunCommands(
    IReadOnlyList<IReadOnlyList<ReadOnlyMemory<byte>>> Commands, bool OnlyReads, int R, ulong Seed, bool IsAtomic = false)
    : Procedure(DataType.Map)
{
    internal const byte WireCode = 254;
    internal const byte TrackedWireCode = 240;

    /// <summary>Other nodes get the <see cref="Room"/> as a first command with this name.</summary>
    internal const string RoomCommand = "REPLY.ROOM";

    internal static readonly Form<RunCommands> Form = Forms.Fields(
        Forms.ListOf(Forms.ListOf(Forms.Bytes(int.MaxValue))), Forms.Flag, Forms.Number(1, byte.MaxValue, "a number of nodes"),
        Forms.Fixed64, Forms.Flag,
        (commands, onlyReads, r, seed, isAtomic) => new RunCommands(commands, onlyReads, r, seed, isAtomic),
        run => (run.SentCommands, run.OnlyReads, run.R, run.Seed, run.IsAtomic));

    internal static readonly Form<RunCommands> TrackedForm = Form.As(run => run with { WantsFootprint = true }, run => run);

    /// <summary>True if the result shall have a <see cref="Footprint"/>. Only nodes with feeds of names read such a request.</summary>
    public bool WantsFootprint { get; init; }

    /// <summary>The bytes that the replies may have; 0 for no limit. With a limit, one more reply comes before the others.</summary>
    public long Room { get; init; }

    /// <summary>The size of one reply. It has no form on the wire: only replies that stay on their node can be larger.</summary>
    internal long ReplyBytesMax { get; init; } = KeyCommand.ReplyBytesMax;

    /// <summary>In an atomic bucket: the command itself, which can hold arguments that were read already. It is not on the wire.</summary>
    internal KeyCommand? Step { get; init; }

    /// <summary>True in an atomic bucket whose voters are full. It has no form on the wire either.</summary>
    internal bool IsMemoryFull { get; init; }

    /// <summary>In an atomic bucket: the memory that the changes may take until they are written. It is not on the wire.</summary>
    internal long FreeBytes { get; init; }

    /// <inheritdoc/>
    public override bool IsRepeatable => OnlyReads;

    /// <inheritdoc/>
    public override bool IsRead => OnlyReads;

    /// <inheritdoc/>
    public override bool AddsData => Commands.Any(words => CommandOf(words) is { Grows: true });

    /// <inheritdoc/>
    public override bool HasUnknownEffect => Commands.Any(IsScript);

    /// <summary>Each command is checked by itself.</summary>
    public override bool FitsFullKey => true;

    /// <inheritdoc/>
    public override bool ReturnsWhatItRemoves => Commands.Any(words => CommandOf(words)?.IsTaking(words) == true);

    /// <summary>Redis has no timeout, so its clients expect a command on a million elements to end with its result.</summary>
    public override Patience Patience => new() { OutlastsLongWork = true };

    /// <inheritdoc/>
    public override byte Code => WantsFootprint ? TrackedWireCode : WireCode;

    /// <inheritdoc/>
    public override ICase<OperationResult> ResultForm => WantsFootprint ? RedisReplies.TrackedForm : RedisReplies.Form;

    private IReadOnlyList<IReadOnlyList<ReadOnlyMemory<byte>>> SentCommands =>
        Room == 0 ? Commands : [Utf8(RoomCommand, Room.ToString(CultureInfo.InvariantCulture)), .. Commands];

    internal static bool IsScript(IReadOnlyList<ReadOnlyMemory<byte>> words) => words is [var name, ..] && name.Span.StartsWith("EVAL."u8);

    /// <inheritdoc/>
    public override int? BarrierOf(DataType type, int n) => R;

    /// <inheritdoc/>
    public override OperationError? Check(int depth, ref OperationBudget budget) =>
        depth == 0 ? null : new OperationError(OperationProblem.WrongType, "Commands apply to a whole key.", DataType.Map);

    /// <inheritdoc/>
    public override void Write(WireWriter writer) => Form.Write(writer, this);

    /// <inheritdoc/>
    public override Sliced<StageResult> Stage(LocalWrites writes, Key key, ItemTree tree, in WriteContext context, Slicer slicer) =>
        CommandRunner.Of(writes).Stage(key, tree, this, context, writes.Dots, slicer);

    /// <inheritdoc/>
    public override Sliced<StageResult> Read(LocalWrites writes, Key key, ItemTree tree, in WriteContext context, Slicer slicer) =>
        WantsFootprint
            ? KeyFootprint.Read(writes, key, tree, this, context, slicer)
            : CommandRunner.Of(writes).Read(key, tree, this, context, slicer);

    /// <inheritdoc/>
    public override Sliced<StageResult> Conclude(LocalWrites writes, Key key, Sliced<StageResult> staging, in WriteContext context) =>
        WantsFootprint ? KeyFootprint.Conclude(writes, key, this, staging, context.Now) : staging;

    internal static KeyCommand? CommandOf(IReadOnlyList<ReadOnlyMemory<byte>> words) =>
        words is [var name, ..] ? KeyCommand.Find(name.Span) : null;
}
