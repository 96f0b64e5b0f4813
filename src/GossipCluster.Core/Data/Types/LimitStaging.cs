using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>Builds the deltas of a limit. <see cref="LimitLedger"/> describes its items, and <c>Escrow</c> the rules.</summary>
internal readonly struct LimitStaging(OperationStager stager)
{
    private const int ReceiptsPerCheckpoint = 64;

    // Fewer rights are not worth a round in the background.
    private const int RefilledMin = 8;

    // No node has this account, and no receipt is as old as this checkpoint.
    private const string NobodysAccount = "@";
    private const long FirstCheckpoint = 1;

    private NodeName Node => stager.Cursor.SelfId.Node;

    private WriteId? Id => stager.Ids.Id;

    private Tenure? Tenure => stager.Context.Tenure;

    private long? Ring => Tenure?.Ring;

    /// <summary>Every limit can expire, and a delete lets it expire now. Removing only the observed items could remove a decrement and keep its stock.</summary>
    public static (Operation, WriteContext) WithExpiry(Operation operation, in WriteContext context) => operation is Operation.Delete
        ? (Operation.Touch.Instance, context with { Observed = null, TimeToLive = new TimeToLive(TimeToLive.Never, TimeSpan.Zero) })
        : (operation, context with { TimeToLive = context.TimeToLive ?? new TimeToLive(TimeToLive.Never) });

    /// <summary>Stages a client's write, see <see cref="Operation.ChangeLimit"/>. An increment must have an id.</summary>
    public OperationError? Change(long by, long initial)
    {
        if (FindReceipt() is { } amount) return amount == by ? null : OperationError.IdReused(DataType.Limit);
        var ledger = Read(withReceipts: false);
        if (Id?.MadeAt <= ledger.CheckpointAt) return Operation.ChangeLimit.TooOld;
        if (by > int.MaxValue && Read(withReceipts: true).Stock > Operation.ChangeLimit.StockMax - by) return Operation.ChangeLimit.Overflow;
        if (by < 0)
        {
            var own = OwnOf(ledger);
            if (own.Rights < -by) return Operation.ChangeLimit.Reached(own.Rights);
            Put(own with { Taken = own.Taken - by });
        }

        if (initial > ledger.Initial || (by == 0 && !stager.Cursor.HasValue)) PutStock(time: 0, initial);
        if (by > 0 || (by < 0 && Id is not null && !stager.Ids.DropIfFull())) AddReceipt(by);
        if (Ring is not null) MoveCheckpoint(ledger);
        return null;
    }

    /// <summary>Stages the stock of a new limit without receipts or rights. If several nodes do that, it counts once.</summary>
    public void Restock(long by, long initial)
    {
        PutStock(time: 0, initial);
        if (by > 0) PutStock(FirstCheckpoint, by);
        if (by < 0) Put(new LimitAccount(NobodysAccount, Taken: -by, Granted: -by, Asked: -by), ring: 0);
    }

    /// <summary>Tells other nodes that this node wants to have so many rights. It may not use them before <see cref="Grant"/>.</summary>
    /// <remarks>Once the node knows all its accounts again, it also adds up those that it has opened for one limit.</remarks>
    public void Ask(long round, long rights, long initial)
    {
        var ledger = Read(withReceipts: false);
        if (initial > ledger.Initial) PutStock(time: 0, initial);
        else if (!stager.Cursor.HasValue) return;

        var self = Node;
        var before = OwnOf(ledger);
        var twins = ledger.Accounts.Where(account => ledger.IsOwn(account, self) && account.IsTwinOf(before)).ToList();
        var own = twins.Aggregate(before, (sum, twin) => sum.WithSalesOf(twin));
        foreach (var twin in twins) Delete(twin);
        Release(ledger, except: [before, .. twins]);

        if (rights > own.Rights) own = own with { Asked = own.Taken + Math.Min(rights, long.MaxValue - own.Taken), Round = round };
        else if (own.RefillAt > 0 && own.Taken >= own.RefillAt) own = own with { RefillAt = 0 };
        if (own != before || twins.Count > 0) Put(own);
        MoveCheckpoint(ledger);
    }

    /// <summary>Ends a round. If a majority has confirmed it, this node gets as much of what it asked for as no other node has asked for.</summary>
    public void Grant(long round, bool isConfirmed)
    {
        var own = OwnOf(Read(withReceipts: false));
        if (own.Round != round) return;
        var rights = Math.Clamp(isConfirmed ? Read(withReceipts: true).RemainingWithout(account => account != own) : 0, own.Rights, own.Asked - own.Taken);
        Put(new LimitAccount(own.Name, own.Taken, own.Taken + rights, own.Taken + rights, RefillAt: rights < RefilledMin ? 0 : own.Taken + (rights / 2)));
    }

    /// <summary>Gives up all rights of this node. Freezes those of which it may have sold more than it knows.</summary>
    public void Release() => Release(Read(withReceipts: false), except: []);

    private void Release(LimitLedger ledger, LimitAccount[] except)
    {
        foreach (var account in ledger.Accounts)
        {
            if (except.Contains(account) || !account.IsOf(Node) || account.Asked == account.Taken) continue;
            if (ledger.IsOwn(account, Node)) Put(account.WithoutRights());
            else if (!account.IsFrozen) Put(account.Frozen());
        }
    }

    /// <summary>Writes down that rights are over. Otherwise they would count as sold again whenever a census cannot end.</summary>
    public void End(EndedRights ended)
    {
        var anyRing = new Tenure(Ring: -1) { IsBeforeCensus = true };
        var withRights = LimitLedger.Of(stager.Cursor.ItemsBelow, stager.Cursor.Notes, anyRing, withReceipts: false).Accounts;
        foreach (var account in withRights.Where(account => account.Asked > account.Taken))
        {
            if (!ended.Primaries.Any(account.IsOf) && NoteFor(account, ended.Before) is { } note) Put(account, note);
        }
    }

    /// <summary>Null unless the account has one version, and that is among some changes.</summary>
    private EndNote? NoteFor(LimitAccount account, DotSet changes)
    {
        using var place = stager.Cursor.Enter(ItemPath.Element, Encoding.UTF8.GetBytes(account.Name));
        EndNote? note = null;
        foreach (ref readonly var item in stager.Cursor.Items)
        {
            if (note is not null || !changes.Contains(stager.Cursor.WriterOf(item), item.Counter)) return null;
            var reader = new WireReader(item.Payload);
            var version = LimitAccount.Read(account.Name, ref reader, out var ring);
            note = new EndNote(ring, version.Taken);
        }

        return note;
    }

    /// <summary>
    /// The amount with which the write was applied before; null if it was not. A decrement from another ring is applied again, and refunded: a removed node may have made it with rights that had ended.
    /// </summary>
    private long? FindReceipt()
    {
        if (!stager.Ids.IsNoted()) return null;
        using var place = stager.Ids.Enter();
        foreach (ref readonly var item in stager.Cursor.Items)
        {
            var reader = new WireReader(item.Payload);
            var amount = reader.ReadSigned();
            if (amount >= 0 || reader.ReadLong() == Ring) return amount;
        }

        return null;
    }

    private void AddReceipt(long amount)
    {
        if (Id is null) throw new InvalidOperationException("An increment of a limit must have an id.");
        stager.Writer.Payload.WriteSigned(amount);
        stager.Writer.Payload.WriteVarint(amount < 0 ? (ulong)Ring!.Value : 0);
        stager.Ids.Add();
    }

    /// <summary>Replaces the oldest settled receipts by their sum. Every node would compute the same sum for the same time, so several may do it at once.</summary>
    private void MoveCheckpoint(LimitLedger ledger)
    {
        var (time, count) = (ledger.CheckpointAt, 0);
        using (stager.Cursor.Enter(ItemPath.Write))
        {
            foreach (ref readonly var item in stager.Cursor.ItemsBelow)
            {
                var madeAt = WriteId.MadeAtOf(item.Path[2..]);
                if (madeAt > stager.Settled.UpTo || madeAt >= Id?.MadeAt || (count >= ReceiptsPerCheckpoint && madeAt > time)) break;
                if (item.Payload.IsEmpty || stager.Cursor.IsRemoved(item)) continue;
                ledger.Take(item);
                stager.Writer.Delete(item);
                (time, count) = (Math.Max(time, madeAt), count + 1);
            }
        }

        if (time > ledger.CheckpointAt) PutStock(time, ledger.Added);
    }

    /// <summary>Replaces the checkpoint, or the initial stock if the time is 0.</summary>
    private void PutStock(long time, long amount)
    {
        using var place = stager.Cursor.Enter(ItemPath.Value);
        foreach (ref readonly var item in stager.Cursor.Items)
        {
            if (!stager.Cursor.IsRemoved(item) && (item.Payload[0] == 0) == (time == 0)) stager.Writer.Supersede(item);
        }

        stager.Writer.Payload.WriteVarint((ulong)time);
        stager.Writer.Payload.WriteVarint((ulong)amount);
        stager.Writer.Add();
    }

    private void Put(LimitAccount account) => Put(account, Ring!.Value);

    private void Put(LimitAccount account, long ring)
    {
        using var place = stager.Cursor.Enter(ItemPath.Element, Encoding.UTF8.GetBytes(account.Name));
        stager.Writer.SupersedeAll();
        account.Write(stager.Writer.Payload, ring);
        stager.Writer.Add();
    }

    private void Put(LimitAccount account, EndNote note)
    {
        using var place = stager.Cursor.Enter(ItemPath.Element, EndNote.NameFor(account));
        stager.Writer.SupersedeAll();
        note.Write(stager.Writer.Payload);
        stager.Writer.Add();
    }

    private void Delete(LimitAccount account)
    {
        DeleteElement(Encoding.UTF8.GetBytes(account.Name));
        DeleteElement(EndNote.NameFor(account));
    }

    private void DeleteElement(byte[] name)
    {
        using var place = stager.Cursor.Enter(ItemPath.Element, name);
        foreach (ref readonly var item in stager.Cursor.Items)
        {
            if (!stager.Cursor.IsRemoved(item)) stager.Writer.Delete(item);
        }
    }

    private LimitLedger Read(bool withReceipts) => LimitLedger.Of(stager.Cursor.ItemsBelow, stager.Cursor.Notes, Tenure, withReceipts);

    private LimitAccount OwnOf(LimitLedger ledger) =>
        ledger.AccountOf(Node) ?? LimitAccount.New(Node, stager.Writer.Life.From, Tenure?.AccountSuffix ?? string.Empty);
}
