namespace GossipCluster.Client;

/// <summary>The failed attempts of one request. If all fail, the caller gets the most useful error, whichever came last.</summary>
internal sealed class FailedAttempts
{
    private readonly List<GossipClusterException> _errors = [];

    /// <summary>True if a node or a proxy has answered.</summary>
    public bool HasAnswer => _errors.Exists(error => error.Status is not null);

    public void Add(GossipClusterException error) => _errors.Add(error);

    /// <summary>The error for the caller. It names each reason that a node has given, and never hides an unknown outcome.</summary>
    public GossipClusterException MostUseful()
    {
        var best = Enumerable.Reverse(_errors).MaxBy(RankOf)!;
        var sentences = _errors.Where(error => error.Title is not null).Prepend(best).Select(error => error.Sentence)
            .Distinct(StringComparer.Ordinal).ToList();
        var uncertain = _errors.Find(error => error.MayHaveBeenApplied);
        if (uncertain is not null && best.Title is not null) sentences.Add($"But one attempt may have been applied: {uncertain.Sentence}");
        var sentence = sentences is [var only] ? only : string.Join(' ', sentences.Select(one => $"{one.TrimEnd('.')}."));
        return best.ForAllAttempts(sentence, hadUncertainAttempt: uncertain is not null);
    }

    /// <summary>A node that has answered knows the cause best. A refused connection says the least.</summary>
    private static int RankOf(GossipClusterException error) => error switch
    {
        { Title: not null } => 4,
        { Status: not null } => 3,
        { Failure: Failure.NoAnswer } => 2,
        { InnerException: HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } } => 1,
        _ => 0,
    };
}
