using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Devices;
using GossipCluster.Documents.Indexes;
using GossipCluster.Json.Devices;
using GossipCluster.Json.Devices.Requests;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Devices;

/// <summary>Turns the request of a device into an operation. A malformed change becomes a refusal, so later ones are not blocked.</summary>
internal sealed class SyncParser(StoreGateway gateway, SharedBucket bucket, RequestBody body)
{
    public const int BodyBytesMax = SyncRequest.BytesMax + SentAccess.FrameBytes + SentAccess.BytesMax;

    private static readonly Refusal NoUser = Refusal.BadParameter("user query parameter must name the device's user, once");

    private readonly AtomicBatchParser _operations = new(gateway, bucket.Type, bucket.Name, returnsBodies: false, body);
    private readonly List<DeviceChange> _changes = [];
    private readonly List<RangeQuestion> _ranges = [];

    private IndexList Indexes => bucket.Type.Properties.Indexes;

    public bool TryParse(IQueryCollection query, [NotNullWhen(true)] out SyncDevice? sync, [NotNullWhen(false)] out Refusal? bad)
    {
        sync = null;
        bad = body.Refusal ?? Parse(query, out sync);
        return bad is null;
    }

    /// <summary>Reads the request of an application that resolves a refused change.</summary>
    public Refusal? ParseResolution(IQueryCollection query, out ResolveChange? resolve)
    {
        resolve = null;
        if (body.Refusal is { } unread) return unread;
        if (query["user"] is not [{ } user]) return NoUser;

        var sent = RequestForms.TryRead(body.Bytes.Span, RequestForms.Strict.SentResolution);
        if (sent is null || sent.Versions?.Any(range => range is null) == true)
            return BadSync("The body is no resolution, or has an unknown or malformed member.");
        if (AccessParser.Parse(sent.Access.IsAbsent ? default : sent.Access.In(body.Bytes), Indexes, out var access) is { } badAccess)
            return badAccess;

        var work = sent.Work;
        var change = new SentChange(Run: default, Start: 0, Number: 0, sent.Operations?.In(body.Bytes))
        {
            Repeats = work.Repeats, Replaces = work.Replaces, Identities = work.Identities, Creates = work.Creates,
            Behind = work.Behind, Versions = sent.Versions,
        };
        if (AddChanges([change], isExtended: true) is { } noMemory) return noMemory;

        resolve = new ResolveChange(new DeviceName(user, sent.Device), sent.Mark.Value, sent.Era.Value, _changes[0])
        {
            Access = access, KnownMigrations = sent.Migrations, OnlyAsks = sent.OnlyAsks,
        };
        return resolve.Complaint is { } complaint ? BadSync(complaint) : null;
    }

    private static List<ulong> ValuesOf(IReadOnlyList<Hex>? ids) => ids?.Select(id => id.Value).ToList() ?? [];

    private static Refusal BadSync(string sentence) => new(400, "bad-sync", sentence);

    private static int DevicesMaxOf(string? text)
    {
        if (text is null) return DeviceLimits.UserDevicesMax;
        return int.TryParse(text, CultureInfo.InvariantCulture, out var count) ? count : 0;
    }

    private static DeviceChange ChangeOf(SentChange sent, List<BatchStep> steps, ChangeRefusal? refusal) =>
        new(sent.Run.Value, sent.Start, sent.Number, steps)
        {
            Refusal = refusal,
            Needs = sent.Needs ?? [],
            Id = sent.Id?.Value ?? 0,
            After = sent.After?.Value ?? 0,
            Repeats = sent.Repeats is { } first ? LineOf(first) : null,
            Identities = IdentitiesOf(sent.Identities),
            Creates = IdentitiesOf(sent.Creates),
            Replaces = [.. (sent.Replaces ?? []).Select(LineOf)],
            Behind = ValuesOf(sent.Behind),
            Versions = sent.Versions?.Select(one => new ExpectedVersion(one.Key, one.Member, one.From, one.Below)).ToList() ?? [],
        };

    /// <summary>A null in a list becomes the id 0, which is refused.</summary>
    private static RepeatedChange LineOf(SentRepeat? first) => new(first?.Id.Value ?? 0, first?.Run?.Value ?? 0, first?.Number ?? 0);

    private static ReadOnlyDictionary<string, uint> IdentitiesOf(IReadOnlyDictionary<string, ShortHex>? sent) => sent is null
        ? ReadOnlyDictionary<string, uint>.Empty
        : sent.ToDictionary(entry => entry.Key, entry => entry.Value.Value, StringComparer.Ordinal).AsReadOnly();

    private Refusal? Parse(IQueryCollection query, out SyncDevice? sync)
    {
        sync = null;
        if (query["user"] is not [{ } user]) return NoUser;

        var devicesMax = DevicesMaxOf(query.First("devices_max"));
        if (devicesMax is < 1 or > DeviceLimits.DevicesMax)
            return Refusal.BadParameter($"devices_max query parameter must be 1 to {DeviceLimits.DevicesMax}");

        if (!SyncRequest.TryParse(body.Bytes, out var request, out var error)) return new Refusal(400, error.Error, error.Message);
        if (request.WithoutAccess(body.Bytes.Length) > SyncRequest.BytesMax) return Refusal.BodyTooLarge(SyncRequest.BytesMax);
        if (request.Failed is not null) return BadSync("failed is for the application, which must not pass it on.");
        if (AccessParser.Parse(request.Access, Indexes, out var access) is { } badAccess) return badAccess;
        if (AddRanges(request.Ranges ?? []) is { } badRange) return badRange;
        if (AddChanges(request.Changes ?? [], request.Extended) is { } noMemory) return noMemory;

        sync = new SyncDevice(new DeviceName(user, request.Device), _changes, _ranges)
        {
            Version = request.Version,
            Access = access,
            Era = request.Era?.Value ?? 0,
            Origin = request.Origin?.Value ?? 0,
            Have = ValuesOf(request.Have),
            KnownMigrations = request.Migrations,
            Open = ValuesOf(request.Open),
            Mark = request.Mark?.Value,
            Revision = request.Revision,
            Epoch = request.Epoch,
            WaitTime = TimeSpan.FromSeconds(request.Wait),
            UserDevicesMax = devicesMax,
        };
        return sync.Complaint is { } complaint ? BadSync(complaint) : null;
    }

    private Refusal? AddRanges(IReadOnlyList<AskedRange> ranges)
    {
        foreach (var asked in ranges)
        {
            if (!NameRange.TryParse(asked.Prefix, out var range)) return BadSync("A prefix must be 0 to 16 lowercase hexadecimal digits.");
            _ranges.Add(new RangeQuestion(range, asked.Sum?.Value ?? 0, asked.Tags?.Select(tag => tag.Value).ToList()));
        }

        return null;
    }

    private static bool IsExtended(BatchStep step) =>
        step.Numbering is not null || step.Operation.Inner is EditDocument { IsExtended: true } or EditDocument { Identity: not null };

    private Refusal? AddChanges(IReadOnlyList<SentChange> changes, bool isExtended)
    {
        foreach (var sent in changes)
        {
            List<BatchStep> steps = [];
            var refusal = sent.Refuse is { } given ? new ChangeRefusal(given.Error, given.Message) : null;
            if (sent.Operations is { } operations && _operations.ParseChange(operations.Bytes.Span, steps) is { } bad)
            {
                // A lack of memory is no fault of the change. Those before it go on, and the device sends the rest again.
                if (bad.RetryAfter is not null) return _changes.Count > 0 ? null : bad;

                refusal = new ChangeRefusal(bad.Title, bad.Sentence);
                steps.Clear();
            }
            else if (!isExtended && steps.Exists(IsExtended))
            {
                // An endpoint of 0.5 shows a match to its rules as if it were the name of a member.
                refusal = new ChangeRefusal(SyncError.NotExtended.Error, SyncError.NotExtended.Message);
                steps.Clear();
            }

            _changes.Add(ChangeOf(sent, steps, refusal));
        }

        return null;
    }
}
