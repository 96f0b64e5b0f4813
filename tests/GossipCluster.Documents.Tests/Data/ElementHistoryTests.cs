using CsCheck;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Data;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Documents.Tests.Data.DocumentCopies;

namespace GossipCluster.Documents.Tests.Data;

/// <summary>Random histories of one list on three replicas. Deltas arrive in any order, also without their past.</summary>
public sealed class ElementHistoryTests
{
    private const int Steps = 70;

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    [InlineData(true, true, false)]
    [InlineData(true, true, true)]
    public void Each_change_stays_unless_its_element_is_removed(bool resets, bool repeats, bool expires) =>
        Property.ForAll(Gen.Int, times: 20, law: seed =>
        {
            if (new History(seed, resets) { Repeats = repeats, Expires = expires }.FindFault() is { } fault) Assert.Fail(fault);
        });

    [Slow]
    [Theory]
    [InlineData(DocumentMutant.RewritesArray, false)]
    [InlineData(DocumentMutant.ReplacesElement, false)]
    [InlineData(DocumentMutant.NamesByIndex, false)]
    [InlineData(DocumentMutant.NamesByVersion, false)]
    [InlineData(DocumentMutant.ReordersByRewriting, false)]
    [InlineData(DocumentMutant.MarksAppendedElements, false)]
    [InlineData(DocumentMutant.SweepsAtOnce, false)]
    [InlineData(DocumentMutant.IgnoresOwners, true)]
    public void A_wrong_design_is_detected(DocumentMutant mutant, bool resets) =>
        Assert.Contains(Enumerable.Range(0, 400), seed => new History(seed, resets, mutant).FindFault() is not null);

    private sealed class History(int seed, bool resets, DocumentMutant mutant = DocumentMutant.None)
    {
        private readonly Random _random = new(seed);
        private readonly DocumentCopies _copies = new(mutant);
        private readonly ListWorkload _workload = new(new Random(~seed), resets, mutant);
        private readonly List<Delta> _deltas = [];
        private readonly List<(ListWrite Write, WriteId? Id)> _done = [];
        private readonly List<string> _log = [];

        public bool Repeats { get; init; }

        public bool Expires { get; init; }

        public string? FindFault() => (Run() ?? CheckEnd()) is { } fault ? $"{string.Join('\n', _log)}\n{fault}" : null;

        private string? Run()
        {
            for (var time = 0; time < Steps; time++)
            {
                var at = _copies.All[_random.Next(3)];
                if (_deltas.Count > 0 && _random.Next(5) < 3) Receive(at);
                else Write(at);

                if (ListChecks.FindMalformed(NodeOf(at.Read(Order))) is { } fault) return $"{TextAt(at)}: {fault}";
            }

            return null;
        }

        private void Receive(Replica at)
        {
            var index = Math.Max(0, _deltas.Count - 1 - _random.Next(6));
            Deliver(at, _deltas[index]);
            if (_random.Next(4) == 0) Sweep(at);
            _log.Add($"{at.Self.Node} gets {index}");
        }

        private void Write(Replica at)
        {
            var (write, id) = NextWrite(at);
            var renewed = _random.Next(3) == 0 ? TimeSpan.FromMilliseconds(_random.Next(1, 20)) : (TimeSpan?)null;
            var life = Expires ? new TimeToLive(seed % 2 == 0 ? TimeToLive.Never : null, renewed) : (TimeToLive?)null;
            if (_copies.Try(at, write.Operation, id, life).Delta is not { } delta) return;

            var ids = ListWorkload.ElementsOf(NodeOf(at.Read(Order))).Select(ListWorkload.IdOf);
            _log.Add($"{at.Self.Node} makes {_deltas.Count}: {write.Verb} {write.Id}, id {id?.Number} -> {string.Join(' ', ids)}");
            _deltas.Add(delta);
            _done.Add((write, id));
        }

        private (ListWrite Write, WriteId? Id) NextWrite(Replica at)
        {
            if (_done.Count > 3 && _random.Next(3) == 0 && _done[^_random.Next(1, 5)] is { Id: not null } again) return again;

            var reader = _random.Next(4) == 0 ? _copies.A : at;
            return (_workload.Next(NodeOf(reader.Read(Order))), Repeats && _random.Next(5) > 0 ? _copies.NewId() : null);
        }

        private string? CheckEnd()
        {
            _log.Add(_copies.Settled());
            var document = NodeOf(_copies.A.Read(Order));

            // Increments and appends expire with their own time.
            var lasting = _done.Select(done => done.Write)
                .Where(write => !Expires || write.Verb is not (ListVerb.Count or ListVerb.Tag));
            return ListChecks.FindMalformed(document)
                ?? ListChecks.FindDisorder(document, _workload)
                ?? lasting.Select(write => ListChecks.FindLost(document, write, _workload)).FirstOrDefault(fault => fault is not null)
                ?? (resets ? null : FindLeftovers());
        }

        /// <summary>An emptied list must keep no appended element.</summary>
        private string? FindLeftovers()
        {
            _copies.Write(_copies.A, Edit("/l", Append("{}")));
            _copies.Write(_copies.A, Edit("/l/~={}", Remove));
            _copies.Settled();

            foreach (ref readonly var item in _copies.A.Durable.TreeOf(Order))
            {
                var isOfList = DocumentPath.IsAppend(item.Path) && DocumentPath.HolderOf(item.Path).IsEmpty;
                if (isOfList && !item.Payload.EndsWith("[]"u8)) return "removed elements pile up";
            }

            return null;
        }
    }
}
