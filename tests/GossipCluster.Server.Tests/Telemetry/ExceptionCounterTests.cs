using System.Diagnostics.Metrics;
using GossipCluster.Node.Http;
using GossipCluster.Node.Tests.Http;
using GossipCluster.Node.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace GossipCluster.Node.Tests.Telemetry;

/// <summary>What the runtime's handler for exceptions meets when the heap is full, in a process with the services of a node.</summary>
public sealed class ExceptionCounterTests
{
    public ExceptionCounterTests() => new ServiceCollection().AddGossipClusterHttp(MemoryNode.Options);

    [Fact]
    public void An_exception_is_counted_once_however_many_nodes_start()
    {
        ExceptionCounter.Guard();
        var count = 0;

        ThrowAndCatch(whenCounted: () => count++);

        Assert.Equal(1, count);
    }

    [Fact]
    public void An_exception_is_caught_although_a_listener_has_no_room_to_count_it()
    {
        var hasFailed = false;

        // Without the guard, the process of the tests ends here.
        ThrowAndCatch(whenCounted: () =>
        {
            hasFailed = true;
#pragma warning disable MA0012 // It stands for the exception of the runtime.
            throw new InsufficientMemoryException();
#pragma warning restore MA0012
        });

        Assert.True(hasFailed);
    }

    [Fact]
    public void The_runtime_may_have_no_room_for_the_argument_of_the_handler()
    {
        var handlers = ExceptionCounter.Handlers;

        Assert.NotNull(handlers);
        Assert.Null(Record.Exception(() => handlers(AppDomain.CurrentDomain, null!)));
    }

    // On a new thread, because the runtime stops counting on a thread on which its handler has failed.
    private static void ThrowAndCatch(Action whenCounted)
    {
        var thread = new Thread(() => Record.Exception(() => int.Parse("no number", provider: null)));
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "dotnet.exceptions") listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, _, _, _) =>
        {
            if (Thread.CurrentThread == thread) whenCounted();
        });
        listener.Start();

        thread.Start();
        thread.Join();
    }
}
