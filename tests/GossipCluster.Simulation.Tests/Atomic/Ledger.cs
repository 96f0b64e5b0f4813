using System.Globalization;
using System.Text;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Redis;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>The model of an atomic bucket: three accounts, two lists of jobs, and a log with the name of each transaction.</summary>
/// <remarks>The order in the log decides the values of all other keys. So a state that has half of a transaction fits no log.</remarks>
internal sealed class Ledger
{
    /// <summary>Reads the log, and then all other keys.</summary>
    public const string Read = "LRANGE log 0 -1; GET a; GET b; GET c; LRANGE todo 0 -1; LRANGE doing 0 -1";

    private static readonly string[] Accounts = ["a", "b", "c"];
    private static readonly string[] Lists = ["todo", "doing"];
    private static readonly string[] Keys = ["log", .. Accounts, .. Lists];

    private readonly Dictionary<string, Action<Model>> _effects = new(StringComparer.Ordinal);

    /// <summary>The values of an export, in the order of <see cref="Read"/>.</summary>
    public static string[] ValuesIn(params IReadOnlyList<ExportPart> parts)
    {
        Check.That(parts[^1].Next is null, "the export has more parts");
        var values = parts.SelectMany(part => part.ReadValues())
            .ToDictionary(entry => entry.Key.Name, entry => RedisValue.Of((DataValue.Map)entry.Value), StringComparer.Ordinal);
        Check.That(values.Keys.All(key => Keys.Contains(key) || Workers.Keys.Contains(key)), "an export has a hidden key");
        return Array.ConvertAll(Keys, key => values.GetValueOrDefault(key) switch
        {
            RedisValue.Text text => TextOf(text.Bytes),
            RedisValue.Members { Content: DataValue.Elements list } => string.Join(' ', list.Items.Select(TextOf)),
            _ => string.Empty,
        });

        static string TextOf(ReadOnlyMemory<byte> bytes) => Encoding.ASCII.GetString(bytes.Span);
    }

    /// <summary>Makes up a transaction, and returns its commands.</summary>
    public string Add(string name, Random random)
    {
        var (commands, effect) = random.Next(7) switch
        {
            0 => ($"RPUSH todo {name}", model => model.Jobs["todo"].Add(name)),
            1 => Move("todo", "doing"),
            2 => Move("doing", "todo"),
            3 => Swap(random.Next(Accounts.Length)),
            _ => Transfer(Accounts[random.Next(Accounts.Length)], Accounts[random.Next(Accounts.Length)], random.Next(1, 100)),
        };
        _effects.Add(name, effect);
        return $"{commands}; RPUSH log {name}";
    }

    /// <summary>True if the values, in the order of <see cref="Read"/>, are those that their log leads to.</summary>
    public bool IsWhole(IReadOnlyList<string> values)
    {
        var model = new Model();
        foreach (var name in values[0].Split(' ', StringSplitOptions.RemoveEmptyEntries)) _effects[name](model);
        var amounts = values.Skip(1).Take(Accounts.Length).Select(text => text is "" ? 0 : int.Parse(text, CultureInfo.InvariantCulture));
        var jobs = values.Skip(1 + Accounts.Length).Take(Lists.Length);
        return amounts.SequenceEqual(Accounts.Select(account => model.Amounts[account]))
            && jobs.SequenceEqual(Lists.Select(list => string.Join(' ', model.Jobs[list])), StringComparer.Ordinal);
    }

    private static (string Commands, Action<Model> Effect) Transfer(string from, string to, int amount)
    {
        return ($"DECRBY {from} {amount}; INCRBY {to} {amount}", Apply);

        void Apply(Model model)
        {
            model.Amounts[from] -= amount;
            model.Amounts[to] += amount;
        }
    }

    private static (string Commands, Action<Model> Effect) Move(string from, string to)
    {
        return ($"LMOVE {from} {to} LEFT RIGHT", Apply);

        void Apply(Model model)
        {
            if (model.Jobs[from] is not [var job, ..]) return;

            model.Jobs[from].RemoveAt(0);
            model.Jobs[to].Add(job);
        }
    }

    /// <summary>RENAME needs a key that exists.</summary>
    private static (string Commands, Action<Model> Effect) Swap(int place)
    {
        var one = Accounts[place];
        var other = Accounts[(place + 1) % Accounts.Length];
        return (
            $"INCRBY {one} 0; INCRBY {other} 0; RENAME {one} spare; RENAME {other} {one}; RENAME spare {other}",
            model => (model.Amounts[one], model.Amounts[other]) = (model.Amounts[other], model.Amounts[one]));
    }

    private sealed class Model
    {
        public Dictionary<string, int> Amounts { get; } = Accounts.ToDictionary(name => name, _ => 0, StringComparer.Ordinal);

        public Dictionary<string, List<string>> Jobs { get; } =
            Lists.ToDictionary(name => name, _ => new List<string>(), StringComparer.Ordinal);
    }
}
