using System.Collections;
using Akka.Configuration;
using GossipCluster.Actors.Configuration;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Testing;
using GossipCluster.Commands;
using GossipCluster.Commands.Security;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Node.Settings;

/// <summary>All settings of a node. Later sources win: defaults, profile, file, environment, command line.</summary>
/// <param name="Options">The validated options.</param>
/// <param name="Config">The whole configuration, which contains the options and the settings of all other areas.</param>
internal sealed record NodeSettings(NodeOptions Options, Config Config)
{
    /// <summary>How the name of every environment variable with a setting starts.</summary>
    public const string EnvironmentPrefix = "GOSSIPCLUSTER__";

    private const string FileSuffix = "_FILE";

    // All areas are validated at the start, even if their settings are read later.
    internal static readonly Type[] Areas =
        [typeof(Actors.Links.LinkOptions), typeof(ShardOptions), typeof(RepairOptions), typeof(AuditOptions), typeof(Actors.Feeds.WatchOptions), typeof(StorageOptions), typeof(MetadataOptions), typeof(Actors.Dissemination.DisseminationSettings), typeof(MembershipOptions), typeof(TestingOptions), typeof(DamageOptions), typeof(HttpOptions)];

    private static readonly SettingNames Names = new([typeof(NodeOptions), .. Areas]);

    /// <summary>Loads and validates the settings. Returns null and adds one message for each error.</summary>
    public static NodeSettings? Load(
        string? configFile, IEnumerable<Setting> commandLine, IDictionary environment, ICollection<string> errors)
    {
        var file = FromFile(configFile, environment, errors);
        List<Setting> given = [.. file, .. FromEnvironment(environment, errors), .. commandLine];
        foreach (var error in MistypedVariables(environment, given)) errors.Add(error);
        return Load(given, environment, errors);
    }

    /// <summary>Does the same for the settings of an application, with keys below <c>gossip-cluster</c>.</summary>
    public static NodeSettings? Load(IEnumerable<(string Key, string Value)> settings, ICollection<string> errors) =>
        Load([.. settings.Select(setting => Setting.Of(setting.Key, setting.Value))], Environment.GetEnvironmentVariables(), errors);

    private static NodeSettings? Load(List<Setting> given, IDictionary environment, ICollection<string> errors)
    {
        var said = Setting.ToConfig(given.Select(setting => Check(setting, errors)).OfType<Setting>());
        var profile = said.GetString("gossip-cluster.profile", "lan");
        var config = said.WithFallback(GossipHocon.Defaults(GossipHocon.Profiles.Contains(profile, StringComparer.Ordinal) ? profile : "lan"));

        var options = HoconOptions.Read<NodeOptions>(config, errors);
        foreach (var error in NodeOptionsRules.ErrorsOf(options)) errors.Add(error);
        foreach (var area in Areas) HoconOptions.Read(area, config, errors);
        if (given.Exists(setting => setting.IsForAkka) && AkkaSettings.ErrorOf(config) is { } refusal) errors.Add(refusal);
        if (errors.Count > 0) return null;

        var settings = new NodeSettings(AllAddresses.ForThisMachine(options), config);
        if (settings.Testing.LinkFaults && environment[TestingOptions.Variable] as string != "1")
            errors.Add($"gossip-cluster.testing.link-faults is for tests of GossipCluster itself: anyone who reaches the HTTP port could cut this node off. To use it in tests, set {TestingOptions.Variable}=1.");
        if (settings.Damage.Enabled && environment[TestingOptions.Variable] as string != "1")
            errors.Add($"gossip-cluster.testing.damage is for tests of GossipCluster itself: anyone who reaches the HTTP port could damage data. To use it in tests, set {TestingOptions.Variable}=1.");
        if (settings.Testing.Mutant != Mutant.None && environment[TestingOptions.Variable] as string != "1")
            errors.Add($"gossip-cluster.testing.mutant is for tests of GossipCluster itself: this node would lose writes or bring back removed data. To use it in tests, set {TestingOptions.Variable}=1.");
        if (settings.Testing.Without.Length > 0 && environment[TestingOptions.Variable] as string != "1")
            errors.Add($"gossip-cluster.testing.without is for tests of GossipCluster itself: this node would behave like an earlier version. To use it in tests, set {TestingOptions.Variable}=1.");
        if (settings.Testing.UnknownCapabilities.FirstOrDefault() is { } unknown)
            errors.Add($"'{unknown}' in gossip-cluster.testing.without is not a capability that the previous release lacks.");
        if (settings.Testing.LogPagesMax > 0 && environment[TestingOptions.Variable] as string != "1")
            errors.Add($"gossip-cluster.testing.log-pages-max is for tests of GossipCluster itself: this node would accept no more writes when its log reaches this size. To use it in tests, set {TestingOptions.Variable}=1.");
        if (settings.Testing.LogPagesMax > 0 && settings.Storage.Provider != StorageProvider.Sqlite)
            errors.Add("gossip-cluster.testing.log-pages-max can be used only with SQLite.");
        if (HoconOptions.Read<Actors.Links.LinkOptions>(config, []).FrameBytesMax >= FrameBytesOf(config))
            errors.Add("gossip-cluster.links.frame-bytes-max must be less than akka.remote.dot-netty.tcp.maximum-frame-size. Lower the first, or raise the second on all nodes.");
        foreach (var problem in settings.Storage.Problems().Concat(settings.Http.Validate())) errors.Add(problem);
        return errors.Count == 0 ? settings : null;
    }

    /// <summary>The settings that only tests use.</summary>
    public TestingOptions Testing => HoconOptions.Read<TestingOptions>(Config, []);

    /// <summary>The settings of the storage. Provider, connection string and directory come from the node's options, the rest from the storage section.</summary>
    public StorageOptions Storage => HoconOptions.Read<StorageOptions>(Config, []) with
    {
        Provider = Enum.Parse<StorageProvider>(Options.StorageProvider, ignoreCase: true),
        ConnectionString = Options.StorageProvider == "postgresql" ? PostgresAddress.Parse(Options.StorageConnectionString) : string.Empty,
        DataDirectory = Options.Data,
        Owner = Options.Name,
    };

    /// <summary>How long a member must be unreachable before the cluster removes it; null if that is off.</summary>
    public TimeSpan? RemoveDeadAfter =>
        HoconValues.SwitchOf(Options.RemoveDeadAfter) == false ? null : HoconValues.DurationOf(Options.RemoveDeadAfter);

    /// <summary>The settings of repairs, and of the handoff before a stop.</summary>
    public RepairOptions Repair => HoconOptions.Read<RepairOptions>(Config, []);

    /// <summary>The settings of the test endpoint that damages data.</summary>
    public DamageOptions Damage => HoconOptions.Read<DamageOptions>(Config, []);

    /// <summary>What the nodes of this cluster know. Without a setting it follows from the cluster's name.</summary>
    public ClusterSecret Secret => ClusterSecret.TryParse(Options.ClusterSecret) ?? ClusterSecret.OfName(Options.ClusterName);

    /// <summary>Whether clients need an access token: if the cluster has a secret, and the node is not open.</summary>
    public bool NeedsTokens => !Secret.IsPublic && !Options.Open;

    /// <summary>The settings of the HTTP server.</summary>
    public HttpOptions Http => (HttpOptions)HoconOptions.Read(typeof(HttpOptions), Config, []) with { TokenKeys = new TokenKeys(Secret.KeysFor("gossip tokens 1")) };

    private static long FrameBytesOf(Config config) =>
        HoconValues.SizeOf(config.GetString("akka.remote.dot-netty.tcp.maximum-frame-size") ?? string.Empty) ?? 0;

    /// <summary>Returns null for a setting that cannot be used.</summary>
    private static Setting? Check(Setting setting, ICollection<string> errors)
    {
        if (setting.IsForAkka) return AkkaSettings.Check(setting, errors);
        var error = Names.ErrorOf(setting);
        if (setting.Text?.AsSpan().ContainsAny('\0', '\ufffd') == true) error ??= $"{setting.Name} is not a text in UTF-8.";
        if (error is null) return setting;
        errors.Add(error);
        return null;
    }

    // Sorted, so that NAME_FILE wins over NAME, as it does for the command gossip.
    private static IEnumerable<Setting> FromEnvironment(IDictionary environment, ICollection<string> errors) =>
        from name in environment.Keys.Cast<string>().Order(StringComparer.Ordinal)
        where name.StartsWith(EnvironmentPrefix, StringComparison.OrdinalIgnoreCase) && name.Length > EnvironmentPrefix.Length
        let rest = name[EnvironmentPrefix.Length..]
        let isFile = rest.EndsWith(FileSuffix, StringComparison.OrdinalIgnoreCase)
        let value = (string?)environment[name] ?? string.Empty
        select Setting.Of(Key(isFile ? rest[..^FileSuffix.Length] : rest), isFile ? ContentOf(name, value, errors) : value, name);

    /// <summary>
    /// Variables such as GOSSIPCLUSTER_OPEN. If the setting is also given correctly, the variable may belong to a script.
    /// </summary>
    private static IEnumerable<string> MistypedVariables(IDictionary environment, List<Setting> given) =>
        from name in environment.Keys.Cast<string>()
        where !name.StartsWith(EnvironmentPrefix, StringComparison.OrdinalIgnoreCase)
        let suffix = name.EndsWith(FileSuffix, StringComparison.OrdinalIgnoreCase) ? FileSuffix : string.Empty
        let meant = Names.SpelledLike(name[..^suffix.Length])
        where meant is not null && !given.Exists(setting => setting.Name == meant)
        select $"The variable {name} is not a setting. Did you mean {SettingNames.VariableOf(meant)}{suffix}?";

    /// <summary>The content of a file that contains one value, such as a secret that Docker or Kubernetes mounts.</summary>
    internal static string ContentOf(string variable, string path, ICollection<string> errors)
    {
        try
        {
            if (TextFile.Read(path).Trim() is { Length: > 0 } content) return content;
            errors.Add($"The file that {variable} names is empty.");
        }
        catch (IOException error)
        {
            // Without the path: somebody may have written the secret itself there.
            errors.Add($"{variable} must name a file that this process can read. {error.Message}");
        }

        return string.Empty;
    }

    private static string Key(string variable) =>
        string.Join('.', variable.ToLowerInvariant().Split("__").Select(part => part.Replace('_', '-')));

    private static List<Setting> FromFile(string? path, IDictionary environment, ICollection<string> errors)
    {
        if (path is null) return [];
        try
        {
            return HoconFile.Read(path, environment);
        }
        catch (IOException error)
        {
            errors.Add($"--config '{path}' cannot be read: {error.Message}");
        }
        catch (FormatException error)
        {
            errors.Add($"--config is not valid HOCON: {error.Message}");
        }

        return [];
    }
}
