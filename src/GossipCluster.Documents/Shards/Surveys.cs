using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Documents.Shards;

/// <summary>Lets the queries of one index share their surveys. Those that arrive during a survey share the next one.</summary>
/// <remarks>A query must not join a survey that has begun, because that can lack a write which its client has seen acknowledged.</remarks>
internal sealed class Surveys(IndexScans scans) : ShardPart
{
    // A question has an entry while its survey runs. The entry has the queries that wait for the next one.
    private readonly Dictionary<Question, Group> _next = [];

    public override bool IsBusy => _next.Count > 0;

    public void Begin(IReply<ScanResult> client, QueryStep.Scan step)
    {
        if (!step.IsSurvey)
        {
            scans.Begin(client, step);
            return;
        }

        var question = Question.Of(step);
        var waits = _next.TryGetValue(question, out var group);
        group ??= new Group(this, question);
        group.Add(client, step);
        if (!waits) Start(group);
    }

    /// <summary>A slow survey delays the next one only briefly.</summary>
    public override void Tick()
    {
        foreach (var question in _next.Keys.ToArray()) StartNext(question);
    }

    private void StartNext(Question question)
    {
        if (_next.Remove(question, out var group) && group.Step is not null) Start(group);
    }

    private void Start(Group group)
    {
        _next[group.Question] = new Group(this, group.Question);
        scans.Begin(group, group.Step!);
    }

    private readonly record struct Question(Key Bucket, string Index, ReadQuorum Quorum, bool NeedsMajority, bool WaitsForSync, int Tenths)
    {
        public static Question Of(QueryStep.Scan step) => new(
            step.Selection.Bucket, step.Selection.Index, step.Quorum, step.NeedsMajority, step.WaitsForSync,
            Tenths: (int)Math.Ceiling(step.Timeout.TotalSeconds * 10));
    }

    private sealed class Group(Surveys owner, Question question) : IReply<ScanResult>
    {
        private readonly List<IReply<ScanResult>> _clients = [];

        public Question Question => question;

        public QueryStep.Scan? Step { get; private set; }

        public void Add(IReply<ScanResult> client, QueryStep.Scan step)
        {
            _clients.Add(client);
            Step = step;
        }

        public void Send(ScanResult reply)
        {
            foreach (var client in _clients) client.Send(reply);
            owner.StartNext(question);
        }
    }
}
