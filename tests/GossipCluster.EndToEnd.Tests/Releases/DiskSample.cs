using GossipCluster.EndToEnd.Tests.Cold;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Values on disk, computed indexes and receipts in a <see cref="Recording"/>, from 0.7 on.</summary>
internal static class DiskSample
{
    /// <summary>With this heap, the ballast takes more memory than values may have.</summary>
    public const string HeapBytes = "0x8000000";

    private const string Bucket = $"{Archive.Type}/buckets/notes";
    private const int NoteCount = 16;
    private const int BallastCount = 250;
    private const int BallastBytes = 100_000;

    private static readonly string[] Conditions =
        ["""{"words(/text)":{"search":"page7 lorem"}}""", """{"length(/title)":7}""", """{"/reads":{"from":1}}"""];

    /// <summary>All notes, two queries by computed indexes, and a scan.</summary>
    public static IEnumerable<string> Reads =>
    [
        .. Enumerable.Range(0, NoteCount).Select(note => $"{PathOf(note)}?r=1"),
        .. Conditions.Select(condition => $"{Bucket}/query?where={Uri.EscapeDataString(condition)}&values=false&r=1"),
    ];

    /// <summary>Large values push the notes out of memory, and are then deleted. So the recording stays small.</summary>
    public static async Task CreateAsync(ProcessCluster cluster)
    {
        var ballast = new Archive(BallastBytes) { Indexes = "\"words(/text)\",\"length(/title)\"" };
        await ballast.DeclareAsync(cluster[0]);
        for (var note = 0; note < NoteCount; note++)
        {
            var text = string.Join(' ', Enumerable.Repeat("Lorem ipsum", 30));
            var json = Invariant($$"""{"title":"Note {{note}}","text":"page{{note}} {{text}}","reads":0}""");
            await cluster[note % cluster.Count].ChangeAsync(HttpMethod.Put, $"{PathOf(note)}?w=all", json);
        }

        var tickets = Enumerable.Range(0, BallastCount).ToArray();
        await ballast.PutAsync(cluster, tickets, version: 0);
        await Archive.WaitColdAsync(cluster[0], BallastCount / 4);
        await ballast.DeleteAsync(cluster, tickets);
    }

    /// <summary>Edits every other note, so a start needs their rows to replay the log.</summary>
    public static async Task EditAsync(ProcessCluster cluster)
    {
        for (var note = 0; note < NoteCount; note += 2)
        {
            var edit = $$$"""{"increment":{"/reads":{"by":1,"limit":255}},"receipt":"{{{Guid.NewGuid():N}}}"}""";
            var path = Invariant($"{Bucket}/datatypes/n{note}?w=all");
            await cluster[note % cluster.Count].ChangeAsync(HttpMethod.Post, path, edit, Guid.CreateVersion7());
        }
    }

    private static string PathOf(int note) => Invariant($"{Bucket}/documents/n{note}");
}
