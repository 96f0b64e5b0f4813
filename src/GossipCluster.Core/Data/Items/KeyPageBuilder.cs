using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>Builds a <see cref="KeyPage"/> from entries of an earlier page and from new keys, in the order of their tags.</summary>
internal sealed class KeyPageBuilder
{
    /// <summary>The most bytes that an entry needs beside its key and its leaf.</summary>
    public const int EntryOverheadMax = 8;

    /// <summary>Each new key is compared with all models.</summary>
    public const int ModelsMax = 16;

    // One of so many new keys is tried as a model.
    private const int KeysPerTrial = 128;
    private const int SampledKeysMax = 64;

    private readonly WireWriter _entries = new(KeyPage.BytesMax + 512);
    private readonly List<uint> _index = [];
    private readonly List<KeyModel> _models = [];
    private readonly List<(int Model, int Saving)> _choices = [];
    private int _usedModels;

    /// <summary>A builder that all replicas of a thread share.</summary>
    [field: ThreadStatic]
    public static KeyPageBuilder OfThread => field ??= new KeyPageBuilder();

    public int Count => _index.Count;

    public int ByteCount => _entries.Length;

    /// <summary>Begins the page that replaces another one, and chooses a model for each new key.</summary>
    public void Start(KeyPage earlier, ReadOnlySpan<KeyValuePair<Key, ItemTree>> added)
    {
        _entries.Clear();
        _index.Clear();
        _models.Clear();
        _models.AddRange(earlier.Models);
        _usedModels = 0;
        _choices.Clear();
        foreach (var (key, tree) in added) _choices.Add(BestFor(key, tree));

        // The keys are in the order of their hashes, so the first ones are a random sample.
        var trials = 1 + (added.Length / KeysPerTrial);
        for (var i = 0; i < Math.Min(trials, added.Length); i++)
        {
            if (TryAddModel(new KeyModel(added[i].Key.Flat, LeafOf(added[i].Value)), added)) trials++;
        }
    }

    /// <summary>Adds an entry of the earlier page.</summary>
    public void Keep(KeyPage earlier, int place)
    {
        var entry = earlier.EntryAt(place);
        Begin(earlier.TagAt(place), entry[0]);
        _entries.WriteBytes(entry);
    }

    /// <summary>Adds the new key that has this number in the span of <see cref="Start"/>.</summary>
    public void Add(int number, Key key, ItemTree tree)
    {
        var model = _choices[number].Model;
        Begin(KeyPage.TagOf(key.Hash), model);
        _entries.WriteByte((byte)model);
        _models[model].Write(_entries, key.Flat, LeafOf(tree));
    }

    public KeyPage Build()
    {
        if (Count == 0) return KeyPage.Empty;
        for (var number = 1; number < _models.Count; number++)
        {
            if ((_usedModels & (1 << number)) == 0) _models[number] = KeyModel.None;
        }

        return new KeyPage([.. _index], _entries.ToArray(), [.. _models]);
    }

    private static byte[] LeafOf(ItemTree tree) => (byte[])tree.Root!;

    private void Begin(int tag, int model)
    {
        _index.Add(((uint)tag << 16) | (uint)_entries.Length);
        _usedModels |= 1 << model;
    }

    private (int Model, int Saving) BestFor(Key key, ItemTree tree)
    {
        var best = (Model: 0, Saving: 0);
        for (var number = 1; number < _models.Count; number++)
        {
            var saving = _models[number].Saving(key.Flat, LeafOf(tree));
            if (saving > best.Saving) best = (number, saving);
        }

        return best;
    }

    /// <summary>Each model slows packing down, so it must save much more than it takes. Returns true if it does.</summary>
    private bool TryAddModel(KeyModel model, ReadOnlySpan<KeyValuePair<Key, ItemTree>> added)
    {
        var free = _models.IndexOf(KeyModel.None, 1);
        if (free < 0 && _models.Count == ModelsMax) return false;

        // Most trials fail, and a sample shows that. It is taken from the end, because the models are taken from the start.
        var gainMin = 2 * model.ByteCount;
        var sampled = Math.Min(added.Length, SampledKeysMax);
        if (GainOf(model, added, from: added.Length - sampled) * added.Length / sampled < gainMin) return false;
        if (GainOf(model, added, from: 0) < gainMin) return false;

        var number = free < 0 ? _models.Count : free;
        if (free < 0) _models.Add(model);
        else _models[free] = model;
        for (var i = 0; i < added.Length; i++)
        {
            var saving = SavingOf(model, added[i]);
            if (saving > _choices[i].Saving) _choices[i] = (number, saving);
        }

        return true;
    }

    private int GainOf(KeyModel model, ReadOnlySpan<KeyValuePair<Key, ItemTree>> added, int from)
    {
        var gain = 0;
        for (var i = from; i < added.Length; i++) gain += Math.Max(0, SavingOf(model, added[i]) - _choices[i].Saving);
        return gain;
    }

    private static int SavingOf(KeyModel model, KeyValuePair<Key, ItemTree> entry) => model.Saving(entry.Key.Flat, LeafOf(entry.Value));
}
