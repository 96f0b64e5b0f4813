using System.Globalization;
using System.Runtime.CompilerServices;

namespace GossipCluster.Simulation.Tests;

/// <summary>Text that is built only if an error or a trace needs it. Otherwise, building it would take most of a run's time.</summary>
[InterpolatedStringHandler]
internal ref struct LazyText
{
    private DefaultInterpolatedStringHandler _text;

    public LazyText(int literalLength, int formattedCount, bool condition, out bool isRead)
    {
        isRead = !condition;
        if (isRead) _text = new DefaultInterpolatedStringHandler(literalLength, formattedCount, CultureInfo.InvariantCulture);
    }

    public LazyText(int literalLength, int formattedCount, Simulation world, out bool isRead)
        : this(literalLength, formattedCount, !world.IsTraced, out isRead)
    {
    }

    public void AppendLiteral(string text) => _text.AppendLiteral(text);

    public void AppendFormatted<T>(T value, string? format = null) => _text.AppendFormatted(value, format);

    public override string ToString() => _text.ToStringAndClear();
}
