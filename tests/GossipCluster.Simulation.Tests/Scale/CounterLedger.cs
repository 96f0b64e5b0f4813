using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Simulation.Tests.Scale;

/// <summary>What the one client of a counter has been told. It sends one request at a time, so the bounds of the value are exact.</summary>
internal sealed class CounterLedger(Key key)
{
    private long _least;
    private long _most;

    public static long ValueOf(DataValue? value) => (long)((value as DataValue.Counter)?.Sum ?? 0);

    public void NoteAcknowledged()
    {
        _least++;
        _most++;
    }

    /// <summary>An increment has failed, but may have been applied.</summary>
    public void NoteUnknown() => _most++;

    /// <summary>A decision is linearizable, so no later value may be smaller.</summary>
    public void NoteDecided(DataValue? value)
    {
        NoteAcknowledged();
        Verify(value, "a decision");
        _least = ValueOf(value);
    }

    /// <summary>The value must count each acknowledged increment once.</summary>
    public void Verify(DataValue? value, string source)
    {
        var sum = ValueOf(value);
        Check.That(sum >= _least && sum <= _most, $"{key} is {sum} in {source}, but must be from {_least} to {_most}");
    }
}
