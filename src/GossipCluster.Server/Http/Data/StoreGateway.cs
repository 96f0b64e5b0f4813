using System.Diagnostics;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node.Http.Data;

/// <summary>What all data endpoints share: the store, context tokens, and the steps from a path to a command.</summary>
internal sealed class StoreGateway(IStore store, HttpOptions options, RequestBodies bodies, TimeProvider clock)
{
    private readonly ContextToken _tokens = new(options.TokenKeys);

    public IStore Store => store;

    /// <summary>The time of this node's clock.</summary>
    public DateTimeOffset Now => clock.GetUtcNow();

    public HttpOptions Options => options;

    public RequestBodies Bodies => bodies;

    /// <summary>Looks up the bucket that the path names.</summary>
    public Refusal? Resolve(string typeName, string bucket, out Place place)
    {
        if ((store.Schema.Find(typeName) ?? BucketType.Offered(typeName)) is not { } type)
        {
            place = default;
            return Refusal.UnknownType(typeName);
        }

        place = new Place(type, store.Schema.PropertiesOf(type, bucket));
        return null;
    }

    /// <summary>Runs a read as a decision that changes nothing.</summary>
    public async ValueTask<ReadReply> DecideAsync(ReadCommand read, BucketType type) =>
        ReadReplyOf(await store.WriteAsync(DecisionOf(read, type)));

    /// <summary>The first half of <see cref="DecideAsync"/>, for a caller that continues on the event loop.</summary>
    public static WriteCommand DecisionOf(ReadCommand read, BucketType type)
    {
        _ = WriteQuorum.TryResolve(type.N, QuorumParameters.None, QuorumProperties.Standard, [], out var quorum);
        return new WriteCommand(read.Key, type.DataType, new Operation.Conditional(Inner: null), quorum)
        {
            Timeout = read.Timeout,
            Observed = read.AtLeast,
            TimeToLive = TimeToLiveOf(type, renewed: null),
            ReturnValue = true,
            Deciding = Deciding.Always,
            Source = read.Source,
        };
    }

    /// <summary>The second half.</summary>
    public static ReadReply ReadReplyOf(WriteReply decided) => decided switch
    {
        WriteReply.Written { Value: { } value } done => new ReadReply.Found(value, done.Clock) { ExpiresAt = done.ExpiresAt },
        WriteReply.Written done => new ReadReply.NotFound(done.Clock),
        WriteReply.Refused { Error.Problem: OperationProblem.NotPresent } => new ReadReply.NotFound(DotSet.Empty),
        WriteReply.Refused refused => new ReadReply.Unsatisfied(refused.Error.Sentence),
        WriteReply.Unsatisfied unsatisfied => new ReadReply.Unsatisfied(unsatisfied.Sentence),
        WriteReply.Unavailable unavailable => new ReadReply.Unavailable(unavailable.Sentence, unavailable.RetryAfter),
        var other => throw new UnreachableException(other.GetType().Name),
    };

    /// <summary>Creates the key that the path names.</summary>
    public static Refusal? KeyOf(BucketType type, RequestPath path, string name, out Key key) =>
        type.TryKey(path.Bucket, name, out key, out var error) ? null : Refusal.BadKey(error);

    /// <summary>Decodes a context token: its clock, and what the client saw of counters and scores. Null if there is no token.</summary>
    public Refusal? Decode(in Key key, string? token, out DotSet? clock, out SeenShares? seen)
    {
        clock = null;
        seen = null;
        if (string.IsNullOrEmpty(token)) return null;
        if (!_tokens.TryDecode(TokenHashOf(key), token, out var decoded, out var shares, out var error)) return Refusal.BadContext(error);
        clock = decoded;
        seen = SeenShares.TryRead(shares);
        return null;
    }

    /// <summary>Decodes a token without knowing its key. Returns the replicas and the clock that it covers.</summary>
    public Refusal? Decode(string token, out TokenPlace place, out DotSet clock) =>
        _tokens.TryDecode(token, out place, out clock, out var error) ? null : Refusal.BadContext(error);

    /// <summary>Encodes the context token for a clock that was read with a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="n">The n_val of its bucket type.</param>
    /// <param name="clock">The clock.</param>
    /// <param name="value">The value that the client gets with the token; null if it gets none.</param>
    public string Encode(in Key key, int n, DotSet clock, DataValue? value)
    {
        var hasNumbers = value is DataValue.Counter or DataValue.Scores or DataValue.Map;
        var seen = hasNumbers ? SeenShares.Of(value, Now) : null;
        return _tokens.Encode(new TokenPlace(TokenHashOf(key), n), clock, seen is null ? default : seen.Bytes.Span);
    }

    /// <summary>The upper bits name the partition, and the lower ones tell the keys of an atomic bucket apart.</summary>
    public static ulong TokenHashOf(in Key key) => (key.PlacementHash & ~(ulong)uint.MaxValue) | (uint)key.Hash;

    /// <summary>Reads the idempotency key of a write; null if it has none.</summary>
    /// <remarks>A key from the future would be kept for too long, and a key that is too old is forgotten already.</remarks>
    public Refusal? ReadId(string? text, BucketType type, out WriteId? id)
    {
        id = null;
        if (string.IsNullOrEmpty(text)) return null;

        // The draft of the header puts the key in quotes. Most clients do not.
        var bare = text.Length > 1 && text[0] == '"' && text[^1] == '"' ? text[1..^1] : text;
        if (!Guid.TryParseExact(bare, "D", out var uuid) || uuid.Version != 7) return Refusal.BadIdempotencyKey;
        var read = WriteId.Of(uuid.ToByteArray(bigEndian: true));
        var (age, window) = (TimeSpan.FromMilliseconds(clock.GetUtcNow().ToUnixTimeMilliseconds() - read.MadeAt), type.Properties.RetryWindow);
        if (age >= window) return Refusal.IdempotencyKeyExpired($"The idempotency key is older than {window.TotalSeconds:0} seconds. {Refusal.ExpiredAdvice}");
        if (age < -window) return Refusal.IdempotencyKeyExpired("The idempotency key is from the future. Take the time from the Date header of an answer.");
        id = read;
        return null;
    }

    /// <summary>The time from now until a moment; null for none.</summary>
    public TimeSpan? TimeUntil(DateTimeOffset? moment) => moment - clock.GetUtcNow();

    /// <summary>How long the key of a write exists; null if neither the write nor its bucket type says.</summary>
    /// <param name="type">The bucket type.</param>
    /// <param name="renewed">What the client asks for; null for nothing.</param>
    public static TimeToLive? TimeToLiveOf(BucketType type, TimeSpan? renewed) =>
        (type.Properties.TimeToLive ?? renewed) is null ? null : new TimeToLive(type.Properties.TimeToLive, renewed);

    /// <summary>The token in the headers; null if there is none.</summary>
    public static string? TokenHeader(HttpRequest request, bool alsoVclock = false)
    {
        var headers = request.Headers;
        string? token = headers[Answer.ContextHeader];
        return string.IsNullOrEmpty(token) && alsoVclock ? headers["X-Riak-Vclock"] : token;
    }

    /// <summary>True if operations on this type use a context. For other types, a valid context only goes into the token of the answer, and an invalid one is ignored.</summary>
    public static bool UsesContext(DataType type) => TypeJson.Of(type).HasContext;
}

/// <summary>A bucket's type and properties.</summary>
internal readonly record struct Place(BucketType Type, BucketProperties Properties);
