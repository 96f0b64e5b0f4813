using System.Globalization;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

public abstract partial record Operation
{
    /// <summary>Runs Redis commands on one map, in order. Together they make at most one delta, so every replica has all their effects or none (docs/design.md#0043).</summary>
    /// <param name="Commands">Each is its name and its arguments, without the key.</param>
    /// <param name="OnlyReads">True if no command changes the key. Nothing is replicated then.</param>
    /// <param name="R">The coordinator first catches up with so many replicas, including its own. 1 to 255.</param>
    /// <param name="Seed">A random number, for commands that choose members.</param>
    /// <param name="IsAtomic">True for a transaction: all commands run, or the operation is refused. Otherwise there may be replies only for the first ones.</param>
    public sealed record RunCommands(
        IReadOnlyList<IReadOnlyList<ReadOnlyMemory<byte>>> Commands, bool OnlyReads, int R, ulong Seed, bool IsAtomic = false)
        : Operation(DataType.Map)
    {
        /// <summary>Other nodes get the <see cref="Room"/> as a first command with this name.</summary>
        internal const string RoomCommand = "REPLY.ROOM";

        internal static readonly Form<RunCommands> Form = Forms.Fields(
            Forms.ListOf(Forms.ListOf(Forms.Bytes(int.MaxValue))), Forms.Flag, Forms.Number(1, byte.MaxValue, "a number of nodes"),
            Forms.Fixed64, Forms.Flag,
            (commands, onlyReads, r, seed, isAtomic) => new RunCommands(commands, onlyReads, r, seed, isAtomic),
            run => (run.SentCommands, run.OnlyReads, run.R, run.Seed, run.IsAtomic));

        /// <summary>The bytes that the replies may have; 0 for no limit. With a limit, one more reply comes before the others.</summary>
        public long Room { get; init; }

        /// <summary>The size of one reply. It has no form on the wire: only replies that stay on their node can be larger.</summary>
        internal long ReplyBytesMax { get; init; } = Redis.KeyCommand.ReplyBytesMax;

        /// <inheritdoc/>
        public override bool IsRepeatable => OnlyReads;

        private IReadOnlyList<IReadOnlyList<ReadOnlyMemory<byte>>> SentCommands =>
            Room == 0 ? Commands : [Utf8(RoomCommand, Room.ToString(CultureInfo.InvariantCulture)), .. Commands];

        internal override OperationError? Check(int depth, ref OperationBudget budget) =>
            depth == 0 ? null : new OperationError(OperationProblem.WrongType, "Commands apply to a whole key.", DataType.Map);

        internal override void Write(WireWriter writer) => Form.Write(writer, this);

        internal override Sliced<OperationError?> Stage(OperationStager stager) => throw new InvalidOperationException("The replica turns commands into other operations.");
    }
}
