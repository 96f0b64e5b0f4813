using System.Diagnostics.Metrics;
using System.Reflection;
using System.Runtime.ExceptionServices;

namespace GossipCluster.Node.Telemetry;

/// <summary>Keeps the runtime's metric <c>dotnet.exceptions</c> from ending the process when the heap is full.</summary>
/// <remarks>
/// The first <see cref="MeterListener"/> of a process adds a handler to <see cref="AppDomain.FirstChanceException"/>, and the runtime ends
/// the process if such a handler fails. With a full heap, this one fails in two ways. The runtime has no room for the argument and passes
/// null (dotnet/runtime#123590), which ends with "PAL_SEHException". Or a listener has no room for a new series, which ends with
/// "Internal CLR error (0x80131506)".
/// </remarks>
internal static class ExceptionCounter
{
    private static readonly Lock Gate = new();

    /// <summary>The handlers of the process. No public member returns them, and a handler can only be removed by its delegate.</summary>
    public static EventHandler<FirstChanceExceptionEventArgs>? Handlers =>
        typeof(AppContext).GetField(nameof(AppDomain.FirstChanceException), BindingFlags.NonPublic | BindingFlags.Static)?.GetValue(null)
            as EventHandler<FirstChanceExceptionEventArgs>;

    /// <summary>Wraps the runtime's handler, unless that is done. The handlers of an application stay as they are.</summary>
    public static void Guard()
    {
        // Makes the runtime add its handler now.
        new MeterListener().Dispose();

        lock (Gate)
        {
            foreach (var handler in Delegate.EnumerateInvocationList(Handlers))
            {
                if (handler.Method.Module != typeof(MeterListener).Module) continue;

                AppDomain.CurrentDomain.FirstChanceException -= handler;
                AppDomain.CurrentDomain.FirstChanceException += (sender, thrown) => Count(handler, sender, thrown);
            }
        }
    }

    private static void Count(EventHandler<FirstChanceExceptionEventArgs> handler, object? sender, FirstChanceExceptionEventArgs? thrown)
    {
        if (thrown is null) return;

        try
        {
            handler(sender, thrown);
        }
        catch (OutOfMemoryException)
        {
            // Only a count is lost. The exception itself goes on to the code that catches it.
        }
    }
}
