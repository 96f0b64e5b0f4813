using System.Collections.Concurrent;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Extensions.Tests.Subscriptions;

internal sealed record Note(string Text);

/// <summary>A handler that keeps a copy of the documents, as a search index would.</summary>
internal sealed class Mirror
{
    private readonly ConcurrentDictionary<string, string> _texts = new(StringComparer.Ordinal);

    public ConcurrentQueue<ChangedDocument<Note>> Calls { get; } = new();

    public IEnumerable<string> Entries => _texts.Select(entry => $"{entry.Key}={entry.Value}");

    public Task HandleAsync(ChangedDocument<Note> changed)
    {
        Calls.Enqueue(changed);
        if (changed.IsDeleted) _texts.TryRemove($"{changed.Bucket}/{changed.Key}", out _);
        else _texts[$"{changed.Bucket}/{changed.Key}"] = changed.Value.Text;
        return Task.CompletedTask;
    }

    /// <summary>Waits until the copy has exactly these entries, each as <c>bucket/key=text</c>.</summary>
    public Task WaitForAsync(params IEnumerable<string> entries) => Eventually.EqualAsync(
        Join(entries), _ => Task.FromResult(Join(Entries)), TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);

    private static string Join(IEnumerable<string> entries) => string.Join(' ', entries.Order(StringComparer.Ordinal));
}
