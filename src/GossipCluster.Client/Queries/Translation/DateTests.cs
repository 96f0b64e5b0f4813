using System.Globalization;
using System.Text.Json;

namespace GossipCluster.Client.Queries;

/// <summary>Compares the date of a time. Each test has a wider range of the time too, so that its index narrows the query.</summary>
internal sealed class DateTests(QueryMember date)
{
    private static readonly Side From = new(IsAbove: true, IncludesBound: true);
    private static readonly Side Below = new(IsAbove: false, IncludesBound: false);

    public Clause EqualTo(DateTime time) => time.TimeOfDay == TimeSpan.Zero
        ? Clause.AllOf(TimeBound(From, time, days: -1), TimeBound(Below, time, days: 2), Clause.OneOf(date.Subject, JsonOf(time)))
        : Clause.False;

    public Clause Beyond(Side side, DateTime bound)
    {
        // The midnight of the bound's own day lies below a later bound.
        var ofDay = bound.TimeOfDay == TimeSpan.Zero ? side : side with { IncludesBound = !side.IsAbove };
        var wider = side.IsAbove ? TimeBound(From, bound, days: -1) : TimeBound(Below, bound, days: 2);
        return Clause.AllOf(wider, new Clause.Bound(date.Subject, ofDay, JsonOf(bound)));
    }

    private static JsonElement JsonOf(DateTime day) => Scalars.Of(day.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture));

    /// <summary>An offset moves a time by less than a day.</summary>
    private Clause TimeBound(Side side, DateTime day, int days)
    {
        var ticks = day.Ticks + (days * TimeSpan.TicksPerDay);
        var exists = ticks >= 0 && ticks <= DateTime.MaxValue.Ticks;
        return exists ? new Clause.Bound(new Subject(date.Place.Pointer), side, JsonOf(day.AddDays(days))) : Clause.True;
    }
}
