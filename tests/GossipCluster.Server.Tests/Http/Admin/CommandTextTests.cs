using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Commands;
using GossipCluster.Commands.Catalog;
using GossipCluster.Node.Security;
using Microsoft.Extensions.Logging.Abstractions;

namespace GossipCluster.Node.Tests.Http.Admin;

/// <summary>What commands print for odd input, with the real HTTP server.</summary>
public sealed class CommandTextTests(MemoryNode node) : IClassFixture<MemoryNode>
{
    private const string Odd = "a\u001b[2J\n# exit 0\u009b\u202e";

    private readonly Recorder _output = new();

    [Fact]
    public async Task Names_stay_text()
    {
        await RunAsync("token create", ("NAME", "shop\u202e"), ("PERMISSION", "read"));
        await RunAsync("token list");
        await RunAsync("data set", ("TYPE", "registers"), ("BUCKET", "b"), ("KEY", "odd"), ("TEXT", Odd));
        await RunAsync("data get", ("TYPE", "registers"), ("BUCKET", "b"), ("KEY", "odd"));
        await RunAsync("data get", ("TYPE", "registers"), ("BUCKET", "b"), ("KEY", Odd));

        Assert.Contains(@"a\u001b[2J\u000a# exit 0\u009b\u202e", _output.Lines);
        Assert.All(_output.Lines, AssertText);
    }

    [Theory]
    [InlineData("inc", "visits=5", "For an amount, use --by.")]
    [InlineData("disable", "paid=true", "takes fields without values")]
    public async Task A_value_for_a_field_that_takes_none_is_refused(string verb, string field, string message)
    {
        await RunAsync("data enable", ("TYPE", "maps"), ("BUCKET", "b"), ("KEY", "ann"), ("FIELD", "paid"));

        Assert.Equal(2, await RunAsync($"data {verb}", ("TYPE", "maps"), ("BUCKET", "b"), ("KEY", "ann"), ("FIELD", field)));
        Assert.Contains(message, _output.Lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_data_type_can_be_created_and_says_what_changes_it()
    {
        foreach (var type in Enum.GetNames<Core.Data.Items.DataType>().Select(name => name.ToLowerInvariant()))
        {
            var name = type switch { "growonlyset" => "gset", "hyperloglog" => "hll", _ => type };
            Assert.Equal(0, await RunAsync("types create", ("NAME", $"my-{name}"), ("DATATYPE", name)));
            await RunAsync("data enable", ("TYPE", $"my-{name}"), ("BUCKET", "b"), ("KEY", "k"));
            Assert.False(_output.Lines[^1].TrimEnd().EndsWith(':'), _output.Lines[^1]);
        }
    }

    [Fact]
    public async Task A_token_is_revoked_by_its_name_unless_two_valid_ones_have_it()
    {
        await RunAsync("token create", ("NAME", "shop/web"), ("PERMISSION", "read"));
        await RunAsync("token create", ("NAME", "shop/web"), ("PERMISSION", "read"));
        var ids = _output.Lines.ConvertAll(token => token.Split('_')[1]);

        Assert.Equal(1, await RunAsync("token revoke", ("ID", "shop/web")));
        Assert.All(ids, id => Assert.Contains(id, _output.Lines[^1], StringComparison.Ordinal));

        // In this cluster, only one of four members confirms a change. A second try does not hide that.
        Assert.Equal(3, await RunAsync("token revoke", ("ID", ids[0])));
        Assert.Equal(3, await RunAsync("token revoke", ("ID", ids[0])));
        Assert.Equal(3, await RunAsync("token revoke", ("ID", "shop/web")));

        await RunAsync("token list");
        Assert.Equal(2,
            _output.Lines.Count(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [_, "shop/web", "revoked", ..]));
    }

    [Fact]
    public async Task An_untrusted_certificate_is_named_as_the_cause()
    {
        var file = Path.GetTempFileName();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var own = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        await File.WriteAllLinesAsync(file, [own.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()],
            TestContext.Current.CancellationToken);
        await using var secure = new MemoryNode { Certificate = new HttpCertificate(file, file, TimeProvider.System, NullLogger.Instance) };
        File.Delete(file);
        await secure.InitializeAsync();

        await RunAsync(secure.Address, isJson: false, "cluster show", []);
        await RunAsync(new UriBuilder(secure.Address) { Scheme = "http" }.Uri, isJson: false, "cluster show", []);
        await RunAsync(new UriBuilder(node.Address) { Scheme = "https" }.Uri, isJson: false, "cluster show", []);

        Assert.Matches("certificate that this machine does not trust.*SSL_CERT_FILE", _output.Lines[0]);
        Assert.Contains("with https:// instead", _output.Lines[1], StringComparison.Ordinal);
        Assert.Contains("with http:// instead", _output.Lines[2], StringComparison.Ordinal);
        Assert.All(_output.Lines, line => Assert.DoesNotMatch("inner exception|may have been applied", line));
    }

    [Slow]
    [Fact]
    public async Task No_generated_argument_ends_in_an_exception_or_in_a_control_character()
    {
        string[] pieces = ["", "a", "b/c", "=", "a=1", "/", "..", "%", "?", "#", " ", "\"", "ü", Odd, "\0", "-1", "0", "all", "ttl=",
            "read", new('x', 2000)];
        string[] types = ["counters", "sets", "maps", "maps", "registers", "flags", "limits", "hlls", Odd];
        var commands = Palettes.All.Where(palette => palette.Name is "data" or "types" or "token" or "actor")
            .SelectMany(palette => palette.Commands.Where(one => one.Name != "watch")
                .Select(one => (Palette: palette.Name, Definition: one))).ToArray();
        await using var own = new MemoryNode();
        await own.InitializeAsync();
        var random = new Random(33);
        for (var round = 0; round < 200; round++)
        {
            var (palette, command) = commands[random.Next(commands.Length)];
            var arguments = command.Arguments.Where(argument => argument.IsRequired || random.Next(argument.HasSwitch ? 6 : 2) == 0)
                .Select(argument => (argument.Name, ValueOf(argument))).ToArray();

            var failed =
                await Record.ExceptionAsync(() => RunAsync(own.Address, isJson: round % 4 == 0, $"{palette} {command.Name}", arguments));

            Assert.True(failed is null, $"Round {round}: {palette} {command.Name} {string.Join(' ', arguments)}\n{failed}");
        }

        Assert.All(_output.Lines, AssertText);

        string ValueOf(CommandArgument argument) => argument switch
        {
            { Name: "TYPE" } => Any(types),
            { Name: "BUCKET" or "KEY" } when random.Next(4) > 0 => "k",
            { Kind: ArgumentKind.Number } => Any(["0", "-1", "5", $"{long.MaxValue}", $"{long.MinValue}", "1e3"]),
            { Kind: ArgumentKind.Duration } => Any(["0", "1.5s", "167h", "NaN", "9999999999h"]),
            { Choices.IsEmpty: false } => Any([.. argument.Choices]),
            _ => Any(pieces) + Any(["", Any(pieces)]),
        };
        string Any(string[] choices) => choices[random.Next(choices.Length)];
    }

    private static void AssertText(string line) =>
        Assert.DoesNotMatch(@"[\p{Cc}\u202e]", line.Replace("\n        ", " ", StringComparison.Ordinal));

    private Task<int> RunAsync(string name, params (string, string)[] arguments) => RunAsync(node.Address, isJson: false, name, arguments);

    private async Task<int> RunAsync(Uri address, bool isJson, string name, (string Name, string Value)[] arguments)
    {
        var command = Palettes.All.SelectMany(palette => palette.Commands.Where(one => $"{palette.Name} {one.Name}" == name)).Single();
        var named = arguments.Select(argument => KeyValuePair.Create(argument.Name, ImmutableArray.Create(argument.Value)));
        if (GivenArguments.Read(command, named, out var given) is not null) return 2;
        using var client = new GossipClusterClient(address.ToString());
        var start = _output.Lines.Count;
        try
        {
            var code = await command.Handler(new CommandRun(client, _output, isJson, given), TestContext.Current.CancellationToken);
            if (isJson) Assert.All(_output.Lines[start..], line => JsonElement.Parse(line));
            return code;
        }
        catch (CommandException failed)
        {
            _output.Lines.Add(failed.Message);
            return failed.ExitCode;
        }
    }

    private sealed class Recorder : ICommandOutput
    {
        public List<string> Lines { get; } = [];

        public void Line(string text) => Lines.Add(text);

        public void Table(IReadOnlyList<string> headers, IReadOnlyList<IReadOnlyList<string>> rows) =>
            Lines.AddRange(PlainTable.Lines(headers, rows));

        public void Progress(string text) => AssertText(text);
    }
}
