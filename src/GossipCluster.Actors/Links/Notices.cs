using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Links;

/// <summary>The newest <see cref="LinkProtocol.Post"/> of each kind.</summary>
internal sealed class Notices
{
    private readonly SortedDictionary<MessageKind, ReadOnlyMemory<byte>> _newest = [];

    /// <summary>Grows with each notice; 0 while there is none.</summary>
    public long Version { get; private set; }

    /// <summary>All notices as a <see cref="MessageRun"/>.</summary>
    public byte[] Bytes { get; private set; } = [];

    public void Add(LinkProtocol.Post notice)
    {
        _newest[notice.Kind] = notice.Body;
        var run = new WireWriter();
        foreach (var (kind, body) in _newest) MessageRun.Write(run, kind, body.Span);
        Bytes = run.ToArray();
        Version++;
    }
}
