using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Documents.Indexes;
using static GossipCluster.Actors.Tests.Metadata.TwoMembers;

namespace GossipCluster.Actors.Tests.Metadata;

/// <summary>The step "+a" adds the index /a, "-a" removes it, and "p" changes another property. "*" leaves room for two.</summary>
public sealed class IndexEntryTests
{
    private static readonly BucketType Documents = BucketType.Offered("documents")!;

    [Theory]
    [InlineData("", "+a", "+b", "", "ab")]
    [InlineData("", "+a", "p", "", "a")]
    [InlineData("+a +b", "-a", "-b", "", "")]
    [InlineData("+a", "-a +c", "+b p +d", "", "bcd")]
    [InlineData("", "+a", "+b", "-a", "b")]
    [InlineData("+a", "-a", "p", "+a", "a")]
    [InlineData("* +a", "+h", "+i", "", "ai")]
    [InlineData("* +a", "+h", "+i", "-a", "i")]
    public void Changes_on_both_sides_of_a_split_merge(string before, string left, string right, string after, string expected)
    {
        var common = Run(TableOf(Capabilities.All), N1, before);

        var table = Run(Run(common, N1, left).Merge(Run(common, N2, right)), N1, after);

        Assert.Equal(expected, IndexesOf(table.Entries));
        Assert.Equal(expected, IndexesOf(table.Entries.Reverse()));
    }

    [Theory]
    [InlineData(31, "/a")]
    [InlineData(0, "lower(/a)")]
    [InlineData(0, """(/a,desc(/b)) where {"/c":1}""")]
    public void The_entry_of_a_type_has_all_its_indexes(int others, string name)
    {
        var command = new MetadataProtocol.PutType(new TypeChange(Documents) { AddedIndexes = [.. Numbered(others), name] });

        var (entry, _) = ChangeDecision.Decide(TableOf(Capabilities.All), command, N1);

        Assert.Equal(new IndexList(command.Change.AddedIndexes), Schema.Initial.With(entry!).Types[Documents.Name].Properties.Indexes);
    }

    private static IEnumerable<string> Numbered(int count) => Enumerable.Range(0, count).Select(number => $"/{number}");

    private static MetadataTable Run(MetadataTable table, NodeName node, string steps)
    {
        foreach (var step in steps.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var command = new MetadataProtocol.PutType(step switch
            {
                ['+', var name] => new TypeChange(Documents) { AddedIndexes = [$"/{name}"], IsOnlyOfIndexes = true },
                ['-', var name] => new TypeChange(Documents) { RemovedIndexes = [$"/{name}"], IsOnlyOfIndexes = true },
                "*" => new TypeChange(Documents) { AddedIndexes = [.. Numbered(IndexList.CountMax - 2)] },
                _ => new TypeChange(Documents with { Properties = Documents.Properties with { Priority = 1 } }),
            });
            var last = ChangeDecision.Decide(table, command, node).Entry;
            Assert.NotNull(last);
            foreach (var entry in ChangeDecision.EntriesBefore(table, command, node).Append(last)) table = table.Merge(entry);
        }

        return table;
    }

    private static string IndexesOf(IEnumerable<MetadataEntry> entries)
    {
        var schema = entries.Aggregate(Schema.Initial, (earlier, entry) => earlier.With(entry));
        var names = schema.Types[Documents.Name].Properties.Indexes.Names;
        return string.Concat(names.Select(name => name[1]).Where(char.IsLetter).Order());
    }
}
