using GossipCluster.Commands.Top;

namespace GossipCluster.Commands.Doctor;

/// <summary>What the doctor says about one limit.</summary>
/// <param name="Subject">The thing that grows, as the start of a sentence.</param>
/// <param name="Unit">What is counted; null for bytes.</param>
/// <param name="Effect">What happens at the limit, as the end of a sentence.</param>
/// <param name="Cure">What to do.</param>
internal sealed record LimitText(string Subject, string? Unit, string Effect, string Cure)
{
    public const string UnknownCure = "This version of gossip does not know that limit. Run the doctor of the nodes' version.";

    private const string Hidden = "(hidden from this token)";
    private const string Split = "Split it into several documents.";
    private const string Forget = "Forget devices that are gone for good. To find them: gossip devices list TYPE BUCKET --idle-days 90";

    public static LimitText Of(NearLimit near)
    {
        var place = near.Type is null ? Hidden : string.Join('/', new[] { near.Type, near.Bucket, near.Key }.OfType<string>());
        var part = near.Part ?? Hidden;
        var node = near.Nodes is [var only] ? only : $"The fullest of {Phrases.List(near.Nodes)}";
        return OfData(near, place, part) ?? OfNodes(near, node, part) ?? new(node, near.Limit, "requests are refused", UnknownCure);
    }

    private static LimitText? OfData(NearLimit near, string place, string part) => near.Limit switch
    {
        "key-bytes" => new(
            $"The key {place}", Unit: null,
            "writes that add to the key are refused",
            "Remove what is no longer needed, or spread the data over several keys."),
        "value-bytes" => new(
            near.Part is { Length: > 0 } ? $"The member {part} of {place}" : $"A value in {place}", Unit: null,
            "appends and larger values are refused",
            "Shorten it, or spread its content over several keys."),
        "document-members" => new(
            $"The document {place}", "members",
            "it can no longer be written as a whole, but only edited",
            Split),
        "long-arrays" => new(
            $"The index {part} of {place}", "documents with very long arrays",
            "its queries fail with query-incomplete",
            "Keep indexed arrays below 4,096 elements, or spread these documents over several buckets."),
        "synced-documents" => new(
            $"The bucket {place}", "documents",
            "changes of devices that add a document are refused with bucket-full",
            "Delete old documents or let them expire, or give the devices a new bucket, such as one for each month."),
        "synced-text-bytes" => new(
            $"The text of the document {place}", Unit: null,
            "devices no longer download it",
            Split),
        "synced-key-bytes" => new(
            $"The document {place}", Unit: null,
            "changes of devices that add to it are refused. They do not download more than 4 MiB of text either",
            Split),
        "devices" => new(
            $"The bucket {place}", "devices",
            "no new device can register",
            Forget),
        "user-devices" => new(
            $"The user {part} of {place}", "devices",
            "no new device of this user can register",
            $"Raise DevicesMax in the application, if the user needs them all. {Forget}"),
        _ => null,
    };

    private static LimitText? OfNodes(NearLimit near, string node, string part) => near.Limit switch
    {
        "connections" => new(
            node, "connections",
            "new connections are closed",
            "Add nodes, or raise the lowest of these: http-server.connections-max, ulimit -n, memory (128 KiB for a connection)."),
        "address-connections" => new(
            node, $"connections from {part}",
            "new connections from that address are closed",
            "Check that the client reuses its connections, or raise http-server.connections-per-address-max."),
        "client-requests" => new(
            node, $"open requests or change feeds of the client {part}",
            "further ones get status 429",
            "Give each application its own token, or raise http-server.requests-per-client-max."),
        "watchers" => new(
            node, "watchers",
            "new change feeds get status 503",
            "Spread the clients over more nodes, or raise watch.watchers-max."),
        "waiting-devices" => new(
            node, "waiting devices",
            "further devices see changes later",
            "Add nodes, or raise http-server.connections-per-address-max and http-server.connections-max."),
        "awaited-keys" => new(
            node, "keys with blocking pops",
            "pops that wait for other keys are refused",
            "Spread the clients over more nodes, or use fewer queues."),
        "patterns" => new(
            node, "subscribed patterns",
            "PSUBSCRIBE with a new pattern is refused",
            "Spread the clients over more nodes, or subscribe to channels by name."),
        "metadata-entries" => new(
            "The metadata", "entries",
            "new nodes, bucket types and properties of buckets are refused",
            "Entries are never deleted. Set properties on bucket types instead of buckets, and reuse the names of former nodes."),
        "metadata-bytes" => new(
            "The metadata", Unit: null,
            "nodes cannot store changes of the ring, of bucket types or of tokens",
            "Raise storage.facts-bytes-max on all nodes."),
        "tokens" => new(
            "The cluster", "valid tokens",
            "no token can be created",
            "Revoke those that are no longer used. To see them: gossip token list"),
        "members" => new(
            "The ring", "members",
            "no node can join",
            "Give the nodes more memory instead of adding nodes."),
        _ => null,
    };
}
