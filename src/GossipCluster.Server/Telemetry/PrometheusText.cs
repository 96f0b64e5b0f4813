using System.Globalization;
using System.Text;
using OpenTelemetry.Metrics;

namespace GossipCluster.Node.Telemetry;

/// <summary>Writes metrics in the text format of Prometheus, under the same names as OpenTelemetry's exporter.</summary>
internal sealed class PrometheusText
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    private readonly StringBuilder _text = new();

    public void Add(Metric metric)
    {
        var kind = metric.MetricType switch
        {
            MetricType.Histogram => "histogram",
            MetricType.LongSum or MetricType.DoubleSum => "counter",
            _ => "gauge",
        };
        var name = metric.Name.Replace('.', '_') + SuffixOf(metric.Unit) + (kind == "counter" ? "_total" : null);
        _text.Append(CultureInfo.InvariantCulture, $"# HELP {name} {Escape(metric.Description)}\n# TYPE {name} {kind}\n");

        foreach (ref readonly var point in metric.GetMetricPoints())
        {
            List<string> labels = [];
            foreach (var (tag, value) in point.Tags) labels.Add(LabelOf(tag, value));

            if (metric.MetricType == MetricType.Histogram) AddHistogram(name, labels, point);
            else AddSample(name, labels, ValueOf(metric.MetricType, point));
        }
    }

    public override string ToString() => _text.ToString();

    private static string? SuffixOf(string unit) => unit switch
    {
        "s" => "_seconds",
        "By" => "_bytes",
        "By/s" => "_bytes_per_second",
        _ => null,
    };

    private static double ValueOf(MetricType type, in MetricPoint point) => type switch
    {
        MetricType.LongGauge => point.GetGaugeLastValueLong(),
        MetricType.DoubleGauge => point.GetGaugeLastValueDouble(),
        MetricType.LongSum or MetricType.LongSumNonMonotonic => point.GetSumLong(),
        _ => point.GetSumDouble(),
    };

    private static string LabelOf(string tag, object? value)
    {
        var text = value switch
        {
            bool flag => flag ? "true" : "false",
            double.PositiveInfinity => "+Inf",
            _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? string.Empty,
        };
        return $"{tag.Replace('.', '_')}=\"{Escape(text).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
    }

    private static string Escape(string text) =>
        text.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\n", @"\n", StringComparison.Ordinal);

    private void AddHistogram(string name, List<string> labels, in MetricPoint point)
    {
        var count = 0L;
        foreach (var bucket in point.GetHistogramBuckets())
        {
            count += bucket.BucketCount;
            AddSample($"{name}_bucket", [.. labels, LabelOf("le", bucket.ExplicitBound)], count);
        }

        AddSample($"{name}_sum", labels, point.GetHistogramSum());
        AddSample($"{name}_count", labels, point.GetHistogramCount());
    }

    private void AddSample(string name, List<string> labels, double value)
    {
        _text.Append(name);
        if (labels.Count > 0) _text.Append('{').AppendJoin(',', labels).Append('}');
        _text.Append(CultureInfo.InvariantCulture, $" {value}\n");
    }
}
