using System.Net;
using System.Text.Json;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;

namespace GossipCluster.Cli.Backup;

/// <summary>Keeps bitmaps and consumer groups away from nodes of 0.5, whose reads ignore them and whose writes discard them.</summary>
internal static class NewerRedisValues
{
    private static readonly Form[] Forms =
        [new("bits_map", "bitmaps", 41, "a bitmap"), new("groups_set", "consumer-groups", 40, "consumer groups")];

    /// <summary>Call it before the first write. It reads the keys only if the cluster may have such a node.</summary>
    /// <exception cref="CommandException">A member cannot read one of the keys.</exception>
    public static async Task RequireReadableAsync(
        GossipClusterClient node, IAsyncEnumerable<KeyContent> keys, Action<string> progress, CancellationToken cancel)
    {
        var members = await MembersAsync(node, cancel);
        var unreadable = Array.FindAll(Forms, form => members is null || members.Any(form.IsUnknownTo));
        if (unreadable.Length == 0) return;

        var parts = keys.Where(key => key.Type is RedisTypes.Plain or RedisTypes.Atomic)
            .SelectMany(key => key.Parts ?? AsyncEnumerable.Repeat(key, 1));
        await foreach (var part in parts.WithCancellation(cancel))
        {
            if (Array.Find(unreadable, form => form.IsIn(part.Value)) is not { } form) continue;

            var finding = $"{KeyWriter.NameOf(part.Name)} has {form.Description}";
            if (members is null)
            {
                progress($"{finding}, so all nodes must have version 0.6 or later. This token cannot check that, as it lacks 'observe'.");
                return;
            }

            var older = string.Join(", ", members.Where(form.IsUnknownTo).Select(member => member.Name));
            throw new CommandException($"Nothing was written. {finding}, which these nodes cannot read: {older}. Upgrade them first.");
        }
    }

    /// <summary>Returns null if the token may not list the members.</summary>
    private static async Task<Member[]?> MembersAsync(GossipClusterClient node, CancellationToken cancel)
    {
        try
        {
            return (await node.GetAsync<MemberList>("/cluster/members", cancel)).Members;
        }
        catch (GossipClusterException refused) when (refused.Status == HttpStatusCode.Forbidden)
        {
            return null;
        }
    }

    private sealed record MemberList(Member[] Members);

    private sealed record Member(string Name, string[]? Capabilities = null);

    private sealed record Form(string Field, string Capability, int Number, string Description)
    {
        public bool IsIn(JsonElement value) => value.ValueKind == JsonValueKind.Object && value.TryGetProperty(Field, out _);

        public bool IsUnknownTo(Member member) => member.Capabilities is [_, ..] names && !names.Any(IsCapability);

        /// <summary>An older node lists the newer capabilities of others by their numbers.</summary>
        private bool IsCapability(string name) => name == Capability || name == $"#{Number}";
    }
}
