using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>Workers that wait to move jobs from <c>inbox</c> to <c>taken</c>. The producer also notes its jobs in <c>sent</c>.</summary>
internal sealed class Workers(Random random)
{
    public static readonly Promise TakeEachJobOnce = new("a waiting move takes one job or none, as its client is told", _ => true);
    public static readonly string[] Keys = ["sent", "taken", "inbox"];

    private readonly List<Ticket> _tickets = [];

    public void Send(Simulation world, SimNode node, string job)
    {
        switch (random.Next(6))
        {
            case 0 or 1:
                new BucketCall(world, $"RPUSH inbox {job}; RPUSH sent {job}") { Name = job }.SendTo(node);
                break;

            case 2 or 3 when _tickets.Count > 0:
                Continue(world, _tickets[random.Next(Math.Max(0, _tickets.Count - 3), _tickets.Count)]);
                break;

            default:
                _tickets.Add(NextTicket(node));
                _tickets[^1].Send(world, _tickets[^1].Placement);
                break;
        }
    }

    /// <param name="world">The simulation, which has no faults now.</param>
    /// <param name="decide">Sends commands until they are answered.</param>
    public void Check(Simulation world, Func<string, BucketCall> decide)
    {
        var results = _tickets.ConvertAll(ticket => ticket.Result ?? decide(ticket.Withdrawal).Seen[0]);
        var lists = decide(string.Join("; ", Keys.Select(key => $"LRANGE {key} 0 -1"))).Seen;
        var taken = lists[1].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var told = results.Where(result => result.Length > 0);

        That(lists[0] == $"{lists[1]} {lists[2]}".Trim(), "the jobs are not those that were sent");
        That(told.Order(StringComparer.Ordinal).SequenceEqual(taken.Order(StringComparer.Ordinal)), "the workers got other jobs");
        That(_tickets.Zip(results).All(pair => pair.First.Results.All(result => result == pair.Second)), "a ticket has two results");

        void That(bool holds, string otherwise) =>
            world.Checks.That(TakeEachJobOnce, holds, $"{DecidingRun.Noticed}: {otherwise}: {string.Join("; ", lists)}");
    }

    /// <summary>As on a real node, a session that has a result is used again.</summary>
    private Ticket NextTicket(SimNode node)
    {
        var newest = _tickets.GroupBy(ticket => ticket.Session).Select(session => session.Last());
        var free = newest.FirstOrDefault(last => last.Result is not null);
        return free is null ? new Ticket(node, _tickets.Count + 1, 1) : new Ticket(node, free.Session, free.Number + 1);
    }

    private void Continue(Simulation world, Ticket ticket)
    {
        if (ticket.Result is not null || !ticket.Node.KnowsTypes) return;

        ticket.Send(world, random.Next(3) switch { 0 => ticket.Placement, 1 => ticket.Question, _ => ticket.Withdrawal });
    }

    private sealed record Ticket(SimNode Node, int Session, int Number)
    {
        private readonly List<(string Command, BucketCall Call)> _calls = [];

        public string Placement => $"TICKET.PLACE {Session} {Number} {Node.Name} BLMOVE inbox taken LEFT RIGHT 0";

        public string Question => $"TICKET.ASK {Session} {Number}";

        public string Withdrawal => $"TICKET.WITHDRAW {Session} {Number}";

        /// <summary>The first result that its client has got: a job, or an empty text for "nothing". Null while there is none.</summary>
        public string? Result => _calls.Where(HasResult).OrderBy(sent => sent.Call.End).Select(sent => sent.Call.Seen[0]).FirstOrDefault();

        /// <summary>The jobs in all replies. A reply that comes after the next ticket of the session has none.</summary>
        public IEnumerable<string> Results => _calls.SelectMany(sent => sent.Call.Seen).Where(job => job.Length > 0);

        public void Send(Simulation world, string command)
        {
            var call = command == Question
                ? new BucketCall(world, command) { Patience = TimeSpan.FromMilliseconds(200) }
                : new BucketCall(world, command) { Name = "ticket" };
            _calls.Add((command, call.SendTo(Node)));
        }

        private bool HasResult((string Command, BucketCall Call) sent) =>
            sent.Call.IsAnswered && (sent.Command == Withdrawal || sent.Call.Seen[0].Length > 0);
    }
}
