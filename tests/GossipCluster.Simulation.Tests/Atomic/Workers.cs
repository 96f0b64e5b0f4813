using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>Workers that wait to move jobs from <c>inbox</c> to <c>taken</c>. The producer also notes its jobs in <c>sent</c>.</summary>
internal sealed class Workers(Random random)
{
    public static readonly Promise TakeEachJobOnce = new("a waiting move takes one job or none, as its client is told", _ => true);
    public static readonly string[] Keys = ["sent", "taken", "inbox"];

    private readonly List<Move> _moves = [];

    public void Send(Simulation world, SimNode node, string job)
    {
        switch (random.Next(6))
        {
            case 0 or 1:
                new BucketCall(world, $"RPUSH inbox {job}; RPUSH sent {job}") { Name = job }.SendTo(node);
                break;

            case 2 or 3 when _moves.Count > 0:
                Continue(world, _moves[random.Next(Math.Max(0, _moves.Count - 3), _moves.Count)]);
                break;

            default:
                _moves.Add(NextMove(node));
                _moves[^1].Send(world, _moves[^1].Placement);
                break;
        }
    }

    /// <param name="world">The simulation, which has no faults now.</param>
    /// <param name="decide">Sends commands until they are answered.</param>
    public void Check(Simulation world, Func<string, BucketCall> decide)
    {
        var results = _moves.ConvertAll(move => move.Result ?? decide(move.Withdrawal).Seen[0]);
        var lists = decide(string.Join("; ", Keys.Select(key => $"LRANGE {key} 0 -1"))).Seen;
        var taken = lists[1].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var told = results.Where(result => result.Length > 0);

        That(lists[0] == $"{lists[1]} {lists[2]}".Trim(), "the jobs are not those that were sent");
        That(told.Order(StringComparer.Ordinal).SequenceEqual(taken.Order(StringComparer.Ordinal)), "the workers got other jobs");
        That(_moves.Zip(results).All(pair => pair.First.Results.All(result => result == pair.Second)), "a move has two results");

        void That(bool holds, string otherwise) =>
            world.Checks.That(TakeEachJobOnce, holds, $"{DecidingRun.Noticed}: {otherwise}: {string.Join("; ", lists)}");
    }

    /// <summary>As on a real node, a session that has a result is used again.</summary>
    private Move NextMove(SimNode node)
    {
        var newest = _moves.GroupBy(move => move.Session).Select(session => session.Last());
        var free = newest.FirstOrDefault(last => last.Result is not null);
        return free is null ? new Move(node, _moves.Count + 1, 1) : new Move(node, free.Session, free.Number + 1);
    }

    private void Continue(Simulation world, Move move)
    {
        if (move.Result is not null || !move.Node.KnowsTypes) return;

        move.Send(world, random.Next(3) switch { 0 => move.Placement, 1 => move.Question, _ => move.Withdrawal });
    }

    private sealed record Move(SimNode Node, int Session, int Number)
    {
        private readonly List<(string Command, BucketCall Call)> _calls = [];

        public string Placement => $"PENDING.PLACE {Session} {Number} {Node.Name} BLMOVE inbox taken LEFT RIGHT 0";

        public string Question => $"PENDING.ASK {Session} {Number}";

        public string Withdrawal => $"PENDING.WITHDRAW {Session} {Number}";

        /// <summary>The first result that its client has got: a job, or an empty text for "nothing". Null while there is none.</summary>
        public string? Result => _calls.Where(HasResult).OrderBy(sent => sent.Call.End).Select(sent => sent.Call.Seen[0]).FirstOrDefault();

        /// <summary>The jobs in all replies. A reply that comes after the next move of the session has none.</summary>
        public IEnumerable<string> Results => _calls.SelectMany(sent => sent.Call.Seen).Where(job => job.Length > 0);

        public void Send(Simulation world, string command)
        {
            var call = command == Question
                ? new BucketCall(world, command) { Patience = TimeSpan.FromMilliseconds(200) }
                : new BucketCall(world, command) { Name = "move" };
            _calls.Add((command, call.SendTo(Node)));
        }

        private bool HasResult((string Command, BucketCall Call) sent) =>
            sent.Call.IsAnswered && (sent.Command == Withdrawal || sent.Call.Seen[0].Length > 0);
    }
}
