using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Modules;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Transactions;

/// <summary>A receipt keeps the result of a request for its retries, in a hidden key that changes together with its other keys.</summary>
public abstract class Receipts
{
    /// <summary>The number of the request whose result a key keeps, if that can contain values of clients; otherwise null.</summary>
    internal static ulong? RequestWithDataIn(Replica replica, Key key)
    {
        if (!key.IsHidden || replica.Durable.TreeOf(key) is not { IsEmpty: false } tree) return null;

        var now = replica.Now();
        if (ValueReader.TimeOfEnd(tree, replica.Table, now) is null) return null;
        if (HiddenMap.RegisterIn(tree, replica.Table, now) is not { } stored) return null;

        return Catalog.Receipts.Max(receipts => receipts.RequestWithDataIn(stored.Span));
    }

    /// <summary>Null also for the receipt of another protocol.</summary>
    private protected abstract ulong? RequestWithDataIn(ReadOnlySpan<byte> stored);
}

/// <summary>The receipts of one protocol.</summary>
/// <param name="resultForm">How a result is stored.</param>
/// <param name="hasData">Whether a result can contain values of clients.</param>
public sealed class Receipts<TResult>(Form<TResult> resultForm, Predicate<TResult> hasData) : Receipts
{
    private readonly Form<(ulong Number, TResult Result)> _form = Forms.Versioned("a receipt", 1, Forms.Fields(
        Forms.Varint, resultForm, (number, result) => (Number: number, Result: result), receipt => receipt));

    /// <summary>What <see cref="Store"/> has written; null if nothing.</summary>
    public async Sliced<(ulong Number, TResult Result)?> Load(BucketDraft bucket, Key key)
    {
        await bucket.Use(key);
        if (HiddenMap.RegisterIn(bucket.Drafts.TreeOf(key), bucket.Drafts.Table, bucket.Now) is not { } stored) return null;

        return _form.TryRead(stored.Span, out var receipt, out _) ? receipt : null;
    }

    /// <summary>Returns false if the result is too large for one value.</summary>
    public async Sliced<bool> Store(BucketDraft bucket, Key key, ulong number, TResult result, TimeSpan time)
    {
        var receipt = new WireWriter();
        _form.Write(receipt, (number, result));
        var staged = await HiddenMap.Update(bucket, key, new Operation.Assign(receipt.ToArray()), time);
        return staged.Error is null;
    }

    private protected override ulong? RequestWithDataIn(ReadOnlySpan<byte> stored) =>
        _form.TryRead(stored, out var receipt, out _) && hasData(receipt.Result) ? receipt.Number : null;
}
