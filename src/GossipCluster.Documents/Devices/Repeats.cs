using GossipCluster.Core.Slicing;

namespace GossipCluster.Documents.Devices;

/// <summary>The lines of a device's changes that have taken effect through a repeat, by the device or by its application.</summary>
internal sealed class Repeats(DeviceRoster roster, DeviceName device, MarkEditor mark)
{
    private readonly HashSet<ulong> _done = [.. roster.RepeatsOf(device)];
    private readonly List<ulong> _added = [];

    public bool Has(ulong first) => _done.Contains(first);

    public bool HasAnyOf(DeviceChange change) => HasFirstOf(change) || change.Replaces.Any(Has);

    public bool HasAllOf(DeviceChange change) => HasFirstOf(change) && change.Replaces.All(Has);

    /// <summary>Takes an applied change.</summary>
    public void Add(DeviceChange change)
    {
        if (change.Repeats is { } first) _added.AddRange(change.Replaces.Prepend(first.Id).Where(_done.Add));
    }

    public async Sliced Store()
    {
        if (_added.Count > 0) await roster.StoreRepeats(device, roster.RepeatsOf(device).Concat(_added));
    }

    private bool HasFirstOf(DeviceChange change) => change.Repeats is { } first ? Has(first.Id) || mark.IsApplied(first) : Has(change.Id);
}
