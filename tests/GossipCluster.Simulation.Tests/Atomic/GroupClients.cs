using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>Producers and the consumers of one group. Each request also writes to a log, which shows the order of their effects.</summary>
internal sealed class GroupClients(Random random) : IDecidingClients
{
    public const string Twice = "is delivered as new twice";
    public const string Again = "comes again after its acknowledgement";

    public static readonly Promise HaveOneOwner = new("a group gives each entry to one consumer until it is claimed", _ => true);
    public static readonly Promise StayAcknowledged = new("no acknowledged entry comes again", _ => true);

    private static readonly string[] Consumers = ["ann", "bob", "eve"];
    private static readonly Verb[] Verbs = [Verb.Add, Verb.Add, Verb.Read, Verb.Read, Verb.Ack, Verb.Ack, Verb.History, Verb.Claim];

    private readonly List<Request> _requests = [];
    private readonly List<BucketCall> _creations = [];

    private enum Verb { Add, Read, History, Claim, Ack }

    /// <summary>Less than a receipt lasts.</summary>
    public TimeSpan SkewMax => TimeSpan.FromMinutes(55);

    public static IDecidingClients Of(Random random) => new GroupClients(random);

    public SimPlan Adapt(SimPlan plan) => plan with { HasAtomicBucket = true };

    public void Send(Simulation world, string value)
    {
        var hasGroup = _creations.Exists(call => call.Seen is [_, "1"]);
        foreach (var (number, verb) in random.GetItems(Verbs, 2).Index())
        {
            if (PickNode(world) is not { KnowsTypes: true } node) continue;

            if (hasGroup) Send(world, node, $"{value}.{number}", verb, Pick(Consumers));
            else _creations.Add(CreateGroup(world, node));
        }
    }

    public void CheckHistory(Simulation world)
    {
        // The proposer may not have heard yet that the other nodes have room again.
        Decide(world, node => CreateGroup(world, node), isDone: call => call.Seen is [_, "1"]);
        foreach (var consumer in Consumers) Decide(world, node => Send(world, node, $"last{_requests.Count}", Verb.History, consumer));
        var log = Decide(world, node => new BucketCall(world, "LRANGE log 0 -1").SendTo(node)).Seen[0].Split(' ');
        var answered = _requests.FindAll(request => request.Call.IsAnswered);

        foreach (var (id, count) in answered.Where(request => request.Verb == Verb.Read).SelectMany(read => read.Ids).CountBy(id => id))
            That(HaveOneOwner, count == 1, $"{id} {Twice}");

        foreach (var ack in answered.Where(request => request is { Verb: Verb.Ack, Reply: "1" }))
        {
            var later = answered.Where(request => request.Verb != Verb.Add && request.Call.Start > ack.Call.End);
            That(StayAcknowledged, !later.Any(request => request.Ids.Contains(ack.Id)), $"{ack.Id} {Again}");
        }

        foreach (var request in answered)
            That(HaveOneOwner, log.Count(name => name == request.Call.Name) == 1, $"{request.Call} has not run exactly once");

        var model = new Model();
        foreach (var request in log.Select(name => _requests.Single(request => request.Call.Name == name)))
        {
            var expected = model.Run(request);
            var fits = request.Call.IsAnswered ? request.Reply == expected : !request.Call.IsRefused;
            That(HaveOneOwner, fits, $"{request.Call} gets '{request.Reply}', not '{expected}'");
        }

        void That(Promise promise, bool holds, string otherwise) =>
            world.Checks.That(promise, holds, $"{DecidingRun.Noticed}: {otherwise}");
    }

    /// <summary>It fails if the group exists, and on full nodes.</summary>
    private static BucketCall CreateGroup(Simulation world, SimNode node) =>
        new BucketCall(world, "XGROUP CREATE s g 0 MKSTREAM; EXISTS s") { Name = "create", MayFail = true }.SendTo(node);

    private BucketCall Send(Simulation world, SimNode node, string name, Verb verb, string consumer)
    {
        var id = Pick([.. _requests.Where(request => request.Verb != Verb.Add).SelectMany(read => read.Ids).Prepend("1-0").TakeLast(4)]);
        var command = verb switch
        {
            Verb.Add => "XADD s 1-* f v",
            Verb.Read => $"XREADGROUP GROUP g {consumer} COUNT 2 STREAMS s >",
            Verb.History => $"XREADGROUP GROUP g {consumer} STREAMS s 0",
            Verb.Claim => $"XCLAIM s g {consumer} 0 {id}",
            _ => $"XACK s g {id}",
        };
        var call = new BucketCall(world, $"RPUSH log {name}; {command}") { Name = name };
        _requests.Add(new Request(verb, consumer, id, call));
        return call.SendTo(node);
    }

    private BucketCall Decide(Simulation world, Func<SimNode, BucketCall> send, Func<BucketCall, bool>? isDone = null)
    {
        var endsAt = world.Now + DecidingRun.RecoveryMax;
        while (true)
        {
            var call = send(PickNode(world)).Await();
            world.Advance(TimeSpan.FromMilliseconds(20));
            if (call.IsAnswered && isDone?.Invoke(call) != false) return call;

            Check.That(world.Now < endsAt, $"there are no faults, but {call} ends with {call.Reply}");
        }
    }

    private SimNode PickNode(Simulation world) => world.Nodes[random.Next(world.Nodes.Count)];

    private string Pick(string[] from) => from[random.Next(from.Length)];

    private sealed record Request(Verb Verb, string Consumer, string Id, BucketCall Call)
    {
        /// <summary>Without the name of the stream and the contents of entries.</summary>
        public string Reply => string.Join(' ', Words.Where(word => word is not ("s" or "f" or "v")));

        public IEnumerable<string> Ids => Words.Where(word => word.StartsWith("1-", StringComparison.Ordinal));

        private string[] Words => Call.Seen is [.., var last] ? last.Split(' ') : [];
    }

    /// <summary>A group on one server.</summary>
    private sealed class Model
    {
        private readonly List<string> _entries = [];
        private readonly Dictionary<string, string> _owners = new(StringComparer.Ordinal);
        private int _deliveredCount;

        public string Run(Request request)
        {
            switch (request.Verb)
            {
                case Verb.Add:
                    _entries.Add($"1-{_entries.Count}");
                    return _entries[^1];

                case Verb.Read:
                    var next = _entries.Skip(_deliveredCount).Take(2).ToList();
                    _deliveredCount += next.Count;
                    return Assign(next, request.Consumer);

                case Verb.History: return string.Join(' ', _entries.Where(id => _owners.GetValueOrDefault(id) == request.Consumer));
                case Verb.Claim: return Assign(_owners.ContainsKey(request.Id) ? [request.Id] : [], request.Consumer);
                default: return _owners.Remove(request.Id) ? "1" : "0";
            }
        }

        private string Assign(List<string> ids, string consumer)
        {
            foreach (var id in ids) _owners[id] = consumer;
            return string.Join(' ', ids);
        }
    }
}
