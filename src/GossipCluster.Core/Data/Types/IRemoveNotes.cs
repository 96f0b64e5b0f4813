using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Types;

/// <summary>Records the removes of one write in the <see cref="OwnNotes"/> of a type. <see cref="RemoveStaging"/> calls it.</summary>
public interface IRemoveNotes
{
    /// <summary>True if an item must be superseded although a note already hides it.</summary>
    bool TakesHidden(in ItemView item);

    /// <summary>True for an item that only records an earlier remove. It stays.</summary>
    bool Spares(in ItemView item);

    /// <summary>Records an item that is being superseded. Returns false to leave it to the common notes.</summary>
    bool TryTake(in ItemView item);

    /// <summary>All items at one place were passed to <see cref="TryTake"/>.</summary>
    void End();

    /// <summary>Nothing replaces what was removed at this place.</summary>
    void NoteRemoval();
}
