using static System.FormattableString;

namespace GossipCluster.Simulation.Tests.Scale;

/// <summary>The frames that a node sends in a second at rest: by default, and with permanent links to all members.</summary>
internal sealed record ScalePoint(int Nodes, double Frames, double FramesOfMesh);

/// <summary>Draws the cost of a node against the size of the cluster. Both axes are logarithmic.</summary>
internal static class ScalePlot
{
    public static string Of(IReadOnlyList<ScalePoint> points)
    {
        string[] lines =
        [
            """<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 640 380" font-family="system-ui, sans-serif" font-size="13">""",
            """<rect width="640" height="380" fill="#fff"/>""",
            Text(70, 28, "Frames that one node sends in a second, at rest", "start"),
            .. ((int[])[10, 100, 1_000]).Select(frames => Grid(Y(frames), Invariant($"{frames:N0}"))),
            .. points.Select(point => Text(X(point.Nodes), 342, Invariant($"{point.Nodes:N0}"), "middle")),
            Text(X(1_000), 366, "nodes in the cluster", "end"),
            .. Curve([.. points.Select(point => (point.Nodes, point.FramesOfMesh))], "full mesh", "#d1495b"),
            .. Curve([.. points.Select(point => (point.Nodes, point.Frames))], "default", "#1b6ca8"),
            "</svg>",
        ];
        return string.Join('\n', lines) + "\n";
    }

    private static double X(int nodes) => 90 + ((Math.Log10(nodes) - 1) * 215);

    private static double Y(double frames) => 320 - ((Math.Log10(frames) - 1) * 115);

    private static IEnumerable<string> Curve((int Nodes, double Frames)[] points, string name, string colour)
    {
        var path = string.Join(' ', points.Select(point => Invariant($"{X(point.Nodes):0.#},{Y(point.Frames):0.#}")));
        yield return $"""<polyline points="{path}" fill="none" stroke="{colour}" stroke-width="2"/>""";
        foreach (var (nodes, frames) in points)
            yield return Invariant($"""<circle cx="{X(nodes):0.#}" cy="{Y(frames):0.#}" r="3" fill="{colour}"/>""");

        var last = points[^1];
        yield return Text(X(last.Nodes) + 10, Y(last.Frames) + 4, Invariant($"{name}: {last.Frames:N0}"), "start", colour);
    }

    private static string Grid(double y, string label) =>
        Invariant($"""<line x1="70" x2="520" y1="{y:0.#}" y2="{y:0.#}" stroke="#ddd"/>""") + Text(62, y + 4, label, "end");

    private static string Text(double x, double y, string text, string anchor, string colour = "#333") =>
        Invariant($"""<text x="{x:0.#}" y="{y:0.#}" text-anchor="{anchor}" fill="{colour}">{text}</text>""");
}
