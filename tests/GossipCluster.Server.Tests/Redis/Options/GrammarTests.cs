using GossipCluster.Node.Redis;

namespace GossipCluster.Node.Tests.Redis.Options;

public sealed class GrammarTests
{
    private static readonly (string Names, string Reason)[] Exemptions =
    [
        ("DELEX DELIFEQ DIGEST PFEXPORT PFIMPORT", "Redis 7.0 does not have them."),
        ("AUTH", "A node has tokens in place of users and passwords."),
        ("OBJECT READONLY", "Redis serves FREQ only with another eviction policy, and READONLY only in a cluster."),
        ("QUIT", "It ignores its arguments, and ends the connection."),
        ("SUBSCRIBE PSUBSCRIBE SSUBSCRIBE UNSUBSCRIBE PUNSUBSCRIBE SUNSUBSCRIBE", "They have no options, and a reply for each name."),
    ];

    [Fact]
    public void Every_served_command_has_a_grammar_or_an_exemption()
    {
        var covered = Grammar.All.Select(grammar => grammar.Name).Concat(Exemptions.SelectMany(exemption => exemption.Names.Split(' ')));

        Assert.Empty(AtomicCommands.All.Keys.Except(covered, StringComparer.Ordinal));
    }
}
