using GossipCluster.Core.Shards.Operations;
using GossipCluster.Core.Wire;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Data;

/// <summary>Sends the lines for the parts of a backup or a snapshot.</summary>
internal static partial class ExportSender
{
    // The value of a very large key takes its size again. So these keys take turns, over all exports of the process.
    private static readonly SemaphoreSlim Turn = new(1);

    /// <summary>Ends an export after <see cref="TrySendAsync"/> has failed. An answer that has begun lacks its last line.</summary>
    public static IResult NoMemory(HttpContext http, ExportPart part)
    {
        var sentence = $"This node has too little free memory to export a key of {part.LargeKeyBytes >> 20} MiB. Give it more memory.";
        if (http.RequestServices?.GetService<ILoggerFactory>() is { } logs) Say(logs.CreateLogger("GossipCluster.Node"), sentence);
        return http.Response.HasStarted ? Results.Empty : Refusal.Unavailable(sentence);
    }

    /// <summary>False if there is no memory for the value of its key.</summary>
    /// <param name="http">The request.</param>
    /// <param name="part">The part.</param>
    /// <param name="json">Is empty afterwards.</param>
    /// <param name="write">Writes the lines of the part into that buffer.</param>
    public static async Task<bool> TrySendAsync(HttpContext http, ExportPart part, JsonBuffer json, Action write)
    {
        if (part.LargeKeyBytes <= LongAnswer.BytesMin)
        {
            write();
            await http.Response.BodyWriter.WriteAsync(json.Written, http.RequestAborted);
            json.Clear();
            return true;
        }

        await Turn.WaitAsync(http.RequestAborted);
        try
        {
            if (!LargeBytes.HasRoomFor(part.LargeKeyBytes, copies: 1)) return false;

            await LongAnswer.SendAsync(http, json, write);
            return true;
        }
        finally
        {
            Turn.Release();
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Sentence}")]
    private static partial void Say(ILogger log, string sentence);
}
