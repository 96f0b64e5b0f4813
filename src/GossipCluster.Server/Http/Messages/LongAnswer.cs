using GossipCluster.Core.Wire;

namespace GossipCluster.Node.Http.Messages;

/// <summary>Sends JSON while it is written, so that no buffer has to hold a very large value.</summary>
internal static class LongAnswer
{
    /// <summary>A shorter answer is built whole, so that it has a length and can be compressed.</summary>
    public static long BytesMin => LargeBytes.AtOnceMax;

    /// <summary>Writes into the buffer, and sends all that it has. The status and the headers must be set.</summary>
    /// <remarks>The writers of values cannot wait for a slow client, so they get a thread of their own.</remarks>
    public static async Task SendAsync(HttpContext http, JsonBuffer json, Action write)
    {
        json.Drain = bytes => http.Response.BodyWriter.WriteAsync(bytes, http.RequestAborted).AsTask().GetAwaiter().GetResult();
        try
        {
            await Task.Factory.StartNew(write, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
        finally
        {
            json.Drain = null;
        }

        await http.Response.BodyWriter.WriteAsync(json.Written, http.RequestAborted);
        json.Clear();
    }
}
