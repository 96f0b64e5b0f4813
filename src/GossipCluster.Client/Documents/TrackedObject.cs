using System.Text.Json;
using GossipCluster.Client.Differences;

namespace GossipCluster.Client;

/// <summary>The object of a document, with what it was like before the application got it.</summary>
internal sealed class TrackedObject<T>
    where T : class
{
    private readonly JsonElement _stored;
    private readonly DocumentJson _json;
    private readonly Snapshot _before;

    /// <summary>Reads the stored document, or else copies the initial object. Errors name the <paramref name="place"/>.</summary>
    public TrackedObject(JsonElement? stored, T? initial, DocumentJson json, string place)
    {
        _stored = stored.GetValueOrDefault();
        _json = json;
        Value = json.Read<T>(stored ?? json.WriteElement(initial!), place);
        _before = SnapshotOf(Value);
        _before.Freeze();
    }

    public T Value { get; }

    public DocumentDifference DifferenceTo(T edited) => new(_stored, _before, SnapshotOf(edited));

    private Snapshot SnapshotOf(T document) =>
        new(_json.WriteElement(document), document, ClassShape.Of(_json, _json.ContractOf(typeof(T))));
}
