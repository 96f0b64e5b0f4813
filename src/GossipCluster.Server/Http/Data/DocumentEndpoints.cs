using GossipCluster.Core.Data.Items;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;

namespace GossipCluster.Node.Http.Data;

/// <summary>Serves documents as bare JSON. Only the bodies differ from those of <see cref="DatatypeEndpoints"/>.</summary>
internal sealed class DocumentEndpoints(StoreGateway gateway, DatatypeEndpoints datatypes)
{
    public const string Route = "/types/{type}/buckets/{bucket}/documents/{key}";

    private const string JsonPatch = "application/json-patch+json";

    private static readonly string[] DeleteParameters = ["w", "dw", "pw", "node_confirms", "regions", "n_val", "timeout"];
    private static readonly string[] WriteParameters = [.. DeleteParameters, "returnbody", "ttl"];

    private static readonly Refusal NoMergePatch = new(
        415, "content-type-not-supported", "JSON Patch is not supported. Send a merge patch (RFC 7396) as application/merge-patch+json.");

    public void Map(IEndpointRouteBuilder data)
    {
        data.MapRead(Route, GetAsync).WithQuery("r", "pr", "regions", "n_val", "context", "read_repair", "timeout");
        data.MapPut(Route, (Delegate)PutAsync).WithConditions().WithQuery(WriteParameters)
            .WithExamples(("an order", """{"customer":"ann","lines":[{"item":"tea","price":3.50}],"note":"ring twice"}"""));
        data.MapPatch(Route, (Delegate)PatchAsync).WithConditions().WithQuery(WriteParameters)
            .WithExamples(("set one member and remove another", """{"address":{"zip":"123"},"note":null}"""));
        data.MapDelete(Route, (Delegate)DeleteAsync).WithConditions().WithQuery(DeleteParameters);
    }

    /// <summary>Read a document</summary>
    /// <remarks>Returns the JSON object, with its members in the order of their names. `ETag` identifies it, for `If-Match`.</remarks>
    internal Task<IResult> GetAsync(HttpContext http) => RefuseOtherType(http) is { } refusal
        ? Task.FromResult<IResult>(refusal)
        : datatypes.ReadKeyAsync(http, BodyForm.Document);

    /// <summary>Set a whole document</summary>
    /// <remarks>The body is a JSON object. With `If-None-Match: *`, the request only creates the document.</remarks>
    internal Task<IResult> PutAsync(HttpContext http) => WriteAsync(http, BodyForm.Document);

    /// <summary>Change some members of a document</summary>
    /// <remarks>
    /// The body is a merge patch (RFC 7396): `null` removes a member, and objects are merged. A missing document is created. To increment
    /// or append, send an operation to the address with `datatypes`.
    /// </remarks>
    internal Task<IResult> PatchAsync(HttpContext http) =>
        http.Request.ContentType?.StartsWith(JsonPatch, StringComparison.OrdinalIgnoreCase) == true
            ? Task.FromResult<IResult>(NoMergePatch)
            : WriteAsync(http, BodyForm.MergePatch);

    /// <summary>Delete a document</summary>
    /// <remarks>The delete wins over concurrent changes of single members.</remarks>
    internal Task<IResult> DeleteAsync(HttpContext http) => RefuseOtherType(http) is { } refusal
        ? Task.FromResult<IResult>(refusal)
        : datatypes.DeleteAsync(http);

    private Task<IResult> WriteAsync(HttpContext http, BodyForm form) => RefuseOtherType(http) is { } refusal
        ? Task.FromResult<IResult>(refusal)
        : datatypes.WriteKeyAsync(http, RequestPath.Of(http).Key, location: null, form);

    private Refusal? RefuseOtherType(HttpContext http)
    {
        var path = RequestPath.Of(http);
        if (gateway.Resolve(path.Type, path.Bucket, out var place) is { } unknown) return unknown;
        if (place.Type.DataType == DataType.Document) return null;

        var sentence = $"The bucket type '{path.Type}' has the data type {TypeJson.Of(place.Type.DataType).Name}, not document.";
        return new Refusal(400, "not-documents", sentence);
    }
}
