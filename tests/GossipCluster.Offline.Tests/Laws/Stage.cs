using GossipCluster.Client;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>The cluster and the device on which histories run, and the count of their calls.</summary>
/// <param name="store">It has the types <see cref="Plain"/> and <see cref="Atomic"/>, each with the index of keys.</param>
/// <param name="openDevice">Opens a new device for <see cref="Atomic"/>.</param>
/// <param name="office">The endpoint of those devices.</param>
/// <param name="cancel">Ends the test.</param>
internal sealed class Stage(
    IGossipCluster store, Func<OfflineOptions, Task<OfflineCopy>> openDevice, Office office, CancellationToken cancel)
{
    public const string Plain = "documents";
    public const string Atomic = "shops";

    private readonly Dictionary<bool, OfflineCopy> _devices = [];
    private int _names;

    public CancellationToken Cancel => cancel;

    public Office Office => office;

    public int CallCount { get; set; }

    /// <summary>The causes of the calls that have thrown although the same C# works in memory.</summary>
    public List<string> Refusals { get; } = [];

    public string NewName()
    {
        _names++;
        return FormattableString.Invariant($"n{_names}");
    }

    /// <summary>Options are copied and studied at their first use, so the result is kept for each class.</summary>
    public DocumentType Documents(string type, GeneratedClass generated, bool usesReflection)
    {
        var documents = new DocumentType(store, type);
        return usesReflection ? generated.WithReflection(type, documents) : documents.With(generated.Context);
    }

    /// <summary>The same device until <see cref="CloseDevicesAsync"/>.</summary>
    public async Task<OfflineCopy> DeviceAsync(GeneratedClass generated, bool usesReflection)
    {
        if (_devices.TryGetValue(usesReflection, out var open)) return open;

        _devices[usesReflection] = await openDevice(new OfflineOptions
        {
            SyncsInBackground = false,
            JsonOptions = usesReflection ? generated.Reflection : null,
            JsonContext = usesReflection ? null : generated.Context,
        });
        return _devices[usesReflection];
    }

    public async Task CloseDevicesAsync()
    {
        foreach (var device in _devices.Values) await device.DisposeAsync();
        _devices.Clear();
    }

    /// <summary>Creates a bucket type with the unique index of a class. Null if it has none, or if that is refused.</summary>
    public async Task<string?> DeclareUniqueAsync<T, TOlder>(GeneratedClass<T, TOlder> generated)
        where T : class
        where TOlder : class
    {
        if (generated.Unique.Count == 0) return null;

        var name = NewName();
        await store.CreateAtomicTypeAsync(name, "document", cancel);
        var documents = Documents(name, generated, usesReflection: false);
        await documents.AddKeyIndexAsync(cancel);
        CallCount++;
        try
        {
            await documents.AddIndexAsync(DocumentIndex.On([.. generated.Unique]).Unique(), cancel);
            return name;
        }
        catch (NotSupportedException refused)
        {
            Refusals.Add(refused.Message);
            return null;
        }
    }
}
