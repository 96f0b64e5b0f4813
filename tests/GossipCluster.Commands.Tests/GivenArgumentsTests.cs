using System.Collections.Immutable;

namespace GossipCluster.Commands.Tests;

public sealed class GivenArgumentsTests
{
    private static readonly CommandDefinition Command = new(
        "say", "Says something.", (_, _) => Task.FromResult(ExitCode.Done),
        new CommandArgument("NAME", "Whose.") { IsRequired = true, IsRepeated = true },
        new CommandArgument("--depth", "How deep.", ArgumentKind.Number) { Aliases = ["-d"] },
        new CommandArgument("--loud", "Loudly.", ArgumentKind.Flag),
        new CommandArgument("--tone", "Which.") { Choices = ["high", "low"] });

    [Fact]
    public void An_argument_can_be_given_in_any_case_without_hyphens_or_in_its_short_form()
    {
        Assert.Null(Read(out var given, ("name", ["a", "b"]), ("-d", ["2"]), ("loud", ["true"])));

        Assert.Equal(["a", "b"], given["NAME"]);
        Assert.Equal(["2"], given["--depth"]);
        Assert.True(given.ContainsKey("--loud"));
    }

    [Fact]
    public void A_flag_with_the_value_false_is_left_out()
    {
        Assert.Null(Read(out var given, ("NAME", ["a"]), ("--loud", ["false"])));

        Assert.False(given.ContainsKey("--loud"));
    }

    [Fact]
    public void All_errors_are_reported_at_once()
    {
        var error = Read(out var given, ("--depth", ["x"]), ("-d", ["1", "2"]), ("--loud", ["very"]), ("--tone", ["flat"]), ("--what", ["?"]));

        Assert.Equal("--depth must be a whole number, not 'x'. --depth takes only one value. --loud must be true or false. --tone must be one of high, low, not 'flat'. There is no argument '--what'. NAME is missing.", error);
        Assert.Empty(given);
    }

    private static string? Read(out ImmutableDictionary<string, ImmutableArray<string>> given, params (string Name, string[] Texts)[] named) =>
        GivenArguments.Read(Command, named.Select(pair => KeyValuePair.Create(pair.Name, pair.Texts.ToImmutableArray())), out given);
}
