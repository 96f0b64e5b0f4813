using System.Net;

namespace GossipCluster.Client;

/// <summary>Why a request has no result.</summary>
public enum Failure
{
    /// <summary>Status 4xx: the request is invalid, and nothing was changed.</summary>
    Refused,

    /// <summary>Status 5xx: the cluster cannot serve the request now. See <see cref="GossipClusterException.Title"/> and <see cref="GossipClusterException.MayHaveBeenApplied"/>.</summary>
    Unavailable,

    /// <summary>No node accepted a connection, or its certificate is not trusted, so nothing was sent.</summary>
    NotSent,

    /// <summary>The request was sent but got no answer. A write may have been applied.</summary>
    NoAnswer,
}

/// <summary>A request was refused, failed, or got no answer.</summary>
public sealed class GossipClusterException : Exception
{
    // The titles of 503 answers that guarantee that nothing was changed. Any other title guarantees nothing.
    private static readonly string[] NothingWasDone =
        [Problem.Unavailable, "context-not-seen", "no-primary", "bodies-full", "memory-short", "too-many-commands", "member-unreachable"];

    /// <summary>Creates a failure without an answer from a node, for example in a test.</summary>
    public GossipClusterException(Failure failure, string sentence, Exception? inner = null)
        : base(sentence, inner)
    {
        Failure = failure;
        Sentence = sentence;
    }

    internal GossipClusterException(Failure failure, HttpStatusCode status, Problem problem, TimeSpan? retryAfter)
        : base($"{(int)status}: {problem.Sentence}")
    {
        Failure = failure;
        Status = status;
        Title = problem.Title;
        Sentence = problem.Sentence;
        RetryAfter = retryAfter;
        IsSoldOut = problem.IsSoldOut;
        MissingIndex = problem.MissingIndex;
        IsOverBudget = problem.IsOverBudget;
        IsUnapplied = problem.IsUnapplied;
    }

    /// <summary>The kind of failure.</summary>
    public Failure Failure { get; }

    /// <summary>The HTTP status; null if there was no answer.</summary>
    public HttpStatusCode? Status { get; init; }

    /// <summary>The error code for programs: one of the titles in docs/develop/http.md, such as <c>quorum-not-reached</c>. Null if there was no answer or it had no title.</summary>
    public string? Title { get; init; }

    /// <summary>With the title <c>limit-reached</c>: true if the stock is sold out, false if unreachable nodes may hold some.</summary>
    public bool IsSoldOut { get; init; }

    /// <summary>With the title <c>no-such-index</c>: the name of an index that would fit the query, if there is one.</summary>
    public string? MissingIndex { get; init; }

    /// <summary>The error message for people: the node's own, or the reason why there was no answer.</summary>
    public string Sentence { get; }

    /// <summary>How long to wait before trying again, if the server said so.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>
    /// True if a write may have been applied or may still be applied. It is always applied as a whole. If you repeat it, it counts once only with the
    /// same <see cref="WriteOptions.IdempotencyKey"/>. False if nothing was changed and nothing will be.
    /// For a 503 it is false only if the node guarantees that. It is false for a read.
    /// </summary>
    public bool MayHaveBeenApplied => !IsRead && (HadUncertainAttempt || Failure is Failure.NoAnswer || Title == Problem.IdExpired
        || (Failure is Failure.Unavailable && !IsUnapplied && !NothingWasDone.Contains(Title, StringComparer.Ordinal)));

    /// <summary>
    /// True if the key did not meet the condition or guard of a write, and nothing was changed.
    /// False if an earlier attempt may still take effect.
    /// </summary>
    public bool IsConditionFailed =>
        Title is Problem.ConditionFailed or Problem.GuardFailed or Problem.LocalGuardFailed && !MayHaveBeenApplied;

    /// <summary>True if another document has the same value in a unique index, and nothing was changed.</summary>
    public bool IsDuplicate => Title == Problem.DuplicateValue && !MayHaveBeenApplied;

    internal bool IsRead { get; init; }

    /// <inheritdoc cref="Problem.IsOverBudget"/>
    internal bool IsOverBudget { get; }

    /// <summary>Whether another attempt was sent and got no answer from a node.</summary>
    internal bool HadUncertainAttempt { get; init; }

    /// <summary>The key with which the refused write was sent.</summary>
    internal Guid? IdempotencyKey { get; init; }

    private bool IsUnapplied { get; init; }

    /// <summary>This failure of one attempt, as the result of the whole request.</summary>
    internal GossipClusterException ForAllAttempts(string sentence, bool hadUncertainAttempt) => Status is { } status
        ? new(Failure, status, new Problem(Title, sentence), RetryAfter) { IsRead = IsRead, HadUncertainAttempt = hadUncertainAttempt }
        : this;

    /// <summary>The same failure in the words of an integration. It has this one as its cause.</summary>
    internal GossipClusterException Saying(string sentence) => new(Failure, sentence, this)
    {
        Status = Status,
        Title = Title,
        MissingIndex = MissingIndex,
        RetryAfter = RetryAfter,
        IsRead = IsRead,
        HadUncertainAttempt = HadUncertainAttempt,
        IsUnapplied = IsUnapplied,
    };
}
