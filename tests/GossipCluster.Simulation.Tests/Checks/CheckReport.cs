using System.Globalization;

namespace GossipCluster.Simulation.Tests.Checks;

/// <summary>Adds up the checks of many runs. A check is effective in a run if it ran there at least once without an excuse.</summary>
internal sealed class CheckReport(IEnumerable<Promise> promises)
{
    private readonly Row[] _rows = [.. promises.Select(promise => new Row(promise))];
    private readonly Lock _adding = new();

    /// <summary>The promises that were never checked, or effective in fewer than nine of ten runs to which they apply.</summary>
    public IEnumerable<Promise> Weak =>
        _rows.Where(row => row.Effective == 0 || 10 * row.Effective < 9 * row.Runs).Select(row => row.Promise);

    public void Add(SimPlan plan, CheckCounts run)
    {
        lock (_adding)
        {
            foreach (var row in _rows)
            {
                var (checks, excuses) = run[row.Promise];
                row.Checked += checks;
                row.Excused += excuses;
                if (checks + excuses > 0 || row.Promise.IsDueIn(plan)) row.Runs++;
                if (checks > 0) row.Effective++;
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
    }
}
