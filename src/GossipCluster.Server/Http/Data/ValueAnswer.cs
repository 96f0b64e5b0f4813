using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Data;

/// <summary>The answer that shows the value of one key.</summary>
internal readonly record struct ValueAnswer(DataValue Value, RequestParameters Parameters, string? Token, BodyForm Form)
{
    public int Status { get; init; } = StatusCodes.Status200OK;

    public FullView? View { get; init; }

    /// <summary>Null if <see cref="Value"/> is the whole value.</summary>
    public PartPlace? Part { get; init; }

    /// <summary>A large value leaves the event loop and waits for memory. A refusal would hide that a write was applied.</summary>
    public async ValueTask<IResult> ShowAsync(HttpContext http, bool mayRefuse)
    {
        if (TypeJson.BytesOf(Value, DatatypeEndpoints.SmallBytesMax) <= DatatypeEndpoints.SmallBytesMax) return Show(http);
        await Task.Yield();
        if (!ReplyMemory.IsLarge(Value)) return Show(http);

        using var reserved = await ReplyMemory.OfProcess.ReserveAsync(http, Value, Parameters.Timeout);
        if (reserved is null && mayRefuse) return ReplyMemory.Busy;
        await (TypeJson.BytesOf(Value, int.MaxValue) > LongAnswer.BytesMin ? StreamAsync(http) : Show(http).ExecuteAsync(http));
        return Results.Empty;
    }

    private Answer Show(HttpContext http)
    {
        SetTag(http);
        var json = new JsonBuffer();
        Write(json);
        return Answer.Json(json, Status);
    }

    private async Task StreamAsync(HttpContext http)
    {
        SetTag(http);
        http.Response.StatusCode = Status;
        http.Response.ContentType = Negotiation.Json;
        using var json = new JsonBuffer();
        var answer = this;
        await LongAnswer.SendAsync(http, json, () => answer.Write(json));
    }

    /// <summary>The tag of a part would never match in a write.</summary>
    private void SetTag(HttpContext http)
    {
        if (Part is null) http.Response.Headers.ETag = Conditions.ETagOf(Value);
    }

    private void Write(JsonBuffer json)
    {
        var context = Parameters.IncludeContext && TypeJson.Of(Value.Type).HasContext ? Token : null;
        if (Form != BodyForm.Operation) TypeJson.WriteValue(json, Value, allVersions: false);
        else if (Part is { } part) WritePart(json, part);
        else if (View is { } full) full.WriteDatum(json, Value, context, Parameters.AllVersions);
        else TypeJson.WriteDatum(json, Value, context, Parameters.AllVersions);
    }

    private void WritePart(JsonBuffer json, PartPlace part)
    {
        json.Raw((byte)'{');
        if (View is { } full)
        {
            full.WriteMembers(json, Value, allVersions: false);
        }
        else
        {
            json.Name("type"u8).String(TypeJson.Of(Value.Type).Utf8).Name("value"u8);
            TypeJson.WriteValue(json, Value, allVersions: false);
        }

        json.Name("total"u8).Number(part.Total).Name("rank"u8).Number(part.Rank).Raw((byte)'}');
    }
}
