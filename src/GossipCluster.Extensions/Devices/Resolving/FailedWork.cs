using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Json.Devices;
using GossipCluster.Json.Devices.Requests;
using GossipCluster.Json.Edits;
using GossipCluster.Extensions.Devices;

namespace GossipCluster.Extensions;

/// <summary>A refused change that the application can resolve in the name of its device, now or later.</summary>
/// <remarks>
/// Of all resolutions, and all repeats by the device, only one takes effect. The others return false. So does a second attempt after a
/// lost answer. The device then takes the change out of its failed ones.
/// </remarks>
public sealed class FailedWork
{
    private const int AttemptsMax = 8;

    private readonly ReportedWork _work;
    private readonly DocumentType _documents;
    private readonly List<ReportedDocument> _reported;

    /// <exception cref="JsonException">The work is damaged.</exception>
    internal FailedWork(ReportedWork work, DocumentType documents)
    {
        List<OfflineStep> steps = [];
        var malformed = new StepReader(steps, isExtended: true).Read(Encoding.UTF8.GetBytes(work.Operations));
        if (malformed is not null) throw new JsonException(malformed.Message);
        if (steps.Exists(step => step.Kind == OfflineStepKind.Patch)) throw new JsonException("A merge patch cannot be resolved.");

        _work = work;
        _documents = documents;
        _reported = ResolutionDraft.DocumentsOf(work);
        Keys = _reported.ConvertAll(document => document.Key).AsReadOnly();
    }

    /// <summary>The bucket of the change.</summary>
    public string Bucket => _work.Bucket;

    /// <summary>The user for whom the device has synced.</summary>
    public string UserName => _work.User;

    /// <summary>The documents that the change writes.</summary>
    public IReadOnlyList<string> Keys { get; }

    /// <summary>Reads what <see cref="ToJson"/> has written.</summary>
    /// <param name="json">The text. It names the user, so it must come from your own storage.</param>
    /// <param name="documents">The bucket type of the endpoint, with your serializer.</param>
    /// <exception cref="JsonException">The text is something else.</exception>
    public static FailedWork Parse(string json, DocumentType documents)
    {
        ArgumentNullException.ThrowIfNull(documents);
        var work = JsonSerializer.Deserialize(json, RequestForms.Strict.ReportedWork);
        return new FailedWork(work ?? throw new JsonException("The text is no failed work."), documents);
    }

    /// <summary>A text to store until somebody has decided. It has the documents as the device showed them.</summary>
    public string ToJson() => JsonSerializer.Serialize(_work, RequestForms.Strict.ReportedWork);

    /// <summary>Reads the versions of one document, to show them. Null if it is missing now, or if the change deletes it.</summary>
    /// <exception cref="ArgumentException">The key is not among <see cref="Keys"/>.</exception>
    public async Task<OfflineConflict<T>?> ReadAsync<T>(string key, CancellationToken cancel = default)
        where T : class
    {
        KeyPrefixAttribute.RequireFor(typeof(T), key);
        var reported = _reported.Find(one => one.Key == key)
            ?? throw new ArgumentException($"The change does not write '{key}'.", nameof(key));
        var draft = await BeginAsync(cancel);
        var document = await WithPresentAsync(reported, cancel);
        return ResolutionDraft.IsOf<T>(document) ? draft.Show<T>(document) : null;
    }

    /// <summary>Stores the result of a callback in each existing document of a class, with the other writes of the change.</summary>
    /// <param name="access">What the change may write. Its rules get the device's steps, and its selections limit the documents.</param>
    /// <param name="resolve">Returns the document as it shall be. It runs again if the document changes meanwhile.</param>
    /// <param name="cancel">Stops waiting.</param>
    /// <returns>False if the change was resolved or repeated before.</returns>
    /// <exception cref="GossipClusterException">The result is refused, and the change stays failed. Or the cluster has failed.</exception>
    public Task<bool> ResolveAsync<T>(OfflineAccess access, Func<OfflineConflict<T>, T> resolve, CancellationToken cancel = default)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(resolve);
        return WriteAsync(access, Add, cancel);

        void Add(ResolutionDraft draft, ReportedDocument document)
        {
            if (ResolutionDraft.IsOf<T>(document)) draft.Resolve(document, resolve);
            else draft.Repeat(document);
        }
    }

    /// <summary>Applies the change as it is, with its guards. That suits work on a job that was reassigned.</summary>
    /// <inheritdoc cref="ResolveAsync"/>
    public Task<bool> RepeatAsync(OfflineAccess access, CancellationToken cancel = default) =>
        WriteAsync(access, (draft, document) => draft.Repeat(document), cancel);

    /// <summary>Gives the change up, so that nobody applies it later. Returns false if it was resolved or repeated before.</summary>
    public Task<bool> DropAsync(CancellationToken cancel = default) =>
        SendAsync(TextOf(new ResolutionDraft(_work, migrations: [], _documents.Parts().Json).ToRequest()), cancel);

    private async Task<bool> WriteAsync(OfflineAccess access, Action<ResolutionDraft, ReportedDocument> add, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(access);
        var operations = new RawJson(Place: default, Encoding.UTF8.GetBytes(_work.Operations));
        if (await access.RefusalOfAsync(_work.Device, !access.NeedsBasicSteps, operations) is { } refusal)
            throw new GossipClusterException(Failure.Refused, refusal.Message) { Title = refusal.Error };

        var selections = new TranslatedSelections(access.Selections, _documents);
        string? lastRequest = null;
        for (var attempt = 1; ; attempt++)
        {
            var draft = await BeginAsync(cancel);
            if (!await TryAddAsync(draft, add, cancel)) return false;

            var text = TextOf(draft.ToRequest() with { Access = selections.Json });
            try
            {
                return await SendAsync(text, cancel);
            }
            catch (GossipClusterException refused) when (refused.Title is EditRefusal.GuardFailed or SyncError.Migrated)
            {
                if (text == lastRequest || attempt == AttemptsMax) throw refused.Saying($"{refused.Sentence} Decide with ResolveAsync.");
                lastRequest = text;
            }
        }
    }

    /// <summary>Returns false if the change has taken effect before. It then often no longer fits, which is no error.</summary>
    private async Task<bool> TryAddAsync(ResolutionDraft draft, Action<ResolutionDraft, ReportedDocument> add, CancellationToken cancel)
    {
        if (!await SendAsync(TextOf(draft.ToRequest() with { OnlyAsks = true }), cancel)) return false;

        foreach (var reported in _reported) add(draft, await WithPresentAsync(reported, cancel));
        return true;
    }

    private static string TextOf(SentResolution request) => JsonSerializer.Serialize(request, RequestForms.Strict.SentResolution);

    private async Task<ResolutionDraft> BeginAsync(CancellationToken cancel)
    {
        var (client, type, json) = _documents.Parts();
        return new ResolutionDraft(_work, await new MigrationNotes(client, type, Bucket).ListAsync(cancel), json);
    }

    private async Task<ReportedDocument> WithPresentAsync(ReportedDocument reported, CancellationToken cancel)
    {
        var read = await _documents.ReadAsync(Bucket, reported.Key, new ReadOptions { Decides = true }, cancel);
        return reported with { Present = read.Exists ? JsonObject.Create(read.Value) : null };
    }

    private async Task<bool> SendAsync(string json, CancellationToken cancel)
    {
        var (client, type, _) = _documents.Parts();
        var sync = new DeviceSync { BucketType = type, Bucket = Bucket, User = UserName, Json = json, Route = "resolutions" };
        try
        {
            (await client.SyncDeviceAsync(sync, cancel)).Dispose();
            return true;
        }
        catch (GossipClusterException refused) when (refused.Title == SyncError.Repeated)
        {
            return false;
        }
    }
}
