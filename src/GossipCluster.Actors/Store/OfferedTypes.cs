using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Actors.Store;

/// <summary>Creates the types of <see cref="BucketType.Offered"/> for their first writes. Concurrent writes share one change.</summary>
internal sealed class OfferedTypes(ISchema schema)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Task<SchemaReply>> _creations = new(StringComparer.Ordinal);

    /// <summary>Returns null if the type exists now and the write can run; otherwise the reply to the write.</summary>
    public async Task<WriteReply?> CreateAsync(BucketType type, WriteCommand command)
    {
        // A request that stores nothing leaves the name free.
        if (command.Operation.WithoutConditions() is null or Operation.Delete or Operation.Touch)
            return new WriteReply.Refused(new OperationError(OperationProblem.NotPresent, "The key does not exist.", type.DataType));

        var creation = CreationOf(type);
        await ((Task)creation).WaitAsync(command.Timeout / 2, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var found = schema.Find(type.Name);
        if (found?.DataType == type.DataType && found.N == type.N) return null;

        var reason = found is not null ? $"Another client has just created the bucket type '{type.Name}'. Try again."
            : creation.IsCompleted && (await creation).Refusal is { } refusal ? refusal
            : $"The disk has not stored the bucket type '{type.Name}' yet.";
        return new WriteReply.Unavailable(reason, RunningShards.RetryAfter);
    }

    private Task<SchemaReply> CreationOf(BucketType type)
    {
        lock (_gate)
        {
            if (schema.Find(type.Name) is not null) return Task.FromResult(default(SchemaReply));
            return _creations.GetValueOrDefault(type.Name) is { IsCompleted: false } running
                ? running
                : _creations[type.Name] = schema.PutTypeAsync(type, CancellationToken.None).AsTask();
        }
    }
}
