using GossipCluster.Core.Slicing;

namespace GossipCluster.Documents.Devices;

/// <summary>The lines of a device's changes that have taken effect through a repeat, by the device or by its application.</summary>
internal sealed class Repeats(DeviceRoster roster, DeviceName device, MarkEditor mark)
{
    private static readonly ChangeRefusal OutOfOrder = new(
        "out-of-order",
        "An earlier change of the device assigns the same member, or has the other steps of this one. Resolve or drop that one first.");

    private readonly HashSet<ulong> _done = [.. roster.RepeatsOf(device)];
    private readonly List<ulong> _added = [];

    public bool Has(ulong first) => _done.Contains(first);

    public bool HasAnyOf(DeviceChange change) => change.Repeats is null ? Has(change.Id) : change.Lines.Any(Has);

    public bool HasAllOf(DeviceChange change) => change.Repeats is null ? Has(change.Id) : change.Lines.All(Has);

    /// <summary>Null if all lines that must come before a change have taken effect.</summary>
    public ChangeRefusal? RefuseEarly(DeviceChange change) => change.Behind.All(Has) ? null : OutOfOrder;

    /// <summary>Takes an applied change.</summary>
    public void Add(DeviceChange change) => _added.AddRange(change.Lines.Select(first => first.Id).Where(_done.Add));

    public async Sliced Store()
    {
        if (_added.Count > 0) await roster.StoreRepeats(device, roster.RepeatsOf(device).Concat(_added));
    }

    private bool Has(RepeatedChange first) => Has(first.Id) || mark.IsApplied(first);
}
