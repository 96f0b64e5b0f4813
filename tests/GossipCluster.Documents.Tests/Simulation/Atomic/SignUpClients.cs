using System.Text.Json.Nodes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Atomic;
using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Simulation.Tests.Atomic.UserCall;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>Users compete for addresses, change them and hand them over. Each user gets a number, and requests are repeated.</summary>
internal sealed class SignUpClients(Random random) : IDecidingClients
{
    public static readonly Promise AreUnique = new("no two documents have a unique value", _ => true);
    public static readonly Promise AreFree = new("a value that nobody else wants is not refused", _ => true);
    public static readonly Promise HaveNoGaps = new("no number is skipped or given twice", _ => true);
    public static readonly Promise KeepNumbers = new("every attempt returns the number that the document keeps", _ => true);

    private const string Counter = "numbers";

    private readonly List<SignUp> _signUps = [];
    private readonly List<(SignUp SignUp, UserCall Call)> _attempts = [];
    private readonly List<UserCall> _reads = [];

    public TimeSpan SkewMax => TimeSpan.FromMilliseconds(200);

    private AtomicBatch ReadOfAll => ReadOf([Counter, .. _signUps.Select(signUp => signUp.Name)]);

    /// <summary>One of a few addresses that move on with time, so that most are contended and some are free.</summary>
    private string WantedAddress => $"'a{(_signUps.Count / 3) + random.Next(2)}'";

    public static IDecidingClients Of(Random random) => new SignUpClients(random);

    /// <summary>Two requests go to one node at once, so that they often share a proposal.</summary>
    public void Send(Simulation world, string value)
    {
        if (_signUps.Count == 0) Declare(world);

        var node = PickNode(world);
        world.Trace($"{node.Name} gets the requests {value}");
        Attempt(world, node, NewSignUp(world, value));
        switch (random.Next(8))
        {
            case 0 or 1:
                Attempt(world, node, NewSignUp(world, $"{value}b"));
                break;
            case 2 or 3:
                Attempt(world, PickNode(world), PickRecent());
                break;
            case 4 or 5:
                new UserCall(world, new Operation.Conditional(Edit("/email", Set(WantedAddress))), PickRecent().Name).SendTo(node);
                break;
            case 6:
                var take = StepOf(PickRecent().Name, Edit("/email", Set(WantedAddress)));
                new UserCall(world, BatchOf(take, StepOf(PickRecent().Name, Edit("/email", Remove)))).SendTo(node);
                break;
            default:
                _reads.Add(new UserCall(world, ReadOfAll).SendTo(node));
                break;
        }
    }

    public void CheckHistory(Simulation world)
    {
        var last = Decide(world, ReadOfAll).Documents;
        foreach (var read in _reads.Where(read => read.Result is not null)) CheckMoment(world, read.Documents, hasAll: false);
        CheckMoment(world, last, hasAll: true);

        foreach (var (signUp, call) in _attempts)
        {
            if (!signUp.IsContended) world.Checks.That(AreFree, !call.IsDuplicate, $"{DecidingRun.Noticed}: {signUp.Name} is refused");
            if (call.Result is not BatchResult result) continue;

            var told = result.ReadNumbers().Last();
            var kept = (long?)last[1 + _signUps.IndexOf(signUp)]?["number"];
            world.Checks.That(KeepNumbers, told > 0 && told == kept, $"{DecidingRun.Noticed}: {signUp.Name} got {told}, but has {kept}");
        }

        var search = Decide(world, new FindDuplicates(UserCall.Index, previous: default));
        Check.That(search.Result is DuplicatePage { Found: [] }, "a search names duplicates that do not exist");
    }

    private static void CheckMoment(Simulation world, List<JsonNode?> read, bool hasAll)
    {
        var users = read.Skip(1).OfType<JsonNode>().ToList();
        var addresses = users.Select(user => (string?)user["email"]).OfType<string>();
        var twice = addresses.CountBy(address => address, StringComparer.Ordinal).FirstOrDefault(address => address.Value > 1).Key;
        world.Checks.That(AreUnique, twice is null, $"{DecidingRun.Noticed}: two users have {twice}");

        // A read names the users that had begun when it was sent, so later ones can hold the missing numbers. The last read has all.
        var numbers = users.Select(user => (int)user["number"]!).ToHashSet();
        var given = (int?)read[0]?["last"] ?? 0;
        var isRight = numbers.Count == users.Count && numbers.IsSubsetOf(Enumerable.Range(1, given)) && (!hasAll || users.Count == given);
        world.Checks.That(HaveNoGaps, isRight, $"{DecidingRun.Noticed}: {users.Count} users have {numbers.Count} of {given} numbers");
    }

    private SignUp NewSignUp(Simulation world, string name)
    {
        var isContended = random.Next(4) > 0;
        var create = StepOf(name, Put($"{{'email':{(isContended ? WantedAddress : $"'own{name}'")}}}"));
        var number = StepOf(name, change: null) with { Numbering = new Numbering(Counter, "/number") };
        _signUps.Add(new SignUp(name, isContended, BatchOf(create, number), world.NewWriteId()));
        return _signUps[^1];
    }

    private void Attempt(Simulation world, SimNode node, SignUp signUp) =>
        _attempts.Add((signUp, new UserCall(world, signUp.Batch) { Id = signUp.Id }.SendTo(node)));

    private UserCall Decide(Simulation world, Operation read)
    {
        var endsAt = world.Now + DecidingRun.RecoveryMax;
        while (true)
        {
            var call = new UserCall(world, read).SendTo(PickNode(world)).Await();
            if (call.Result is not null) return call;

            Check.That(world.Now < endsAt, $"there are no faults, but a read ends with {call.Reply}");
            world.Advance(TimeSpan.FromMilliseconds(20));
        }
    }

    private SignUp PickRecent() => _signUps[Math.Max(0, _signUps.Count - random.Next(1, 7))];

    private SimNode PickNode(Simulation world) => world.Nodes[random.Next(world.Nodes.Count)];

    private sealed record SignUp(string Name, bool IsContended, AtomicBatch Batch, WriteId Id);
}
