using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

public abstract partial record Operation
{
    /// <summary>Gives a key the value that another operation makes of a new key. It is one delta, so no reader sees a gap.</summary>
    /// <remarks>
    /// It removes what its replica has. Two replicas that do not know of each other would each add their counts and lists, so the write
    /// must decide. A limit cannot decide; its new items count once instead (<see cref="LimitStaging.Restock"/>).
    /// </remarks>
    /// <param name="Content">Builds the value.</param>
    public sealed record Replace(Operation Content) : Operation(Content.Type)
    {
        private static readonly long LatestMilliseconds = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

        private static readonly Form<DateTimeOffset?> Moment = Forms.OptionalValue(
            Forms.Long.Where(time => time <= LatestMilliseconds, "a time before the year 10000")
                .As(DateTimeOffset.FromUnixTimeMilliseconds, time => Math.Max(0, time.ToUnixTimeMilliseconds())));

        /// <summary>When the key expires, to the millisecond; null if it gets the time to live of a new key.</summary>
        public DateTimeOffset? ExpiresAt { get; init; }

        /// <summary>True if unique indexes do not refuse it. A restore writes one key after another, and must lose none.</summary>
        public bool AllowsDuplicates { get; init; }

        /// <inheritdoc/>
        public override Capability? Needs => Content.Needs;

        /// <inheritdoc/>
        public override bool Removes => true;

        /// <inheritdoc/>
        public override bool FitsFullKey => true;

        /// <inheritdoc/>
        public override byte Code => AllowsDuplicates ? OperationWire.RestoreCode : OperationWire.ReplaceCode;

        internal static Replace? Read(ref WireReader reader, byte code) => OperationWire.ReadContent(ref reader) is { } content
            ? new(content) { ExpiresAt = Moment.Read(ref reader), AllowsDuplicates = code == OperationWire.RestoreCode }
            : null;

        /// <summary>The context of the write, with an expiry that does not depend on the old key.</summary>
        internal WriteContext WithExpiry(in WriteContext context)
        {
            var asked = context.TimeToLive.GetValueOrDefault();
            var left = ExpiresAt?.ToUnixTimeMilliseconds() - context.Now.ToUnixTimeMilliseconds();
            var renewed = left is { } time ? TimeSpan.FromMilliseconds(Math.Max(0, time)) : asked.Renewed;
            return context with { TimeToLive = asked with { Renewed = renewed ?? asked.Default ?? TimeToLive.Never } };
        }

        /// <inheritdoc/>
        public override int? BarrierOf(DataType type, int n) => (n / 2) + 1;

        /// <inheritdoc/>
        public override OperationError? Check(int depth, ref OperationBudget budget)
        {
            if (depth > 0 || Content is { Type: null } or ReturningOperation or Replace or ChangeRights)
                return new(OperationProblem.WrongType, "A replacement must set the value of a whole key.", Type.GetValueOrDefault());
            if (Content.Check(depth, ref budget) is { } invalid) return invalid;
            return Content is ChangeLimit limit && limit.Initial + limit.By is < 0 or > ChangeLimit.StockMax ? ChangeLimit.Overflow : null;
        }

        /// <inheritdoc/>
        public override void Write(WireWriter writer)
        {
            OperationWire.Write(writer, Content);
            Moment.Write(writer, ExpiresAt);
        }

        /// <inheritdoc/>
        public override async Sliced<OperationError?> Stage(OperationStager stager)
        {
            if (Content is ChangeLimit limit)
            {
                new LimitStaging(stager).Restock(limit.By, limit.Initial);
                return null;
            }

            if (stager.RefuseRemoves(stager.Type) is { } refused) return refused;
            await stager.Removes.Remove(isBelow: true);
            stager.Removes.HideFields();
            return await Content.Stage(stager);
        }
    }
}
