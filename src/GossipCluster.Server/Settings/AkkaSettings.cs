using Akka.Configuration;
using Akka.Configuration.Hocon;
using GossipCluster.Actors.Configuration;

namespace GossipCluster.Node.Settings;

/// <summary>Checks a setting of Akka.NET against its default, because Akka would throw an exception that does not name it.</summary>
/// <remarks>Unknown names pass: plugins add their own.</remarks>
internal static class AkkaSettings
{
    private static readonly string[] Levels = ["OFF", "ERROR", "WARNING", "INFO", "DEBUG"];
    private static readonly string[] WordsForNumbers = ["on", "off", "true", "false", "infinite", "unlimited", "auto", "none"];

    private static readonly Lazy<Config> Defaults = new(() => GossipHocon.Akka
        .WithFallback(ConfigurationFactory.FromResource<Akka.Cluster.Cluster>("Akka.Cluster.Configuration.Cluster.conf"))
        .WithFallback(ConfigurationFactory.FromResource<Akka.Remote.RemoteSettings>("Akka.Remote.Configuration.Remote.conf"))
        .WithFallback(ConfigurationFactory.Default()));

    /// <summary>The setting as Akka accepts it; null if it is wrong.</summary>
    public static Setting? Check(Setting setting, ICollection<string> errors)
    {
        var standard = setting.Path.Aggregate((HoconValue?)Defaults.Value.Root, (value, name) => value?.GetChildObject(name));
        var (text, usual) = (setting.Text?.Trim() ?? string.Empty, standard?.GetString() ?? string.Empty);
        var isNumber = text is [>= '0' and <= '9' or '-', ..];
        var isLevel = setting.Name is "akka.loglevel" or "akka.stdout-loglevel";
        if (usual is "on" or "off" or "true" or "false" && !isNumber && HoconValues.SwitchOf(text) is { } isOn)
            return setting with { Value = isOn ? "on" : "off" };

        var kind = standard is null ? null
            : standard.IsObject() ? "a section"
            : isLevel && !Levels.Contains(text, StringComparer.OrdinalIgnoreCase) ? $"one of {string.Join(", ", Levels)}"
            : IsQuantity(usual) && !IsQuantity(text) && !WordsForNumbers.Contains(text, StringComparer.Ordinal) ? $"a value such as {usual}"
            : null;
        if (kind is null) return isLevel ? setting with { Value = text.ToUpperInvariant() } : setting;
        errors.Add($"{setting.Name} ({setting.Origin}) must be {kind}.");
        return null;
    }

    /// <summary>Lets Akka read the whole configuration, without starting anything. Null if it accepts it.</summary>
    public static string? ErrorOf(Config config)
    {
        try
        {
            var whole = config.WithFallback(Defaults.Value);
            _ = new Akka.Actor.Settings(system: null, whole);
            _ = new Akka.Remote.RemoteSettings(whole);
            _ = new Akka.Cluster.ClusterSettings(whole, NodeOptions.Section);
            return null;
        }
        catch (Exception wrong)
        {
            // Akka has no common type for these errors.
            return $"Akka.NET refuses a setting in akka {{ }}: {wrong.Message}";
        }
    }

    private static bool IsQuantity(string text) =>
        HoconValues.DurationOf(text.TrimStart('-')) is not null || HoconValues.SizeOf(text.TrimStart('-')) is not null;
}
