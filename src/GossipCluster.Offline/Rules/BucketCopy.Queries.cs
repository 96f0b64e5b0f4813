using System.Text;

namespace GossipCluster.Offline.Rules;

/// <content>What a query needs beside the indexes of the confirmed documents.</content>
internal sealed partial class BucketCopy
{
    public int ConfirmedCount => _confirmed.Keys.Count();

    public bool IsConfirmed(string key) => _confirmed.Find(key) is not null;

    /// <summary>True if the file has the text of the document, and the outbox does not change it.</summary>
    public bool ShowsConfirmedText(string key) => _confirmed.Find(key) is { IsTooLarge: false } && !_outbox.Views.ContainsKey(key);

    /// <summary>The readable documents that the outbox creates or changes.</summary>
    public IEnumerable<(string Key, byte[] Json)> ChangedDocuments()
    {
        foreach (var (key, view) in _outbox.Views)
        {
            view.Searched ??= !IsTooLarge(key) && Read(key) is { } text ? Encoding.UTF8.GetBytes(text) : [];
            if (view.Searched is [(byte)'{', ..] json) yield return (key, json);
        }
    }
}
