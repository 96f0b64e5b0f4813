using System.Text.Json.Nodes;
using CsCheck;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Data;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Documents.Tests.Data.DocumentCopies;

namespace GossipCluster.Documents.Tests.Data;

/// <summary>Random histories of one document on three replicas.</summary>
public sealed class DocumentHistoryTests
{
    private const int Steps = 40;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_write_acts_as_on_plain_JSON_and_a_merge_as_in_the_model(bool hasIds) =>
        Property.ForAll(Gen.Int, seed => CompareWithModel(new Random(seed), hasIds), times: 100);

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Deltas_in_any_order_never_show_a_husk(bool repeats, bool expires) =>
        Property.ForAll(Gen.Int, seed => LookForHusk(new Random(seed), repeats, expires), times: 200);

    [Fact]
    public void Without_owners_they_do() => Assert.Throws<Xunit.Sdk.FailException>(() =>
    {
        for (var seed = 0; seed < 200; seed++) LookForHusk(new Random(seed), repeats: false, expires: false, DocumentMutant.IgnoresOwners);
    });

    private static void CompareWithModel(Random random, bool hasIds)
    {
        var copies = new DocumentCopies();
        DocumentModel[] models = [new(), new(), new()];
        for (var time = 0; time < Steps; time++)
        {
            var at = random.Next(3);
            var from = random.Next(6);
            if (from < 3)
            {
                TestReplicas.Sync(copies.All[at], copies.All[from]);
                models[at].Join(models[from]);
            }

            var before = NodeOf(copies.All[at].Read(Order));
            AssertEqual(models[at].Read(), before);

            var operation = RandomEdit(random, () => random.Next(-5, 6), time);
            var step = (operation as EditDocument)?.Root ?? Remove;
            var isDone = copies.Try(copies.All[at], operation, hasIds ? copies.NewId() : null).Error is null;
            Assert.Equal(operation is Operation.Delete ? before is not null : DocumentModel.Allows(before, step), isDone);
            AssertEqual(isDone ? DocumentModel.Plain(before, step) : before, NodeOf(copies.All[at].Read(Order)));
            if (isDone) models[at].Write(step, time);
        }

        copies.Settled();
    }

    private static void LookForHusk(Random random, bool repeats, bool expires, DocumentMutant mutant = DocumentMutant.None)
    {
        var copies = new DocumentCopies(mutant);
        var ofType = random.Next(2) == 0 ? TimeToLive.Never : (TimeSpan?)null;
        List<Delta> deltas = [];
        List<(Operation Operation, WriteId? Id)> writes = [];
        List<string> history = [];
        for (var time = 0; time < 2 * Steps; time++)
        {
            var at = copies.All[random.Next(3)];
            if (deltas.Count > 0 && random.Next(2) == 0)
            {
                var index = Math.Max(0, deltas.Count - 1 - random.Next(6));
                Deliver(at, deltas[index]);
                history.Add($"{at.Self.Node} gets {index}");
            }
            else
            {
                var (operation, id) = NextWrite(time);
                var renewed = random.Next(3) == 0 ? TimeSpan.FromMilliseconds(random.Next(1, 20)) : (TimeSpan?)null;
                if (copies.Try(at, operation, id, expires ? new TimeToLive(ofType, renewed) : null).Delta is not { } delta) continue;
                history.Add($"{at.Self.Node} makes {deltas.Count}: {Show.Of(operation)}, id {id?.Number}");
                deltas.Add(delta);
            }

            history[^1] += $" -> {TextAt(at)}";
            if (HasHusk(NodeOf(at.Read(Order)))) Assert.Fail(string.Join('\n', history));
        }

        history.Add(copies.Settled());
        if (HasHusk(NodeOf(copies.A.Read(Order)))) Assert.Fail(string.Join('\n', history));

        (Operation, WriteId?) NextWrite(int time)
        {
            if (repeats && writes.Count > 3 && random.Next(3) == 0) return writes[^random.Next(1, 5)];
            writes.Add((RandomEdit(random, () => 1, time), repeats && random.Next(5) > 0 ? copies.NewId() : null));
            return writes[^1];
        }
    }

    private static void AssertEqual(JsonNode? expected, JsonNode? actual)
    {
        if (!JsonNode.DeepEquals(expected, actual)) Assert.Fail($"Expected {expected?.ToJsonString()}, found {actual?.ToJsonString()}.");
    }
}
