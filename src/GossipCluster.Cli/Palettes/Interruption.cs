using System.Runtime.InteropServices;

namespace GossipCluster.Cli.Palettes;

/// <summary>Runs long work so that it cleans up and says how far it came, if it fails or a signal ends it.</summary>
internal static class Interruption
{
    // Work that hangs, for example on a full pipe, must not keep the process alive.
    private static readonly TimeSpan CleanUpTimeMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SignalTime = TimeSpan.FromSeconds(1);
    private static readonly PosixSignal[] Signals = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP];

    /// <summary>Returns the exit code of the work.</summary>
    /// <param name="output">Gets the state.</param>
    /// <param name="state">Says what is done and what to do; null while nothing has changed.</param>
    /// <param name="work">The work.</param>
    /// <param name="cancel">Ends the work like a signal.</param>
    public static async Task<int> RunAsync(
        ICommandOutput output, Func<string?> state, Func<CancellationToken, Task<int>> work, CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var ended = new TaskCompletionSource();
        var registrations = Array.ConvertAll(Signals, signal => PosixSignalRegistration.Create(signal, _ => Stop()));
        try
        {
            return await work(stop.Token);
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            SayInterrupted();
            ended.TrySetResult();

            // The signal ends the process, because a script goes on after a mere exit code. Only the shell of gossip outlives it.
            if (!cancel.IsCancellationRequested) await Task.Delay(SignalTime, CancellationToken.None);
            return ExitCode.Interrupted;
        }
        catch (Exception) when (state() is not null)
        {
            output.Progress(state()!);
            throw;
        }
        finally
        {
            foreach (var registration in registrations) registration.Dispose();
            ended.TrySetResult();
        }

        void Stop()
        {
            _ = stop.CancelAsync();
            if (!ended.Task.Wait(CleanUpTimeMax, CancellationToken.None)) SayInterrupted();
        }

        void SayInterrupted() => output.Progress($"Interrupted. {state() ?? "Nothing was changed."}");
    }
}
