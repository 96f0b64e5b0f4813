using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Profiling;

/// <summary>Runs a <see cref="SizeSurvey"/> of all replicas of a shard, between other requests.</summary>
internal sealed class SizeSurveys(ShardContext shard, HostedReplicas replicas, SlicedWork work, Func<FeatureSurvey[]> newFeatures)
{
    public void Begin(IReply<Sizes> reply) => work.StartBackground(slicer => Run(reply, slicer));

    private async Sliced Run(IReply<Sizes> reply, Slicer slicer)
    {
        var survey = new SizeSurvey(newFeatures());
        foreach (var hosted in replicas.All.ToArray())
        {
            var isFirstPrimary = hosted.Protocol.IsPrimary && hosted.Protocol.Role.Primaries.FirstOrDefault(shard.Reaches) == shard.Self;
            await survey.Visit(hosted.Replica, countsKeys: isFirstPrimary, slicer);
        }

        reply.Send(survey.Result);
    }
}
