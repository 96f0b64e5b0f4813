using System.Diagnostics;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>Passes events to <see cref="NodeStart"/>, and carries out its effects.</summary>
internal sealed class StartRunner(MetadataParts parts, EventStream events)
{
    // Akka.Remote keeps only the text of the socket's error.
    private static readonly string ConnectionRefused = new SocketException((int)SocketError.ConnectionRefused).Message;

    private readonly NodeStart _start = parts.Start;
    private readonly ClusterDirectory _directory = parts.Directory;

    private bool IsAlone => parts.Peers.Reachable.Count == 0;

    public void Continue()
    {
        Run(_start.Next(parts.Table, IsAlone, parts.Now));
        _directory.HadName |= _start.HasName;
        if (_directory.WaitingFor == _start.WaitingFor) return;

        _directory.WaitingFor = _start.WaitingFor;
        events.Publish(new MetadataProtocol.WaitChanged());
    }

    public void Saved(MetadataEntry entry) => ContinueIf(_start.Saved(entry));

    public void SeedAnswered(Address seed, MetadataEnvelope answer)
    {
        var isLevel = _directory.View.IsRingKnown
            && answer.Message is MetadataMessage.Digest digest && digest.Table == parts.Table.Durable.Digest;
        ContinueIf(_start.SeedAnswered(seed, answer.KnowsCluster, isLevel));
    }

    public void HolderAnswered(Address address) => ContinueIf(_start.HolderAnswered(address));

    /// <summary>Other errors, such as a handshake timeout, also come from a process that runs.</summary>
    public void AddressFailed(Address address, Exception cause) =>
        ContinueIf(cause.ToString().Contains(ConnectionRefused, StringComparison.Ordinal) && _start.HolderIsGone(address));

    public void LostAllPeers()
    {
        _start.LostAllPeers();
        Continue();
    }

    /// <summary>Looks in a message without a link for signs that another process has the name of this node.</summary>
    public void CheckName(MetadataEnvelope envelope, Address sender)
    {
        if (envelope.Message is MetadataMessage.NameInUse used && Address.TryParse(used.Holder, out var rival))
            Run(_start.RivalReported(rival, IsAlone));
        if (envelope.From != parts.Node.Name) return;
        Run(_start.RivalAnswered(sender, IsAlone));
        HolderAnswered(sender);
    }

    public void Refuse(string sentence) => Run(_start.Refuse(sentence));

    private void ContinueIf(bool mustContinue)
    {
        if (mustContinue) Continue();
    }

    private void Run(IReadOnlyList<StartEffect> effects)
    {
        foreach (var effect in effects) Run(effect);
    }

    private void Run(StartEffect effect)
    {
        switch (effect)
        {
            case StartEffect.Stage stage:
                parts.Writer.Stage(stage.Entry);
                break;
            case StartEffect.Offer offer:
                parts.Sender.Contact(offer.Member, offer.Entries);
                break;
            case StartEffect.Ask ask:
                parts.Sender.Ask(ask.Address);
                break;
            case StartEffect.TryAgain again:
                parts.Timers.ContinueStartAfter(again.Wait);
                break;
            case StartEffect.ShowRing:
                var before = _directory.View;
                _directory.ShowRing(_start.MayShowRing);
                parts.Subscribers.ShowView(before);
                break;
            case StartEffect.NoteEntered:
                _directory.IsNew = false;
                _directory.WasMember = true;
                parts.Writer.WriteIsNew(false);
                break;
            case StartEffect.Refuse refuse:
                _directory.WaitingFor = refuse.Sentence;
                parts.Timers.CancelAll();
                events.Publish(new MetadataProtocol.ClusterMismatch(refuse.Sentence));
                break;
            case StartEffect.Log { IsWarning: true } line:
                parts.Log.Warning(line.Format, line.Arguments);
                break;
            case StartEffect.Log line:
                parts.Log.Info(line.Format, line.Arguments);
                break;
            default:
                throw new UnreachableException($"No code for effect {effect.GetType().Name}.");
        }
    }
}
