using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Devices;

/// <summary>What some devices see of a bucket. Devices with equal views share a <see cref="TagIndex"/>.</summary>
/// <param name="Selection">Null for all documents.</param>
/// <param name="HasIdentities">True if tags include the identities of their documents, as in version 2 of the protocol.</param>
internal readonly record struct BucketView(Selection? Selection, bool HasIdentities)
{
    public bool Contains(Key key, ReadOnlyMemory<byte> json) => Selection?.Contains(key, json) ?? !json.IsEmpty;
}

/// <summary>The indexes for the views of one bucket. It passes each change to those that it concerns.</summary>
internal sealed class BucketTags(Key bucket, DurableState durable, DeviceSyncRules rules)
{
    private readonly Dictionary<BucketView, TagIndex> _byView = [];
    private readonly List<TagIndex> _whole = [];
    private SelectionRoutes _routes = new();

    public Dictionary<BucketView, TagIndex>.ValueCollection Indexes => _byView.Values;

    public long Bytes
    {
        get
        {
            var bytes = 0L;
            foreach (var index in Indexes) bytes += index.Bytes;
            return bytes;
        }
    }

    public TagIndex? Find(BucketView view) => _byView.GetValueOrDefault(view);

    public TagIndex Add(BucketView view)
    {
        MakeRoom();
        var index = new TagIndex(bucket, view, rules.Sizes.RecentSumsMin);
        _byView.Add(view, index);
        Route(index);
        return index;
    }

    /// <inheritdoc cref="IDerivedData.NoteChange"/>
    public void NoteChange(Key key, ItemTree tree)
    {
        var concerned = _whole.Count == _byView.Count ? _whole : IndexesOf(key, tree);
        foreach (var index in concerned) index.NoteChange(key);

        // Keys that come and go must not pile up while no device asks.
        if (concerned.Exists(index => index.IsFarBehind)) Drop(index => index.IsFarBehind);
    }

    public void Drop(Func<TagIndex, bool> isUnwanted)
    {
        var unwanted = Indexes.Where(isUnwanted).ToList();
        if (unwanted.Count == 0) return;

        foreach (var index in unwanted)
        {
            _byView.Remove(index.View);
            index.EndWaits();
        }

        _whole.Clear();
        _routes = new SelectionRoutes();
        foreach (var index in Indexes) Route(index);
    }

    /// <summary>Selections that nobody has any more can pile up within an hour. The half that was used least recently goes.</summary>
    private void MakeRoom()
    {
        if (_byView.Count < rules.Sizes.ViewsMax && Bytes < rules.Sizes.ViewBytesMax) return;

        var oldest = Indexes.OrderBy(index => index.UsedAt).Take(_byView.Count / 2).ToHashSet();
        Drop(oldest.Contains);
    }

    private void Route(TagIndex index)
    {
        if (index.View.Selection is { } selection && rules.RoutesChanges) _routes.Add(index, selection);
        else _whole.Add(index);
    }

    private List<TagIndex> IndexesOf(Key key, ItemTree tree)
    {
        try
        {
            var left = rules.NoticesLeavers ? _routes.IndexesOf(key, durable.TreeOf(key), durable.Table) : [];
            return [.. _whole, .. left, .. _routes.IndexesOf(key, tree, durable.Table)];
        }
        catch (Exception error) when (TupleFinder.IsDamage(error))
        {
            return [.. Indexes];
        }
    }
}
