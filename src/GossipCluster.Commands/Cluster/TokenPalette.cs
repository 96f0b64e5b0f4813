using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Commands.Cluster;

/// <summary>The commands of <c>token</c>. An access token says who sends a request and what they may do.</summary>
internal static class TokenPalette
{
    private static readonly CommandArgument Name = new("NAME", "Who uses the token, such as the name of an application.") { IsRequired = true };
    private static readonly CommandArgument Permissions = new(
        "PERMISSION",
        "read, write, observe or admin. "
        + "You can limit read, write and admin to a bucket type, a bucket, or the buckets with a prefix: write:carts, "
        + "write:carts/shop-*.")
    { IsRequired = true, IsRepeated = true };
    private static readonly CommandArgument Days = new("--days", "The days after which the token expires. [default: 90]", ArgumentKind.Number);
    private static readonly CommandArgument Id =
        new("ID", "The id or the name of the token, as shown by: token list") { IsRequired = true };

    /// <summary>Creates the palette.</summary>
    public static CommandPalette Create() => new("token", "Creates, lists and revokes access tokens for clients.",
    [
        new("create", "Creates an access token and shows it. It cannot be shown again.", CreateAsync, Name, Permissions, Days),
        new("list", "Lists the tokens with their permissions. It does not show their secret text.", ListAsync),
        new("revoke", "Revokes a token on all nodes. Exit code 3: some nodes are away, and may still accept it.", RevokeAsync, Id),
    ]);

    private static async Task<int> CreateAsync(CommandRun run, CancellationToken cancel)
    {
        var body = new JsonObject { ["name"] = run.TextOf(Name), ["permissions"] = new JsonArray([.. run.TextsOf(Permissions).Select(text => JsonValue.Create(text))]) };
        if (run.NumberOf(Days) is { } days) body["days"] = days;
        using var answer = await run.Node.SendAsync(HttpMethod.Post, "/cluster/tokens", body.ToJsonString(), cancel: cancel);
        var token = JsonElement.Parse(await answer.Content.ReadAsStringAsync(cancel));
        if (run.IsJson) return run.Json(token);
        run.Output.Line(token.TextOf("token"));
        run.Output.Progress($"It expires at {token.TextOf("expires")}. Keep it: it cannot be shown again.");
        return ExitCode.Done;
    }

    private static async Task<int> ListAsync(CommandRun run, CancellationToken cancel)
    {
        var answer = await run.Node.GetAsync("/cluster/tokens", cancel);
        if (run.IsJson) return run.Json(answer);
        run.Output.Table(
            ["id", "name", "state", "expires", "permissions"],
            [.. answer.GetProperty("tokens").EnumerateArray().Select(token => (IReadOnlyList<string>)
            [
                token.TextOf("id"), token.TextOf("name"), token.TextOf("state"), token.TextOf("expires"), string.Join(' ', token.GetProperty("permissions").EnumerateArray().Select(permission => permission.GetString())),
            ])]);
        if (!answer.GetProperty("required").GetBoolean()) run.Output.Line("This node asks for no token: everybody who reaches it may do everything.");
        return ExitCode.Done;
    }

    private static async Task<int> RevokeAsync(CommandRun run, CancellationToken cancel)
    {
        var id = IdOf(run.TextOf(Id)!, [.. (await run.Node.GetAsync("/cluster/tokens", cancel)).GetProperty("tokens").EnumerateArray()]);
        using var answer = await run.Node.SendAsync(HttpMethod.Delete, $"/cluster/tokens/{Uri.EscapeDataString(id)}", cancel: cancel);
        var members = (await run.Node.GetAsync("/cluster/members", cancel)).GetProperty("members").GetArrayLength();
        var nodes = answer.Headers.TryGetValues("GossipCluster-Nodes", out var active) ? int.Parse(active.First(), CultureInfo.InvariantCulture) : members;
        if (run.IsJson) run.JsonLine(new { id, nodes, members });
        else
        {
            run.Output.Line($"The token is revoked on {nodes} of {members} nodes.");
            if (nodes < members) run.Output.Line("The other nodes accept it until they are reachable again, or until it expires.");
        }

        return nodes < members ? ExitCode.WithFailures : ExitCode.Done;
    }

    /// <summary>While a token is replaced, two have the same name. To revoke both would lock the application out.</summary>
    private static string IdOf(string idOrName, JsonElement[] tokens)
    {
        if (Array.Exists(tokens, token => token.TextOf("id") == idOrName)) return idOrName;
        var named = tokens.Where(token => token.TextOf("name") == idOrName)
            .OrderBy(token => token.TextOf("created"), StringComparer.Ordinal);
        var valid = named.Where(token => token.TextOf("state") == "valid").Select(token => token.TextOf("id")).ToArray();
        if (valid.Length > 1)
            throw new CommandException(
                $"Several valid tokens are named '{idOrName}'. Use an id, the oldest is first: {string.Join(", ", valid)}");

        // The text is not shown: somebody may have pasted the token itself.
        return valid.Concat(named.Select(token => token.TextOf("id"))).FirstOrDefault()
            ?? throw new CommandException("There is no token with this id or name. To list the tokens: gossip token list");
    }
}
