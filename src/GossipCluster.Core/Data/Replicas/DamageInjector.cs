using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Damages a replica on purpose, to test that audits detect it. In a node, only the settings for tests enable it.</summary>
internal static class DamageInjector
{
    /// <summary>Damages the items of a key without changing the clock, the log, the hash tree or the disk, as bad memory would.</summary>
    /// <returns>False if the key has nothing that can be damaged in this way.</returns>
    public static bool Spoil(Replica replica, Key key, DamageKind kind)
    {
        var tree = replica.Durable.TreeOf(key);
        Thaw(replica, key);
        var editor = new KeyEditor().Start(tree, Slicer.Unlimited);
        foreach (ref readonly var item in tree)
        {
            if (kind == DamageKind.Resurrect || (kind == DamageKind.FlipPayload && item.StoredPayload.IsEmpty)) continue;
            editor.Add(ItemEdit.Drop(item));

            // Flips the lowest bit of the last byte, because nearly every payload is still readable after that.
            if (kind == DamageKind.FlipPayload && item.StoredPayload.Span is [.. var rest, var last])
                editor.Add(ItemEdit.Add(item.PathMemory, item.Slot, item.Counter, (byte[])[.. rest, (byte)(last ^ 1)]));
            if (kind != DamageKind.LoseKey) break;
        }

        if (editor.HasEdits) replica.Durable.Put(key, editor.Apply());
        return editor.HasEdits;
    }

    /// <summary>Restores the items of a former <see cref="Replica.StateOf"/>, as a bug in a join would. False if it had none.</summary>
    public static bool Resurrect(Replica replica, Key key, Record state)
    {
        if (!KeyStates.TryRead(state.Bytes, replica.Table, out var read, out _) || read.Entries[0].Items.IsEmpty) return false;
        Thaw(replica, key);
        replica.Durable.Put(key, read.Entries[0].Items);
        return true;
    }

    /// <summary>Stages a record with the items in memory, if they can be read, so that their damage survives a restart.</summary>
    public static void StageAsIs(Replica replica, Key key)
    {
        replica.Pending.RequireOpen();
        if (replica.Repairs.Of(key, [replica.StateOf(key)], Slicer.Unlimited).GetResult() is { } record)
            replica.Pending.Gathering.Add(record);
    }

    private static void Thaw(Replica replica, Key key)
    {
        if (!replica.Durable.EntryOf(key).IsCold) return;

        replica.Views.Keep(key);
        replica.Durable.Thaw(key, replica.Durable.TreeOf(key));
    }
}

/// <summary>The kind of damage that a test does to a key.</summary>
public enum DamageKind
{
    /// <summary>One item is lost.</summary>
    LoseItem,

    /// <summary>All items are lost, and with them the key.</summary>
    LoseKey,

    /// <summary>One bit of a payload is flipped.</summary>
    FlipPayload,

    /// <summary>Superseded or deleted items are live again.</summary>
    Resurrect,
}
