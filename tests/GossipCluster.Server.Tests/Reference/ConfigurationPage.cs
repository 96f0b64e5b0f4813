using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Reflection;
using System.Text;
using GossipCluster.Actors.Configuration;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node.Tests.Reference;

/// <summary>The pages about settings in <c>docs/reference</c>, made from the options records and <c>hocon/reference.conf</c>.</summary>
internal static class ConfigurationPage
{
    private const string Introduction = """
        # Configuration

        These are the settings that you may have a reason to change. [Expert settings](expert-settings.md) has the rest.

        You can set `repair.hint-bytes-max`, for example, in two places. If both set it, the environment wins:

        1. a file, given by `--config FILE`: `gossip-cluster { repair { hint-bytes-max = 1GiB } }`. It can also have settings of Akka.NET, in `akka { }`.
        2. the environment: `GOSSIPCLUSTER__REPAIR__HINT_BYTES_MAX=1GiB`. Write two underscores for a dot and one for a hyphen.

        The settings in the first table are also options of the command line, such as `--name n1`. They win over the environment. Keep secrets out of the command line, because
        other users of the machine can see it.

        Durations are `250ms`, `5s`, `10m`, `1h`, `1d` or `00:00:05`. Sizes are `64KiB`, `16MiB`, `1.5GiB` or a number of bytes.
        Switches are `on`, `true`, `yes` or `1`, and `off`, `false`, `no` or `0`, in upper or lower case.
        A file can read another file with `include "other.conf"`, and an environment variable with `${VARIABLE}`.
        Write `${?VARIABLE}` if the variable may be unset.

        If a setting is unknown or out of bounds, or an included file is missing, the node reports all such errors and exits with code 2.
        Names in `akka { }` are not checked.

        ## The node


        """;

    private const string ExpertIntroduction = """
        # Expert settings

        The defaults of these settings are right for almost every cluster. Change one only for the reason given beside it, and measure the effect.
        [Configuration](configuration.md) has the other settings, and explains how to set them.


        """;

    /// <summary>The page with the settings that operators change.</summary>
    public static string Write(ReferenceConf conf) =>
        Introduction + Tables(conf, conf.Keys.Where(key => key.When is null), "| setting | default | bounds | |\n| --- | --- | --- | --- |\n", key => key.Text);

    /// <summary>The page with all other settings.</summary>
    public static string WriteExpert(ReferenceConf conf) =>
        ExpertIntroduction + Tables(conf, conf.Keys.Where(key => key.When is not null), "| setting | default | bounds | | when to change it |\n| --- | --- | --- | --- | --- |\n", key => $"{key.Text} | {key.When}");

    /// <summary>The environment variable that <see cref="NodeSettings"/> turns back into the key.</summary>
    public static string VariableOf(ReferenceKey key) =>
        "GOSSIPCLUSTER__" + key.Path.Replace(".", "__", StringComparison.Ordinal).Replace('-', '_').ToUpperInvariant();

    private static string Tables(ReferenceConf conf, IEnumerable<ReferenceKey> keys, string header, Func<ReferenceKey, string> text)
    {
        var page = new StringBuilder();
        foreach (var section in keys.GroupBy(key => key.Section))
        {
            if (section.Key.Length > 0) page.Append(CultureInfo.InvariantCulture, $"{(page.Length > 0 ? "\n" : "")}## {section.Key}\n\n{conf.IntroductionOf(section.Key)}\n\n");
            page.Append(header);
            foreach (var key in section) page.Append(CultureInfo.InvariantCulture, $"| `{key.Path}` | `{key.Value}` | {BoundsOf(key)} | {text(key)} |\n");
        }

        return page.ToString();
    }

    private static string BoundsOf(ReferenceKey key)
    {
        var property = PropertyOf(key);
        if (property.PropertyType == typeof(bool)) return "on, off";
        if (property.PropertyType.IsEnum) return string.Join(", ", Enum.GetNames(property.PropertyType).Select(Kebab));
        return property.GetCustomAttribute<RangeAttribute>() is { } range && range.IsValid(range.Minimum)
            ? $"{TextOf(range.Minimum, key.Name)} {(range.Maximum is int.MaxValue or >= (double)long.MaxValue or long.MaxValue ? "and more" : $"to {TextOf(range.Maximum, key.Name)}")}" : string.Empty;
    }

    private static PropertyInfo PropertyOf(ReferenceKey key) =>
        Records.Where(record => HoconOptions.SectionOf(record) == (key.Section.Length == 0 ? "gossip-cluster" : $"gossip-cluster.{key.Section}"))
            .SelectMany(HoconOptions.PropertiesOf).FirstOrDefault(property => HoconOptions.KeyOf(property) == key.Name)
        ?? throw new InvalidOperationException($"No options record has {key.Path}.");

    private static IEnumerable<Type> Records => new[] { typeof(ShardOptions).Assembly, typeof(GossipHocon).Assembly, typeof(NodeOptions).Assembly }
        .SelectMany(assembly => assembly.GetTypes()).Where(type => type is { IsAbstract: false } && type.GetField("Section") is not null);

    private static string Kebab(string name) => string.Concat(name.Select((c, i) => char.IsAsciiLetterUpper(c) && i > 0 ? $"-{char.ToLowerInvariant(c)}" : $"{char.ToLowerInvariant(c)}"));

    private static string TextOf(object? bound, string key) => bound switch
    {
        TimeSpan span => TextOf(span),
        IConvertible number when key.Contains("bytes", StringComparison.Ordinal) => SizeOf(number.ToInt64(CultureInfo.InvariantCulture)),
        IFormattable number => number.ToString("N0", CultureInfo.InvariantCulture),
        _ => throw new InvalidOperationException($"A bound cannot have the type {bound?.GetType()}."),
    };

    private static string TextOf(TimeSpan span) => span switch
    {
        { Ticks: 0 } => "0",
        { TotalSeconds: < 1 } => string.Create(CultureInfo.InvariantCulture, $"{span.TotalMilliseconds} ms"),
        { TotalMinutes: < 1 } => string.Create(CultureInfo.InvariantCulture, $"{span.TotalSeconds} s"),
        { TotalHours: < 1 } => string.Create(CultureInfo.InvariantCulture, $"{span.TotalMinutes} min"),
        { TotalDays: < 1 } => string.Create(CultureInfo.InvariantCulture, $"{span.TotalHours} h"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{span.TotalDays} d"),
    };

    private static string SizeOf(long bytes)
    {
        string[] units = ["B", "KiB", "MiB", "GiB", "TiB"];
        var unit = 0;
        for (; bytes > 0 && bytes % 1024 == 0 && unit < units.Length - 1; unit++) bytes /= 1024;
        return string.Create(CultureInfo.InvariantCulture, $"{bytes:N0} {units[unit]}");
    }
}
