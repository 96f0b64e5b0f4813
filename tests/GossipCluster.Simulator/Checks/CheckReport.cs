using System.Globalization;

namespace GossipCluster.Simulation.Tests.Checks;

/// <summary>Adds up the checks of many runs. A check is effective in a run if it ran there more often than it was excused.</summary>
internal sealed class CheckReport(IEnumerable<Promise> promises)
{
    private readonly Row[] _rows = [.. promises.Select(promise => new Row(promise))];
    private readonly Lock _adding = new();
    private int _runs;

    /// <summary>The promises that apply to fewer than one of ten runs, or have too many excuses.</summary>
    public IEnumerable<Promise> Weak => _rows.Where(row => 10 * row.Runs < _runs || row.HasTooManyExcuses).Select(row => row.Promise);

    public void Add(SimPlan plan, CheckCounts run)
    {
        lock (_adding)
        {
            _runs++;
            foreach (var row in _rows)
            {
                var (checks, excuses) = run[row.Promise];
                row.Checked += checks;
                row.Excused += excuses;
                if (checks + excuses > 0 || row.Promise.IsDueIn(plan)) row.Runs++;
                if (checks > excuses) row.Effective++;
            }
        }
    }

    public override string ToString() => string.Join('\n', _rows
        .Select(row => Line(row.Promise.Name, row.Checked, row.Excused, row.Runs, row.Effective))
        .Prepend(Line("promise", "checked", "excused", "runs", "effective")));

    private static string Line(params object[] cells) =>
        string.Format(CultureInfo.InvariantCulture, "{0,-45}{1,12}{2,10}{3,9}{4,11}", cells);

    private sealed record Row(Promise Promise)
    {
        public long Checked { get; set; }

        public long Excused { get; set; }

        public long Runs { get; set; }

        public long Effective { get; set; }

        public bool HasTooManyExcuses =>
            Promise.ExcusedShareMax is { } shareMax ? Excused > shareMax * (Checked + Excused) : 10 * Effective < 9 * Runs;
    }
}
