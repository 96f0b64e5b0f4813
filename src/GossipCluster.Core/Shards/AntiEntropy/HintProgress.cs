namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>The hinted handoff of one node.</summary>
/// <param name="IsPaused">Whether an operator has paused it.</param>
/// <param name="Bytes">The approximate size of the hints.</param>
/// <param name="KeysDropped">Keys whose hints were dropped because of a limit, since the start.</param>
/// <param name="Refused">Writes that were refused because there was no room for hints, since the start.</param>
public sealed record HintProgress(bool IsPaused, long Bytes, long KeysDropped, long Refused)
{
    /// <summary>Adds the values of two shards.</summary>
    public static HintProgress operator +(HintProgress a, HintProgress b) =>
        new(a.IsPaused || b.IsPaused, a.Bytes + b.Bytes, a.KeysDropped + b.KeysDropped, a.Refused + b.Refused);
}
