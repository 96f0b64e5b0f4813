using System.Text;
using GossipCluster.Actors.Scripts;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Actors.Profiling;

/// <summary>What the profile needs to know of a request. A read over HTTP has no operation.</summary>
internal readonly record struct ProfiledRequest(Key Key, Operation? Operation, IRequestSource? Source, NodeName? Origin = null)
{
    public bool NeedsMajority { get; init; }

    public bool IsOfLimit { get; init; }

    public static ProfiledRequest Of(WriteCommand command) => new(command.Key, command.Operation, command.Source)
    {
        NeedsMajority = command.Deciding == Deciding.Always,
        IsOfLimit = command.Type == DataType.Limit,
    };
}

/// <summary>Passes the requests of one shard to the profile of its node. Only that shard calls it.</summary>
internal sealed class RequestRecorder(RequestProfile profile, InputClock clock)
{
    private const int ScriptStartBytes = 80;

    private readonly Random _random = new();
    private TimeSpan _answeredAt;

    public InputClock Clock => clock;

    /// <summary>Requests without a source are the node's own, and make no key hot.</summary>
    public void Begin(in ProfiledRequest request)
    {
        var weight = profile.WeightOf(clock.Now, _random.Next());
        if (weight > 0 && request.Source is not null) profile.Count(request.Key, request.Operation, weight, clock.Now);
    }

    /// <param name="request">The request.</param>
    /// <param name="timer">Its timer.</param>
    /// <param name="sentAt">When it went into the mailbox of the shard.</param>
    /// <param name="now">The exact time, which is later than the beginning of the current input.</param>
    public void End(in ProfiledRequest request, RequestTimer timer, TimeSpan sentAt, TimeSpan now)
    {
        profile.Features.Note(request);
        if (now - sentAt >= profile.Slow.Threshold) Record(request, timer, sentAt, now);
        _answeredAt = now;
    }

    private void Record(in ProfiledRequest request, RequestTimer timer, TimeSpan sentAt, TimeSpan now)
    {
        var wantsToWait = request.Operation is ReturningOperation { Patience.ForChange.Ticks: > 0 };
        if (wantsToWait || request is { Source: null, Origin: null }) return;

        // One input can answer many requests. Only the time since the previous answer is the work of this one.
        var runsSince = _answeredAt > clock.Now ? _answeredAt : clock.Now;
        timer.Enter(TimeUse.Run);
        timer.Add(TimeUse.Queue, timer.StartedAt - sentAt);
        timer.Add(TimeUse.Queue, runsSince - clock.Now);
        timer.Add(TimeUse.Run, now - runsSince);

        RequestTimes times = new(timer[TimeUse.Queue], timer[TimeUse.Run], timer[TimeUse.Disk], timer[TimeUse.Peers], timer[TimeUse.Vote]);
        if (profile.Slow.Admits(times.Cause, SlowRequest.KindOf(times, timer.IsSliced), now) && Describe(request, times) is { } slow)
            profile.Slow.Keep(slow with { Call = timer.Call, IsSliced = timer.IsSliced }, now);
    }

    /// <summary>Commands that ran together are named after the likely culprit: a script, or the longest command.</summary>
    private static SlowRequest? Describe(in ProfiledRequest request, RequestTimes times)
    {
        var commands = KeyAccess.AllOf(request.Key, request.Operation).ToList();
        if (commands.Count == 0) return null;

        var named = commands.MaxBy(command => (command.Script.Length, command.WordCount));
        var script = named.Script.Span;
        var start = script[..Math.Min(script.Length, ScriptStartBytes)];
        return new SlowRequest(named.Key, named.Command, times)
        {
            Commands = commands.Count,
            HasSeveralKeys = commands.Exists(command => command.Key != named.Key),
            Script = script.IsEmpty ? null : (LuaEngine.Sha1Of(script), Encoding.UTF8.GetString(start)),
            ClientAddress = request.Source?.ClientAddress,
            ClientName = request.Source?.ClientName ?? string.Empty,
            Origin = request.Origin?.Text,
        };
    }
}
