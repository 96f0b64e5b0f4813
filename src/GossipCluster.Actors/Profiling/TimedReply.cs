using System.Diagnostics;
using GossipCluster.Actors.Links;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Profiling;

/// <summary>Times one request, and records it before its client gets the reply.</summary>
internal sealed class TimedReply<T>(IReply<T> client, RequestRecorder recorder, ProfiledRequest request, TimeSpan sentAt)
    : RequestTimer(recorder.Clock), IReply<T>
{
    /// <summary>Returns the reply for the shard. <paramref name="since"/> is a timestamp of <see cref="Stopwatch"/>.</summary>
    public static IReply<T> Begin(IReply<T> client, RequestRecorder? recorder, in ProfiledRequest request, long since)
    {
        if (recorder is null) return client;

        recorder.Begin(request);
        return new TimedReply<T>(client, recorder, request, Stopwatch.GetElapsedTime(0, since));
    }

    public void Send(T reply)
    {
        recorder.End(request, this, sentAt, NodeClock.Now);
        client.Send(reply);
    }
}
