using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Membership;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Links;

/// <summary>The time of day of a node, as <see cref="ClockAgreement"/> decides it. Any thread may read it; the links set it.</summary>
/// <remarks>
/// <code>
/// message := machine:signed used:signed age:varint passed:varint
/// </code>
/// All are microseconds. The first two are offsets to the sender's monotonic clock. The age is 1 + the time since the confirmation, or 0.
/// </remarks>
/// <param name="machine">The clock of the machine.</param>
public sealed class ClusterClock(TimeProvider machine) : TimeProvider
{
    internal const int MessageBytesMax = 48;

    // About 8,000 years. Every sum of two such times fits into a TimeSpan.
    private const long MicrosecondsMax = 1L << 58;

    private readonly ClockAgreement _agreement = new();
    private volatile Setting? _setting;
    private long _passedTicks;

    /// <summary>How far the machine's clock is ahead, while the node does not use it; otherwise null.</summary>
    public TimeSpan? MachineAhead => _setting is { TrustsMachine: false, Reading: var reading } ? reading.Machine - reading.Used : null;

    /// <summary>True if a majority of the members has agreed with the time since the process started.</summary>
    internal bool IsConfirmed => _setting?.Reading.ConfirmedAt is not null;

    /// <summary>The time of day. A jump of the machine's clock does not show until the links have judged it.</summary>
    public override DateTimeOffset GetUtcNow()
    {
        var now = machine.GetUtcNow();
        if (_setting is not { } setting) return now;
        var expected = DateTimeOffset.UnixEpoch + (setting.Reading.Used + NodeClock.Now);
        return setting.TrustsMachine && (now - expected).Duration() <= ClockAgreement.Tolerance ? now : expected;
    }

    /// <summary>Returns true if <see cref="MachineAhead"/> has become null, or has ceased to be.</summary>
    internal bool Judge(NodeName self, IReadOnlyCollection<NodeName> members)
    {
        var wasTrusted = _agreement.TrustsMachine;
        var now = NodeClock.Now;
        _agreement.Passed = TimeSpan.FromTicks(Volatile.Read(ref _passedTicks));
        var reading = _agreement.Judge(self, machine.GetUtcNow() - DateTimeOffset.UnixEpoch - now, members, now);
        _setting = new Setting(reading, _agreement.TrustsMachine);
        return wasTrusted != _agreement.TrustsMachine;
    }

    /// <summary>Takes the last confirmed time that the disk has.</summary>
    internal void NotePassed(TimeSpan since1970) => Volatile.Write(ref _passedTicks, since1970.Ticks);

    internal void Forget(NodeName peer) => _agreement.Forget(peer);

    /// <summary>Appends the reading of this node to a frame that is sent now.</summary>
    internal void WriteTo(WireWriter frame, TimeSpan now)
    {
        if (_agreement.Own is not { } own) return;
        var message = new WireWriter(MessageBytesMax);
        message.WriteSigned(own.Machine.Ticks / TimeSpan.TicksPerMicrosecond);
        message.WriteSigned(own.Used.Ticks / TimeSpan.TicksPerMicrosecond);
        message.WriteVarint(own.ConfirmedAt is { } at ? 1 + (ulong)(Math.Max(0, (now - at).Ticks) / TimeSpan.TicksPerMicrosecond) : 0);
        message.WriteVarint(own.ConfirmedAt is null ? (ulong)(own.Passed.Ticks / TimeSpan.TicksPerMicrosecond) : 0);
        MessageRun.Write(frame, MessageKind.Clock, message.Written);
    }

    /// <summary>Takes the reading of a peer. Its frame was sent between <see cref="FrameHead.SentAtThere"/> and now.</summary>
    internal void Receive(in FrameHead head, ReadOnlySpan<byte> message, TimeSpan now)
    {
        var reader = new WireReader(message);
        var theirMachine = ReadTime(reader.ReadSigned());
        var theirUsed = ReadTime(reader.ReadSigned());
        var age = reader.ReadLong();
        var passed = ReadTime(reader.ReadLong());
        if (reader.Failed || head.SentAtThere <= TimeSpan.Zero || head.SentAtThere > now) return;

        var error = (now - head.SentAtThere) / 2;
        var theirsAhead = head.SentAt - (head.SentAtThere + error);
        var confirmedAt = age == 0 ? (TimeSpan?)null : head.SentAtThere - ReadTime(age);
        var reading = new ClockReading(theirMachine + theirsAhead, theirUsed + theirsAhead, confirmedAt, error) { Passed = passed };
        _agreement.Receive(head.From, reading);
    }

    private static TimeSpan ReadTime(long microseconds) =>
        TimeSpan.FromMicroseconds(Math.Clamp(microseconds, -MicrosecondsMax, MicrosecondsMax));

    private sealed record Setting(ClockReading Reading, bool TrustsMachine);
}
