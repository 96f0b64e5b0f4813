using System.CommandLine;
using System.Reflection;
using System.Text.Json;
using GossipCluster.Actors.Configuration;
using GossipCluster.Actors.Storage;
using GossipCluster.Commands.Catalog;
using GossipCluster.Node.Redis;
using GossipCluster.Node.Settings;
using GossipCluster.Node.Tests.Reference;

namespace GossipCluster.Node.Tests.Released;

/// <summary>The released names that can be read from the code without a running node.</summary>
public sealed class ReleasedNamesTests
{
    private const string Removed = "*REMOVED*";

    /// <summary>An analyzer compares PublicAPI.*.txt with the code, but it accepts that a line is deleted or marked as removed.</summary>
    [Fact]
    public void The_dotnet_API_only_grows() => ReleasedList.AssertIs(
        "dotnet-api.txt",
        from project in Directory.GetDirectories(Path.Combine(ReferencePages.Repository, "src"))
        let lines = Directory.GetFiles(project, "PublicAPI.*.txt").SelectMany(File.ReadLines).ToHashSet()
        from line in lines
        where line is not ("" or ['#', ..] or ['*', ..]) && !lines.Contains(Removed + line)
        select $"{Path.GetExtension(project)[1..].Replace("Embedded", "Node", StringComparison.Ordinal)}: {line}");

    /// <summary>So both packages have the API that is listed for Node, also for programs that are not compiled again.</summary>
    [Fact]
    public void Node_forwards_every_public_type_of_Embedded() => Assert.Equal(
        typeof(InMemoryNode).Assembly.GetExportedTypes().ToHashSet(),
        typeof(NodeCommand).Assembly.GetForwardedTypes().Where(type => type.IsVisible).ToHashSet());

    [Fact]
    public void Commands_flags_and_exit_codes_only_grow() => ReleasedList.AssertIs("commands.txt", [
        .. LinesOf("gossip", Cli.GossipCommand.Create()),
        .. LinesOf("node", NodeCommand.Create((_, _) => Task.FromResult(0))),
        .. ExitCodesOf("gossip", typeof(Commands.ExitCode)),
        .. ExitCodesOf("node", typeof(ExitCode)),
        $"gossip reads {Cli.Palettes.NodeOption.Variable}",
        $"gossip reads {Cli.Processes.NodeBinary.Variable}",
        $"gossip reads {Commands.Security.AdminToken.Variable}",

        // Over HTTP, every command has a palette, and every argument has a name.
        .. from palette in Palettes.All
           from command in palette.Commands
           from argument in command.Arguments.Select(argument => $" {argument.Name}").Append(string.Empty)
           select $"/commands/{palette.Name}/{command.Name}{argument}",
    ]);

    /// <summary>The section <c>testing</c> is only for the tests of this repository.</summary>
    [Fact]
    public void Settings_only_grow() => ReleasedList.AssertIs("settings.txt", [
        .. from area in ((Type[])[typeof(NodeOptions), .. NodeSettings.Areas])
           let section = HoconOptions.SectionOf(area)
           where !section.StartsWith("gossip-cluster.testing", StringComparison.Ordinal)
           from property in HoconOptions.PropertiesOf(area)
           from choice in ChoicesOf(property.PropertyType).Append(string.Empty)
           select $"{section}.{HoconOptions.KeyOf(property)}{choice}",
        .. GossipHocon.Profiles.Select(profile => $"gossip-cluster.profile = {profile}"),
        .. Enum.GetNames<StorageProvider>().Select(name => $"gossip-cluster.storage-provider = {name.ToLowerInvariant()}"),
    ]);

    [Fact]
    public void Served_Redis_commands_only_grow() => ReleasedList.AssertIs("redis.txt", RedisCommand.All.Keys);

    [Fact]
    public void Commands_of_atomic_databases_only_grow() => ReleasedList.AssertIs("redis-atomic.txt", AtomicCommands.All.Keys);

    private static IEnumerable<string> LinesOf(string name, Command command) =>
    [
        name,
        .. command.Aliases.Select(alias => $"{name} is also {alias}"),
        .. command.Arguments.Select((argument, place) => $"{name} argument {place + 1} {argument.Name}"),
        .. from option in command.Options
           from flag in option.Aliases.Append(option.Name)
           select $"{name} {flag}{(option.ValueType == typeof(bool) || option.Arity.MaximumNumberOfValues == 0 ? null : " VALUE")}",
        .. command.Subcommands.SelectMany(below => LinesOf($"{name} {below.Name}", below)),
    ];

    private static IEnumerable<string> ExitCodesOf(string program, Type codes) =>
        from code in codes.GetFields(BindingFlags.Public | BindingFlags.Static)
        select $"{program} exits with {code.GetValue(null)}: {code.Name}";

    private static IEnumerable<string> ChoicesOf(Type type) =>
        type.IsEnum ? Enum.GetNames(type).Select(name => $" = {JsonNamingPolicy.KebabCaseLower.ConvertName(name)}") : [];
}
