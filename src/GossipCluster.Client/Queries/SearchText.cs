using GossipCluster.Json.Conditions.Words;

namespace GossipCluster.Client;

/// <summary>The words of some texts, for a search box. Case and accents make no difference.</summary>
/// <example><code>
/// await documents.AddIndexAsync(DocumentIndex.On&lt;Ticket&gt;(t => SearchText.Of(t.Subject, t.Body)));
/// var query = documents.Query&lt;Ticket&gt;("tickets").Where(t => SearchText.Of(t.Subject, t.Body).Matches(box));
/// </code></example>
public sealed class SearchText
{
    private readonly HashSet<string> _words;

    private SearchText(IEnumerable<string> words) => _words = new HashSet<string>(words, StringComparer.Ordinal);

    /// <summary>In a query or an index, the texts are up to eight members, in any order.</summary>
    public static SearchText Of(params string?[] texts)
    {
        ArgumentNullException.ThrowIfNull(texts);
        return new SearchText(texts.OfType<string>().SelectMany(TextWords.In));
    }

    /// <summary>True if the texts have each word of a search. Its last word can be the start of a longer one.</summary>
    /// <param name="search">What the user has typed. It has no operators. If it is null or blank, it matches all texts.</param>
    public bool Matches(string? search) => TextWords.WantedBy(search ?? string.Empty).TrueForAll(wanted =>
        wanted.IsPrefix ? _words.Any(word => word.StartsWith(wanted.Text, StringComparison.Ordinal)) : _words.Contains(wanted.Text));
}
