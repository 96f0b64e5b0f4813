using System.Diagnostics.Metrics;
using System.Reflection;
using GossipCluster.Tests;
using Xunit.v3;

[assembly: NoPartRestarts]

namespace GossipCluster.Tests;

/// <summary>Fails a test during which a node in this process restarts a part. That includes the nodes inside applications.</summary>
/// <remarks>These nodes share one counter, so a test that overlaps with a <see cref="PartsMayFailAttribute"/> is not checked.</remarks>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class NoPartRestartsAttribute : BeforeAfterTestAttribute
{
    private const string Counter = "gossipcluster.node.part.restarts";

    private static readonly Lock Turn = new();
    private static readonly Dictionary<string, long> RestartsAtStart = new(StringComparer.Ordinal);
    private static readonly MeterListener Listener = Listen();
    private static long _restarts;
    private static int _failingOnPurpose;

    public override void Before(MethodInfo methodUnderTest, IXunitTest test)
    {
        lock (Turn)
        {
            if (FailsOnPurpose(test)) _failingOnPurpose++;
            if (_failingOnPurpose > 0) RestartsAtStart.Clear();
            else RestartsAtStart[test.UniqueID] = CountRestarts();
        }
    }

    public override void After(MethodInfo methodUnderTest, IXunitTest test)
    {
        lock (Turn)
        {
            if (FailsOnPurpose(test)) _failingOnPurpose--;
            if (!RestartsAtStart.Remove(test.UniqueID, out var before) || CountRestarts() == before) return;
        }

        Xunit.Assert.Fail("A part of a node failed and restarted. The node belongs to this test, or to one that ran beside it.");
    }

    private static bool FailsOnPurpose(IXunitTest test) => test.TestCase.TestClass.Class.IsDefined(typeof(PartsMayFailAttribute));

    private static long CountRestarts()
    {
        Listener.RecordObservableInstruments();
        return _restarts;
    }

    private static MeterListener Listen()
    {
        var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == Counter) listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, restarts, _, _) => _restarts = restarts);
        listener.Start();
        return listener;
    }
}
