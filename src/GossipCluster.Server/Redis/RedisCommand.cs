using System.Collections.Frozen;
using System.Text;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>States of a connection in which most commands are refused.</summary>
[Flags]
internal enum ClientState
{
    None = 0,
    Anonymous = 1,
    Subscribed = 2,
    InTransaction = 4,

    /// <summary>The node has not been ready since the client connected.</summary>
    Loading = 8,
}

/// <summary>A command that clients can send. It has a <see cref="Plan"/> or a <see cref="Run"/>. If it has both, the plan is for transactions.</summary>
/// <param name="Name">In capitals.</param>
/// <param name="Arity">See <see cref="KeyCommand.Arity"/>.</param>
/// <param name="Difference">See <see cref="KeyCommand.Difference"/>.</param>
internal sealed record RedisCommand(string Name, int Arity, string? Difference = null)
{
    /// <summary>In the error for an unknown command, what follows this text may be a password.</summary>
    public const string BeforeArguments = ", with args beginning with: ";

    private const int ShownLengthMax = 128;

    /// <summary>The commands of a plain database. See also <see cref="AtomicCommands.All"/>.</summary>
    public static FrozenDictionary<string, RedisCommand> All { get; } =
        new[] { MultiKeyCommands.All, DatabaseCommands.All, ConnectionCommands.All, Transaction.Commands, ChannelCommands.All }
            .SelectMany(group => group).Concat(ScriptCommands.All).Concat(KeyInspection.All).Append(SlowLogCommand.Command)
            .UnionBy(KeyCommand.All.Values.Where(IsPlain).Select(OnOneKey), command => command.Name, StringComparer.Ordinal)
            .ToFrozenDictionary(command => command.Name, StringComparer.OrdinalIgnoreCase);

    /// <summary>Null if it has none.</summary>
    public Subcommands? Subcommands { get; } = Subcommands.Of(Name);

    /// <summary>For a command that can run in a batch with others.</summary>
    public Func<Arguments, CommandPlan>? Plan { get; init; }

    /// <summary>Replaces <see cref="Plan"/> for a command whose plan depends on its client.</summary>
    public Func<RedisConnection, Arguments, CommandPlan>? ClientPlan { get; init; }

    public bool HasPlan => Plan is not null || ClientPlan is not null;

    /// <summary>For a command that runs alone, after all earlier ones. The result is null if it has written its own replies.</summary>
    public Func<RedisConnection, Arguments, ValueTask<RedisReply?>>? Run { get; init; }

    /// <summary>Says which calls need <see cref="Run"/>; the others use the plan. Null if all need it.</summary>
    public Func<Arguments, bool>? NeedsRun { get; init; }

    public ClientState AlsoRuns { get; init; }

    /// <summary>True if a transaction may contain it although it has no plan. It then runs after the commands on keys.</summary>
    public bool FollowsKeys { get; init; }

    /// <summary>For a command with a <see cref="Run"/>: throws if the client may not run or queue it.</summary>
    public Action<RedisConnection>? Admit { get; init; }

    /// <summary>Which words are keys, for COMMAND. -1 is the last word.</summary>
    public (int First, int Last, int Step) Keys { get; init; }

    /// <summary>A command that needs no data, and so also runs while the node starts.</summary>
    public static RedisCommand Local(string name, int arity, Func<RedisConnection, Arguments, RedisReply?> run, ClientState alsoRuns = ClientState.None, string? difference = null) =>
        new(name, arity, difference)
        {
            Run = (client, args) => ValueTask.FromResult(run(client, args)),
            AlsoRuns = alsoRuns | ClientState.Loading,
        };

    public static FrozenDictionary<string, RedisCommand> AllOf(bool isAtomic) => isAtomic ? AtomicCommands.All : All;

    public static RedisCommand Find(Arguments args, bool isAtomic = false) =>
        AllOf(isAtomic).GetValueOrDefault(args.Name) ?? throw new RedisCommandException(RefusedCommands.ReasonFor(args.Name) is { } reason
            ? $"ERR {args.Name.ToUpperInvariant()} is refused. {reason}"
            : $"ERR unknown command '{args.Name}'{BeforeArguments}{FirstArgumentsOf(args)}");

    /// <summary>True if this call cannot be in a batch with others.</summary>
    public bool RunsAlone(Arguments args) => Run is not null && NeedsRun?.Invoke(args) != false;

    public CommandPlan PlanOf(RedisConnection client, Arguments args) => Plan is not null ? Plan(args) : ClientPlan!(client, args);

    private static string FirstArgumentsOf(Arguments args)
    {
        var shown = string.Empty;
        foreach (var word in args.Words.Skip(1).TakeWhile(_ => shown.Length < ShownLengthMax))
            shown += $"'{Encoding.ASCII.GetString(word.Span[..Math.Min(word.Length, ShownLengthMax - shown.Length)])}' ";
        return shown;
    }

    private static bool IsPlain(KeyCommand command) => !command.IsOnlyAtomic && !command.Name.Contains('.', StringComparison.Ordinal);

    private static RedisCommand OnOneKey(KeyCommand command) =>
        new(command.Name, command.Arity, command.Difference) { Plan = args => CommandPlan.Of(new KeyCall(command, args.Next(), args.Rest())), Keys = (1, 1, 1) };
}
