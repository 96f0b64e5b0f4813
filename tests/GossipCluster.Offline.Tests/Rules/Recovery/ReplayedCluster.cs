using System.Net.Http.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Offline.Tests.Rules.Recovery;

/// <summary>Imitates restores for a node in memory. It replays the uploads before a backup in a new bucket, and adds the eras.</summary>
internal sealed class ReplayedCluster(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private List<JsonObject> _uploads = [];
    private string _endpoint = "";
    private ulong _era;

    /// <summary>True if the endpoint does, so that its answer is passed on.</summary>
    public bool RefusesExtendedSteps { get; set; }

    public JsonObject[] Backup() => [.. _uploads];

    public async Task RestoreAsync(JsonObject[] backup)
    {
        _era++;
        _uploads = [];
        foreach (var upload in backup) await ServeAsync(upload);
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        _endpoint = request.RequestUri!.GetLeftPart(UriPartial.Path);
        var body = JsonNode.Parse(await request.Content!.ReadAsStringAsync(cancellationToken))!.AsObject();
        if (RefusesExtendedSteps && body.ContainsKey("extended")) return await base.SendAsync(request, cancellationToken);

        var isOfOtherEra = body.ContainsKey("mark") && Convert.ToUInt64((string?)body["era"], 16) != _era;
        var reply = isOfOtherEra ? await MarkOfAsync(body) : await ServeAsync(body);
        reply["era"] = $"{_era:x16}";
        reply["mark"] = (string?)(body["mark"] ?? reply["mark"]);
        return Link.Answer(200, reply.ToJsonString());
    }

    private async Task<JsonObject> ServeAsync(JsonObject request)
    {
        if (request.ContainsKey("changes")) _uploads.Add(request);

        var passed = request.DeepClone().AsObject();
        passed.Remove("era");
        if (passed.ContainsKey("mark")) passed["mark"] = (string?)(await MarkOfAsync(request))["mark"];
        return await PostAsync(passed);
    }

    private Task<JsonObject> MarkOfAsync(JsonObject request) =>
        PostAsync(new() { ["version"] = (int?)request["version"], ["device"] = (string?)request["device"] });

    private async Task<JsonObject> PostAsync(JsonObject body)
    {
        var cancel = TestContext.Current.CancellationToken;
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{_endpoint}?bucket=shop{(_era == 0 ? "" : _era)}");
        request.Content = JsonContent.Create(body);
        using var response = await base.SendAsync(request, cancel);
        var text = await response.Content.ReadAsStringAsync(cancel);
        Assert.True(response.IsSuccessStatusCode, text);
        return JsonNode.Parse(text)!.AsObject();
    }
}
