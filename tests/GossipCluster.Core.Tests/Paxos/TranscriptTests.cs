using System.Runtime.CompilerServices;
using GossipCluster.Core.Tests.Paxos.Model;

namespace GossipCluster.Core.Tests.Paxos;

/// <summary>The usual runs of the state machines. With GOSSIPCLUSTER_WRITE_DOCS=1, the test writes their output into the files.</summary>
public sealed class TranscriptTests
{
    public static TheoryData<string> Names => [.. Directory.GetFiles(Folder(), "*.txt").Select(path => Path.GetFileName(path))];

    [Theory]
    [MemberData(nameof(Names))]
    public void The_nodes_do_what_the_transcript_shows(string name)
    {
        var path = Path.Combine(Folder(), name);
        var actual = Transcript.Run(File.ReadAllText(path));
        if (Environment.GetEnvironmentVariable("GOSSIPCLUSTER_WRITE_DOCS") == "1") File.WriteAllText(path, actual);

        Assert.Equal(File.ReadAllText(path), actual, ignoreLineEndingDifferences: true);
    }

    private static string Folder([CallerFilePath] string source = "") => Path.Combine(Path.GetDirectoryName(source)!, "Transcripts");
}
