using System.Buffers;
using System.Net;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Node.Security;
using Microsoft.AspNetCore.Connections;

namespace GossipCluster.Node.Redis;

/// <summary>One client. Runs the commands that have arrived as one batch, sends their replies in order, and then reads again.</summary>
internal sealed class RedisConnection(RedisListener server, ConnectionContext connection, long id)
{
    // Larger replies are not encoded on an event loop.
    private const int LargeReplyBytes = 64 << 10;

    private static readonly RedisReply Queued = new RedisReply.Status("QUEUED");

    private readonly RespReader _reader = new();
    private readonly List<CommandPlan> _batch = [];
    private long _batchBytes;

    public RedisListener Server => server;

    public long Id => id;

    public IPAddress? Address => (connection.RemoteEndPoint as IPEndPoint)?.Address;

    public ReplyBuffer Output { get; } = new(connection, server.Memory, server.Clock);

    public Subscriber Subscriber => field ??= new Subscriber(Output);

    /// <summary>Null until the client has sent a valid token.</summary>
    public Caller? Caller { get; set; } = server.Tokens.AreRequired ? null : Caller.Anybody;

    public ReadOnlyMemory<byte>? Name { get; set; }

    /// <summary>The selected database.</summary>
    public string Bucket { get; set; } = "0";

    /// <summary>Not null between MULTI and EXEC.</summary>
    public Transaction? Transaction { get; set; }

    /// <summary>The fewest disks that a write has reached since the last WAIT; null if there was no write.</summary>
    public int? FewestCopies { get; set; }

    public bool HasQuit { get; set; }

    /// <summary>True if the client could not tell a reply from a message.</summary>
    public bool OnlyListens => !Output.IsResp3 && Subscriber.Count > 0;

    public async Task RunAsync()
    {
        while (!HasQuit)
        {
            var read = await connection.Transport.Input.ReadAsync(server.Stopping);
            var input = read.Buffer;
            while (Next(ref input) is { } words)
            {
                var args = new Arguments(words);
                if (Accept(args) is { } command) await RunAloneAsync(command, args);
                else if (_batch.Count >= RedisLimits.BatchCommandsMax || _batchBytes >= RedisLimits.BatchBytesMax) await RunBatchAsync();
            }

            await RunBatchAsync();
            Output.Flush();
            connection.Transport.Input.AdvanceTo(input.Start, input.End);
            HasQuit |= read.IsCompleted;
        }
    }

    /// <summary>Throws unless the client has a permission. An empty bucket stands for all databases.</summary>
    public void Require(Access access, string bucket, Caller? caller = null)
    {
        if (AccessRequirement.MissingOf(caller ?? Caller!, access, BucketType.Redis.Name, bucket) is not { } missing) return;
        server.Audit.Refused(Address, Caller, "Redis", "command", $"needs {missing}");
        throw new RedisCommandException($"NOPERM The access token does not allow this. It needs the permission {missing}.");
    }

    /// <summary>Runs one step of a command that has several.</summary>
    public async Task<RedisReply> RunAsync(CommandPlan plan, string? bucket = null)
    {
        bucket ??= Bucket;
        if (plan.Calls.Length > 0) Require(plan.Access, bucket);
        NoteCopies(await server.Keyspace.RunAsync(bucket, [plan]));
        await Task.Yield();
        return plan.Reply() is var reply && reply is RedisReply.Failure failure ? throw new RedisCommandException(failure.Text) : reply;
    }

    private ReadOnlyMemory<byte>[]? Next(ref ReadOnlySequence<byte> input)
    {
        try
        {
            if (HasQuit || Output.IsClosed || server.Stopping.IsCancellationRequested) return null;
            var words = _reader.Read(ref input, Caller is null ? RedisLimits.SmallCommandBytesMax : RedisLimits.CommandBytesMax);
            if (words is null && _reader.Bytes + input.Length > RedisLimits.BatchBytesMax && !server.Memory.Has(0)) throw Keyspace.OutOfMemory();
            return words;
        }
        catch (RedisCommandException error)
        {
            _batch.Add(CommandPlan.Of(new RedisReply.Failure(error.Message)));
            HasQuit = true;
            return null;
        }
    }

    /// <summary>Adds a command or its error to the batch. Returns the command instead if it must run alone.</summary>
    private RedisCommand? Accept(Arguments args)
    {
        try
        {
            var command = Find(args);
            if (command.Plan is null || (command.Run is not null && Transaction is null)) return command;
            var plan = command.Plan(args);
            if (plan.Calls.Length > 0) Require(plan.Access, Bucket);
            Transaction?.Add(plan, _reader.Bytes);
            _batch.Add(Transaction is null ? plan : CommandPlan.Of(Queued));
            _batchBytes += _reader.Bytes;
        }
        catch (RedisCommandException error)
        {
            Transaction?.HasFailed = true;
            _batch.Add(CommandPlan.Of(new RedisReply.Failure(error.Message)));
        }

        return null;
    }

    private RedisCommand Find(Arguments args)
    {
        var command = RedisCommand.Find(args.Name);
        args.CheckArity(command.Arity);
        if (Caller is null && !command.AlsoRuns.HasFlag(ClientState.Anonymous)) throw new RedisCommandException("NOAUTH Authentication required. Use an access token as the password.");
        if (OnlyListens && !command.AlsoRuns.HasFlag(ClientState.Subscribed))
            throw new RedisCommandException($"ERR Can't execute '{command.Name.ToLowerInvariant()}': only (P)SUBSCRIBE / (P)UNSUBSCRIBE / PING / QUIT are allowed in this context");
        if (Transaction is not null && command.Plan is null && !command.AlsoRuns.HasFlag(ClientState.InTransaction))
            throw new RedisCommandException($"ERR A transaction can contain only commands on one key. Send {command.Name} outside of it.");
        return command;
    }

    private async ValueTask RunAloneAsync(RedisCommand command, Arguments args)
    {
        await RunBatchAsync();
        try
        {
            if (await command.Run!(this, args) is { } reply) await ReplyAsync(reply);
        }
        catch (RedisCommandException error)
        {
            Output.Add(new RedisReply.Failure(error.Message));
        }

        if (Output.IsFull || Caller is null) await Output.DrainAsync();
    }

    private async ValueTask RunBatchAsync()
    {
        if (_batch.Count == 0) return;
        NoteCopies(await server.Keyspace.RunAsync(Bucket, _batch));
        foreach (var plan in _batch)
        {
            if (plan.Calls.Length > 1) await Task.Yield();
            await ReplyAsync(plan.Reply());
        }

        _batch.Clear();
        _batchBytes = 0;
    }

    private async ValueTask ReplyAsync(RedisReply reply)
    {
        if (reply.Size > LargeReplyBytes) await Task.Yield();
        Output.Add(reply);
        if (Output.IsFull || Caller is null) await Output.DrainAsync();
    }

    private void NoteCopies(int? copies) => FewestCopies = FewestCopies < copies ? FewestCopies : copies ?? FewestCopies;
}
