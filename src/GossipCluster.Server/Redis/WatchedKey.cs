using System.Text;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>The one key that a connection watches in a plain database.</summary>
internal sealed class WatchedKey(string bucket, ReadOnlyMemory<byte> name) : Watch(bucket)
{
    private string? _version;
    private bool _hasOtherKeys;

    protected override bool HasVersions => _version is not null;

    private string Key { get; } = KeyCall.KeyOf(name);

    public override IEnumerable<KeyCall> ToChecks() =>
        [new KeyCall(KeyVersion.Check, name, Encoding.ASCII.GetBytes(_version!)) { IsInTransaction = true }];

    /// <remarks>A successful WATCH would have refused that transaction, so no working program relies on the guard.</remarks>
    public override bool IsUnrelatedTo(string? firstKey) => MayStartAgain && !_hasOtherKeys && firstKey is not null && firstKey != Key;

    public override void RequireOnly(string database, IEnumerable<string> keys)
    {
        if (keys.Any(key => key != Key || database != Bucket))
            throw new RedisCommandException($"CROSSSLOT WATCH and its transaction must use one key. {ScriptRefusals.Remedy}");
    }

    public override CommandPlan Observe(string database, CommandPlan plan)
    {
        if (_version is null || HasChanged || database != Bucket || !Array.Exists(plan.Calls, call => call.Key == Key)) return plan;
        KeyCall[] calls = [.. plan.Calls, new KeyCall(KeyVersion.Read, name)];
        foreach (var call in calls) call.IsInTransaction = call.Key == Key;
        return new CommandPlan(calls, Compare) { IsComposite = true };

        RedisReply Compare(KeyCall[] done)
        {
            HasChanged |= (done[^1].Reply as RedisReply.Status)?.Text != _version;
            return plan.Reply();
        }
    }

    protected override async Task AddAsync(RedisConnection client, ReadOnlyMemory<byte>[] names)
    {
        _hasOtherKeys = names.Length > 1;
        RequireOnly(client.Bucket, names.Select(KeyCall.KeyOf));
        _version ??= ((RedisReply.Status)await client.RunAsync(CommandPlan.Of(new KeyCall(KeyVersion.Read, names[0])))).Text;
    }
}
