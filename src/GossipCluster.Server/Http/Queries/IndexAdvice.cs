using GossipCluster.Actors.Store;
using GossipCluster.Documents.Queries;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Queries;

/// <summary>Says which index a valid search lacks.</summary>
internal sealed class IndexAdvice(BucketType type, Search search)
{
    private readonly QueryPlanner _planner = new(search);

    /// <summary>An index that the type lacks, and that would make the scan shorter; null if there is none.</summary>
    public string? HelpfulIndex => _planner.HelpfulIndexes.Except(type.Properties.Indexes.Names, StringComparer.Ordinal).FirstOrDefault();

    /// <inheritdoc cref="QueryPlanner.Outline"/>
    public string Outline => _planner.Outline;

    public static string IndexesOf(BucketType type)
    {
        var names = type.Properties.Indexes.Names;
        var present = names.IsEmpty ? "no indexes" : $"the indexes {string.Join(", ", names)}";
        return $"The bucket type '{type.Name}' has {present}. To add one, list it in the type's property 'indexes'.";
    }

    /// <summary>The answer if the query may not scan.</summary>
    /// <param name="isUpgrading">True if only older nodes prevent the scan.</param>
    public Refusal NoIndex(bool isUpgrading)
    {
        if (search.Group is not null) return Refusal.BadParameter("A query with 'group' is a scan, so its 'budget' cannot be 0.");

        var fitting = _planner.FittingIndex;
        var cause = search.Index switch
        {
            { } index => $"The index '{index}' does not have this order.",
            _ when isUpgrading => "No index fits this query, and a scan needs version 0.7 on all nodes.",
            _ => "No index fits this query.",
        };
        var cure = fitting is null
            ? "Add a test of one member for a value, or name an index in 'index' to read all of it."
            : $"It needs the index {fitting}.{ScopeAdviceFor(fitting)}";
        return new Refusal(400, "no-such-index", $"{cause} {cure} {IndexesOf(type)}") { Index = fitting };
    }

    public Refusal OverBudget()
    {
        var helpful = HelpfulIndex;
        var cure = helpful is null ? "Add a test of one member that an index can look up" : $"Declare the index {helpful}";
        var sentence = $"No index fits this query, and a scan would read more than its budget of {search.Budget} documents. "
            + $"{cure}, or send a larger 'budget'. {IndexesOf(type)}";
        return new Refusal(400, "no-such-index", sentence) { Index = helpful, Budget = search.Budget };
    }

    /// <summary>Names a partial index that begins with the fitting members. .NET declares such an index for a class.</summary>
    private string? ScopeAdviceFor(string fitting)
    {
        if (search.Index is not null) return null;

        var ordersKeys = search.Order?.Contains("$key", StringComparison.Ordinal) == true;
        var wanted = ListOf(fitting);
        foreach (var name in type.Properties.Indexes.Names)
        {
            if (name.Split(" where ", 2) is not [var head, ['{', ..] condition]) continue;

            var members = ListOf(head);
            if (members == wanted || (!ordersKeys && members.StartsWith($"{wanted},", StringComparison.Ordinal)))
                return $" Or use the partial index {head}, by adding its condition as 'scope': {condition}.";
        }

        return null;

        static string ListOf(string index)
        {
            var plain = index.StartsWith("unique(", StringComparison.Ordinal) ? index["unique".Length..] : index;
            return plain is ['(', .. var inner, ')'] ? inner : plain;
        }
    }
}
