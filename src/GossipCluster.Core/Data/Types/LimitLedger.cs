using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>Adds up the items of a limit: the stock, and what each node has taken or may still take.</summary>
/// <remarks>
/// <code>
/// path              payload
/// 01                0 amount        the initial stock
/// 01                time amount     a checkpoint: the stock from all receipts with ids up to that time
/// 02 !node@created  six numbers     the end of the rights in that account, see EndNote
/// 02 node@created   six numbers     the account of a node, see LimitAccount
/// 04 id             amount ring     a receipt: an increment, or a decrement with an id
/// </code>
/// A replica may lack any write and still have later ones. So each item holds a total, and a missing write never makes the stock look greater.
/// </remarks>
/// <param name="tenure">Says which rights count; null if rights do not matter.</param>
internal sealed class LimitLedger(Tenure? tenure = null) : ValueBuilder
{
    private readonly Dictionary<string, LimitAccount> _accounts = new(StringComparer.Ordinal);
    private List<(string Account, EndNote Note)>? _endNotes;
    private Int128 _added;
    private ReadOnlyMemory<byte> _lastReceipt;
    private long _lastAmount;

    public long Initial { get; private set; }

    /// <summary>The time of the newest checkpoint, in milliseconds since 1970 UTC; 0 if there is none.</summary>
    public long CheckpointAt { get; private set; }

    /// <summary>All increments, plus a refund for each decrement that was applied on several nodes.</summary>
    public long Added => Clamp(_added);

    public long Stock => Clamp(Initial + _added);

    public long Remaining => StockLess(_accounts.Values.Select(account => account.Taken));

    public IReadOnlyCollection<LimitAccount> Accounts => _accounts.Values;

    /// <summary>Reads the items that have not expired.</summary>
    /// <param name="items">All items of the key.</param>
    /// <param name="notes">The notes of the key.</param>
    /// <param name="tenure">See the class.</param>
    /// <param name="withReceipts">False if the stock does not matter. The cost then does not depend on the number of recent writes.</param>
    public static LimitLedger Of(ItemTree.Enumerator items, KeyNotes? notes, Tenure? tenure, bool withReceipts)
    {
        var ledger = new LimitLedger(tenure);
        foreach (ref readonly var item in items)
        {
            if (ItemPath.TypeOf(item.Path[0]) != DataType.Limit || item.Path[1] > (withReceipts ? ItemPath.Write : ItemPath.Element)) break;
            if (!item.Payload.IsEmpty && notes?.Has(item) != true) ledger.Take(item);
        }

        return ledger;
    }

    /// <summary>The account that this node uses; null if it has none.</summary>
    /// <remarks>It has several if it has sold before a census, or if the key expired here and was renewed elsewhere.</remarks>
    public LimitAccount? AccountOf(NodeName self) =>
        _accounts.Values.Where(account => IsOwn(account, self)).MaxBy(account => account.Name, StringComparer.Ordinal);

    /// <summary>True for an account whose rights this node can use or give back.</summary>
    public bool IsOwn(LimitAccount account, NodeName self) => account.IsOf(self) && tenure?.Knows(account) != false;

    /// <summary>The stock that is not taken, and that none of these accounts has asked for.</summary>
    public long RemainingWithout(Func<LimitAccount, bool> keepsRights) => StockLess(_accounts.Values.Select(account => keepsRights(account) ? account.Asked : account.Taken));

    public override void Take(ReadOnlySpan<byte> path, in ItemView item, ReplicaTable table, KeyNotes? notes) => Take(item);

    /// <summary>Adds an item. Items must come in the order of their paths.</summary>
    public void Take(in ItemView item)
    {
        var reader = new WireReader(item.Payload);
        switch (item.Path[1])
        {
            case ItemPath.Value:
                var (time, amount) = (reader.ReadLong(), reader.ReadLong());
                if (time == 0) Initial = Math.Max(Initial, amount);
                else if ((time, amount).CompareTo((CheckpointAt, Added)) > 0) (CheckpointAt, _added) = (time, amount);
                break;
            case ItemPath.Element:
                TakeElement(Encoding.UTF8.GetString(item.Path[2..]), ref reader);
                break;
            case ItemPath.Write when WriteId.MadeAtOf(item.Path[2..]) > CheckpointAt:
                TakeReceipt(item.PathMemory, reader.ReadSigned());
                break;
        }
    }

    public override DataValue ToValue() => new DataValue.Limit(Remaining, Initial);

    private void TakeElement(string name, ref WireReader reader)
    {
        if (name.StartsWith(EndNote.Prefix))
        {
            _endNotes ??= [];
            _endNotes.Add((name[1..], EndNote.Read(ref reader)));
            return;
        }

        var stored = LimitAccount.Read(name, ref reader, out var ring);
        var account = ring == tenure?.Ring ? stored
            : tenure is { IsBeforeCensus: true } && !HasEnded(stored, ring) ? stored.Frozen()
            : stored.WithoutRights();
        _accounts[name] = _accounts.TryGetValue(name, out var other) ? account.Join(other) : account;
    }

    private bool HasEnded(LimitAccount account, long ring) =>
        _endNotes?.Exists(entry => entry.Account == account.Name && entry.Note.Ends(account, ring)) == true;

    /// <summary>Receipts with the same id count once. Accounts include every decrement, so all but one are refunded.</summary>
    private void TakeReceipt(ReadOnlyMemory<byte> path, long amount)
    {
        _added -= Math.Min(0, amount);
        if (path.Span.SequenceEqual(_lastReceipt.Span))
        {
            _added -= _lastAmount;

            // The amounts differ only if a client has used an id for two writes.
            amount = amount < 0 && _lastAmount < 0 ? Math.Min(amount, _lastAmount) : Math.Max(amount, _lastAmount);
        }

        _added += amount;
        (_lastReceipt, _lastAmount) = (path, amount);
    }

    private long StockLess(IEnumerable<long> amounts) => Clamp(amounts.Aggregate((Int128)Stock, (rest, amount) => rest - amount));

    private static long Clamp(Int128 amount) => (long)Int128.Clamp(amount, 0, long.MaxValue);
}

/// <summary>What one node has taken from a limit, and what it may take. Only that node changes it. All amounts are totals since the limit was created.</summary>
/// <param name="Name">The node's name, "@", when the limit was created, and perhaps a <see cref="Tenure.AccountSuffix"/>.</param>
/// <param name="Taken">What the node has taken.</param>
/// <param name="Granted">What it may take; at least <paramref name="Taken"/>.</param>
/// <param name="Asked">What other nodes must leave to it; at least <paramref name="Granted"/>.</param>
/// <param name="RefillAt">When it has taken this much, it asks for more in the background; 0 for never.</param>
/// <param name="Round">The number of the round in which it has asked; 0 if it waits for nothing.</param>
internal sealed record LimitAccount(string Name, long Taken, long Granted, long Asked, long RefillAt = 0, long Round = 0)
{
    /// <summary>What the node can take without asking another node.</summary>
    public long Rights => Granted - Taken;

    public bool IsFrozen => Asked > Taken && Rights == 0 && Round == 0;

    public LimitAccount WithoutRights() => new(Name, Taken, Taken, Taken);

    /// <summary>The same account with rights that nobody can use: its node may not sell them, and other nodes must leave them.</summary>
    public LimitAccount Frozen() => new(Name, Taken, Taken, Asked);

    /// <summary>True for another account of the same node in the same life of the limit: the names differ only in their suffixes.</summary>
    public bool IsTwinOf(LimitAccount other) => Name != other.Name && WithoutSuffix(Name) == WithoutSuffix(other.Name);

    /// <summary>Takes over what another account has sold. The rights of that account end.</summary>
    public LimitAccount WithSalesOf(LimitAccount other) =>
        new(Name, Taken + other.Taken, Granted + other.Taken, Asked + other.Taken, RefillAt: 0, Round);

    public static LimitAccount New(NodeName node, long createdAt, string suffix) => new($"{node}@{createdAt:x}{suffix}", 0, 0, 0);

    /// <summary>Reads an account, and the ring in which it was written.</summary>
    public static LimitAccount Read(string name, ref WireReader reader, out long ring)
    {
        var account = new LimitAccount(name, reader.ReadLong(), reader.ReadLong(), reader.ReadLong(), reader.ReadLong(), reader.ReadLong());
        ring = reader.ReadLong();
        return account.Taken > account.Granted || account.Granted > account.Asked ? account.WithoutRights() : account;
    }

    public void Write(WireWriter writer, long ring)
    {
        foreach (var number in (ReadOnlySpan<long>)[Taken, Granted, Asked, RefillAt, Round, ring]) writer.WriteVarint((ulong)number);
    }

    public bool IsOf(NodeName node) => Name.StartsWith(node.Text, StringComparison.Ordinal) && Name.AsSpan(node.Text.Length).StartsWith('@');

    /// <summary>Two versions are live if a write between them is missing. Either may be the newer one, so the result is safe for both.</summary>
    public LimitAccount Join(LimitAccount other) => (Taken > other.Taken ? this : other).WithoutRights() with { Asked = Math.Max(Asked, other.Asked) };

    private static string WithoutSuffix(string name) => name.IndexOf('.', name.LastIndexOf('@') + 1) is >= 0 and var at ? name[..at] : name;
}
