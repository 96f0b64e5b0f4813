using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using GossipCluster.Commands.Security;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Node.Security;

/// <summary>Finds the caller that a token belongs to. The tokens are metadata of the cluster, so every node knows them, also while it is cut off.</summary>
/// <param name="table">The metadata that the node has now.</param>
/// <param name="secret">The cluster secret, from which the administrator's token follows; null if the node asks for no tokens.</param>
/// <param name="clock">For the expiry.</param>
internal sealed class AccessTokens(Func<MetadataTable> table, ClusterSecret? secret, TimeProvider clock)
{
    private const int IdLength = 8;
    private const string IdLetters = "abcdefghijkmnpqrstuvwxyz23456789";

    private readonly ImmutableArray<byte[]> _administrators = secret is null ? [] : [.. AdminToken.Of(secret).Select(token => SHA256.HashData(Encoding.UTF8.GetBytes(token)))];
    private readonly ConcurrentDictionary<string, Known> _known = new(StringComparer.Ordinal);

    /// <summary>For a node that everybody may use.</summary>
    public static AccessTokens None { get; } = new(() => MetadataTable.Empty, null, TimeProvider.System);

    /// <summary>Whether callers need a token.</summary>
    public bool AreRequired => secret is not null;

    /// <summary>Whether the node knows the tokens of its cluster already. Before that, it cannot tell a wrong token from one that it does not know yet.</summary>
    public bool AreKnown => table().Find(MetadataName.Cluster) is not null;

    /// <summary>All tokens with their ids, also revoked and expired ones.</summary>
    public IEnumerable<(string Id, AccessToken Token)> All =>
        from entry in table().Under(MetadataName.TokenPrefix)
        let token = AccessToken.FromValue(entry.Value.Span)
        where token is not null
        select (entry.Name[MetadataName.TokenPrefix.Length..], token);

    /// <summary>Finds the caller. Null if the token is wrong, revoked or expired.</summary>
    public Caller? Find(string text)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(text));
        foreach (var administrator in _administrators)
        {
            if (CryptographicOperations.FixedTimeEquals(administrator, hash)) return Caller.Administrator;
        }

        return IdOf(text) is { } id && Read(id) is { } known && CryptographicOperations.FixedTimeEquals(known.Token.SecretHash.Span, hash) && IsValid(known.Token) ? known.Caller : null;
    }

    /// <summary>Whether a caller that was found earlier may still use the node.</summary>
    public bool IsValid(Caller caller) => caller.Id.Length == 0 || ReferenceEquals(caller, Caller.Administrator) || (Read(caller.Id) is { } known && ReferenceEquals(known.Caller, caller) && IsValid(known.Token));

    /// <summary>Creates the text of a new token, and the entry that other nodes need to recognize it. The entry is not stored yet.</summary>
    public (string Text, string Id, AccessToken Token) Create(string name, ImmutableArray<Permission> permissions, TimeSpan lifetime)
    {
        var now = clock.GetUtcNow();

        // Metadata entries are never deleted, so a new token reuses the entry of a revoked or expired one.
        var id = All.FirstOrDefault(one => one.Token.IsRevoked || one.Token.Expires <= now).Id ?? RandomNumberGenerator.GetString(IdLetters, IdLength);
        var text = $"{AdminToken.Prefix}{id}_{System.Buffers.Text.Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32))}";
        return (text, id, new AccessToken(name, SHA256.HashData(Encoding.UTF8.GetBytes(text)), permissions, now, now + lifetime));
    }

    private bool IsValid(AccessToken token) => !token.IsRevoked && clock.GetUtcNow() < token.Expires;

    /// <summary>The token with this id. It is parsed again only if its entry has changed.</summary>
    private Known? Read(string id)
    {
        if (table().Find(MetadataName.Token(id)) is not { } entry) return null;
        if (_known.TryGetValue(id, out var known) && ReferenceEquals(known.Entry, entry)) return known;
        if (AccessToken.FromValue(entry.Value.Span) is not { } token) return null;

        // Of two requests at the same moment, both get the same caller.
        var read = new Known(entry, token, new Caller(id, token.Name, token.Permissions));
        return _known.AddOrUpdate(id, read, (_, other) => ReferenceEquals(other.Entry, entry) ? other : read);
    }

    private static string? IdOf(string text)
    {
        if (!text.StartsWith(AdminToken.Prefix, StringComparison.Ordinal)) return null;
        var end = text.IndexOf('_', AdminToken.Prefix.Length);
        return end < 0 ? null : text[AdminToken.Prefix.Length..end];
    }

    private sealed record Known(MetadataEntry Entry, AccessToken Token, Caller Caller);
}
