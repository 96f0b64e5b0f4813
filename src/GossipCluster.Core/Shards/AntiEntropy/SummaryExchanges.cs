using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>What a summary has shown about one replica, as it was in a survey.</summary>
internal readonly record struct Comparison(ReplicaSurvey Replica, bool IsEqual);

/// <summary>Exchanges a <see cref="Summary"/> with peers, one at a time with each, to find the replicas that need a sync.</summary>
/// <remarks><paramref name="firstNumber"/> is random, so that a late reply to an earlier instance matches no exchange.</remarks>
internal sealed class SummaryExchanges(ShardRules rules, ISyncEffects effects, ulong firstNumber)
{
    private readonly Dictionary<NodeName, Exchange> _open = [];
    private ulong _number = firstNumber;

    public bool IsOpen(NodeName peer) => _open.ContainsKey(peer);

    /// <summary>Sends a peer the summary of the replicas that it shares with this node.</summary>
    public void Begin(NodeName peer, List<ReplicaSurvey> listed, List<ReplicaSurvey> rest, TimeSpan now)
    {
        _number++;
        _open.Add(peer, new Exchange(_number, listed, rest, now));
        effects.Send(peer, new Summary(_number, listed.ConvertAll(DigestOf), SumOf(rest.Select(DigestOf))));
    }

    /// <summary>Answers the summary of a peer. Returns the replicas that it shows to be equal.</summary>
    public List<ReplicaSurvey> Answer(NodeName peer, Summary summary, List<ReplicaSurvey> shared)
    {
        var listedAddresses = summary.Listed.Select(digest => digest.Replica).ToHashSet();
        var listed = shared.FindAll(replica => listedAddresses.Contains(replica.Address));
        var rest = shared.FindAll(replica => !listedAddresses.Contains(replica.Address));
        var isRestEqual = SumOf(rest.Select(DigestOf)) == summary.Rest;
        effects.Send(peer, new SummaryReply(summary.Number, (isRestEqual ? listed : shared).ConvertAll(DigestOf), isRestEqual));

        var theirs = summary.Listed.ToHashSet();
        var equal = listed.FindAll(replica => theirs.Contains(DigestOf(replica)));
        if (isRestEqual) equal.AddRange(rest);
        return equal;
    }

    /// <summary>Ends an exchange with its reply. Returns nothing for a reply to another exchange.</summary>
    public List<Comparison> End(NodeName peer, SummaryReply reply)
    {
        if (!_open.TryGetValue(peer, out var exchange) || exchange.Number != reply.Number) return [];
        _open.Remove(peer);

        var theirs = reply.Digests.ToHashSet();
        var listed = exchange.Listed.Select(replica => new Comparison(replica, theirs.Contains(DigestOf(replica))));
        var rest = exchange.Rest.Select(replica => new Comparison(replica, reply.IsRestEqual || theirs.Contains(DigestOf(replica))));
        return [.. listed, .. rest];
    }

    /// <summary>Ends the exchanges that began up to a time. Returns their peers, and the replicas that they were to compare.</summary>
    public List<(NodeName Peer, ReplicaSurvey Replica)> EndUnanswered(TimeSpan begunUpTo)
    {
        List<(NodeName, ReplicaSurvey)> unknown = [];
        foreach (var (peer, exchange) in _open)
        {
            if (exchange.BegunAt > begunUpTo) continue;
            _open.Remove(peer);
            unknown.AddRange(exchange.Listed.Concat(exchange.Rest).Select(replica => (peer, replica)));
        }

        return unknown;
    }

    /// <summary>Ends the exchange with a peer that is unreachable.</summary>
    public void Cancel(NodeName peer) => _open.Remove(peer);

    private static ulong SumOf(IEnumerable<ReplicaDigest> digests) => digests.Aggregate(0UL, (sum, digest) => unchecked(sum + digest.Hash));

    /// <summary>A new replica must sync whatever its clock is, so it never equals one that is not new.</summary>
    private ReplicaDigest DigestOf(ReplicaSurvey replica)
    {
        var writer = new WireWriter(128);
        writer.WriteCount(replica.Address.N);
        writer.WriteCount(replica.Address.Partition);
        Forms.Long.Write(writer, replica.RingVersion);
        Forms.Flag.Write(writer, replica.IsNew || replica.WasAlone);
        DotSet.Form.Write(writer, rules.Summarized(replica.Clock));
        return new ReplicaDigest(replica.Address, System.IO.Hashing.XxHash3.HashToUInt64(writer.Written));
    }

    private sealed record Exchange(ulong Number, List<ReplicaSurvey> Listed, List<ReplicaSurvey> Rest, TimeSpan BegunAt);
}
