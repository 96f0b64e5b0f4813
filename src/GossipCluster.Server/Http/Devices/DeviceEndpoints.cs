using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json.Serialization;
using GossipCluster.Actors.Hosting;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Devices;
using GossipCluster.Json.Devices.Requests;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Devices;

/// <summary>What operators do with the devices of a bucket.</summary>
internal sealed class DeviceEndpoints(StoreGateway gateway, AuditLog audit)
{
    private const int MigrationBytesMax = 16 << 10;

    private static readonly Refusal UnknownDevice = new(404, "unknown-device", "This user has no such device in the bucket.");

    private static readonly Refusal BadDevice =
        Refusal.BadParameter("user and device query parameters must name one device, as the list of devices shows it");

    private static readonly Refusal NoRestore =
        new(409, "no-restore", "A cluster takes records about devices only while a backup of another cluster is restored into it.");

    private static readonly Refusal BadMigration =
        new(400, "bad-migration", "A migration is an object with the string member and the number to. It can have the string prefix.");

    private static readonly Refusal TooManyMigrations =
        new(409, "too-many-migrations", $"An atomic bucket can have {DeviceLimits.MigrationsMax} migrations.");

    private static readonly Refusal BadRecords = Refusal.BadParameter("'records' must be objects with 'record' and 'content' in base64.");

    public void Map(IEndpointRouteBuilder data)
    {
        data.MapRead($"{SharedBucket.Route}/devices", ListAsync).WithQuery("limit", "after");
        data.MapPost($"{SharedBucket.Route}/devices", RestoreAsync);
        data.MapDelete($"{SharedBucket.Route}/devices", (Delegate)ForgetAsync).WithQuery("user", "device");
        data.MapPost($"{SharedBucket.Route}/restores", (Delegate)NoteRestoreAsync);
        data.MapRead($"{SharedBucket.Route}/migrations", ListMigrationsAsync);
        data.MapPost($"{SharedBucket.Route}/migrations", (Delegate)NoteMigrationAsync)
            .WithExamples(("to version 1", """{"member":"version","to":1,"prefix":"job/"}"""));
        data.MapPost($"{SharedBucket.Route}/resolutions", (Delegate)ResolveAsync).WithQuery("user");
    }

    /// <summary>List the devices of a bucket</summary>
    /// <remarks>They are ordered by user and device, up to 1,000 on a page. `last_sync` can be ten minutes behind.</remarks>
    internal async Task<IResult> ListAsync(HttpContext http)
    {
        var query = http.Request.Query;
        var count = PageSizeOf(query.First("limit"));
        if (count is < 1 or > DeviceLimits.PageMax)
            return Refusal.BadParameter($"limit query parameter must be 1 to {DeviceLimits.PageMax}");

        var cursor = query.First("after");
        var after = cursor is null ? null : DeviceAt(cursor);
        if (cursor is not null && after is null) return Refusal.BadParameter("after query parameter must be the next of an earlier page");

        return await DecideAsync<DevicePage>(http, new ListDevices(after, count), Show);
    }

    /// <summary>Forget a device</summary>
    /// <remarks>
    /// The documents stay. If the device returns, it is told, and its waiting changes become uncertain. It can register again, as long
    /// as the application lets its user in.
    /// </remarks>
    internal async Task<IResult> ForgetAsync(HttpContext http)
    {
        var query = http.Request.Query;
        if (query["user"] is not [{ } user] || query["device"] is not [{ } device]) return BadDevice;

        var name = new DeviceName(user, device);
        if (!name.IsValid) return BadDevice;

        return await DecideAsync<RosterChange>(http, new ForgetDevice(name), result =>
            result.DeviceCount > 0 ? Done(http, $"to forget the device '{device}' of '{user}'") : UnknownDevice);
    }

    /// <summary>Tell the devices of a bucket that it is being restored</summary>
    /// <remarks>
    /// Each device then keeps its copy until its application accepts the restored bucket. Send this before and after you write.
    /// </remarks>
    internal Task<IResult> NoteRestoreAsync(HttpContext http) =>
        DecideAsync<RosterChange>(http, new NoteRestore(), _ => Done(http, "to tell devices of a restore"));

    /// <summary>Restore what a bucket stores about its devices</summary>
    /// <remarks>
    /// `gossip backup restore` sends the records of a backup after its documents, up to 256 at a time. A record that exists stays.
    /// </remarks>
    internal async Task<IResult> RestoreAsync(RecordsRequest body, HttpContext http, ICluster cluster)
    {
        if (cluster.History is not { NextFamily: not null } history) return NoRestore;
        if (body.Records is not { } saved || saved.Any(one => one?.Record is null || one.Content is null)) return BadRecords;

        var restore = new RestoreDevices(history.Era, [.. saved.Select(one => new DeviceRecord(one!.Record, one.Content))]);
        if (restore.Complaint is { } complaint) return Refusal.BadParameter(complaint);

        return await DecideAsync<RosterChange>(http, restore, _ => Results.NoContent());
    }

    /// <summary>List the migrations of a bucket</summary>
    internal Task<IResult> ListMigrationsAsync(HttpContext http) =>
        DecideAsync<MigrationList>(http, new NoteMigration(Added: null), SyncAnswer.Of);

    /// <summary>Tell the devices of a bucket that a migration begins</summary>
    /// <remarks>
    /// Send this before the first write. A waiting change is then refused if the `member` of its document has passed the version `to`.
    /// `MigrateAsync` of the .NET client does that.
    /// </remarks>
    internal async Task<IResult> NoteMigrationAsync(HttpContext http)
    {
        if (!http.Request.HasJsonContentType()) return Refusal.NotJson;

        using var body = await gateway.Bodies.ReadAsync(http, MigrationBytesMax);
        if (body.Refusal is { } unread) return unread;
        if (RequestForms.TryRead(body.Bytes.Span, RequestForms.Strict.Migration) is not { } sent) return BadMigration;

        var note = new NoteMigration(new MigrationNote(sent.Member, sent.To, sent.Prefix));
        if (note.Complaint is { } complaint) return Refusal.BadParameter(complaint);

        return await DecideAsync<MigrationList>(http, note, list =>
            list.Notes.Contains(note.Added) ? SyncAnswer.Of(list) : TooManyMigrations);
    }

    /// <summary>Resolve a refused change of a device</summary>
    /// <remarks>Only an application calls this. The manual describes the body under "The offline protocol".</remarks>
    internal async Task<IResult> ResolveAsync(HttpContext http)
    {
        if (SharedBucket.Resolve(gateway, http, out var bucket) is { } badBucket) return badBucket;
        if (!http.Request.HasJsonContentType()) return Refusal.NotJson;

        using var body = await gateway.Bodies.ReadAsync(http, SyncParser.BodyBytesMax);
        if (new SyncParser(gateway, bucket, body).ParseResolution(http.Request.Query, out var resolve) is { } bad) return bad;
        if (gateway.Bodies.RefuseGrowth(resolve!) is { } noMemory) return noMemory;

        return await DecideAsync<Resolution>(http, resolve!, result =>
            result.Refusal is { } refusal ? new Refusal(409, refusal.Error, refusal.Message) : Results.NoContent());
    }

    private static int PageSizeOf(string? limit)
    {
        if (limit is null) return DeviceLimits.PageMax;
        return int.TryParse(limit, CultureInfo.InvariantCulture, out var count) ? count : 0;
    }

    private static Answer Show(DevicePage page) => Answer.Json(new
    {
        page.Total,
        Devices = page.Devices.Select(device => new
        {
            device.Name.User,
            device.Name.Device,
            FirstSync = Answer.Time(device.FirstSync),
            LastSync = Answer.Time(device.LastSync),
            device.Changes,
            device.Refused,
        }),
        Next = page.HasMore ? CursorOf(page.Devices[^1].Name) : null,
    });

    /// <summary>Neither name has a line break.</summary>
    private static string CursorOf(DeviceName name) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes($"{name.User}\n{name.Device}"));

    private static DeviceName? DeviceAt(string cursor)
    {
        var bytes = new byte[cursor.Length];
        if (Base64Url.DecodeFromChars(cursor, bytes, out _, out var length) != OperationStatus.Done) return null;

        var names = Encoding.UTF8.GetString(bytes, 0, length).Split('\n');
        if (names is not [var user, var device]) return null;

        var name = new DeviceName(user, device);
        return name.IsValid ? name : null;
    }

    private IResult Done(HttpContext http, string change)
    {
        var path = RequestPath.Of(http);
        audit.Add(http, $"{change} in {path.Type}/{path.Bucket}", "done");
        return Results.NoContent();
    }

    private async Task<IResult> DecideAsync<T>(HttpContext http, OnDevices operation, Func<T, IResult> show)
        where T : OperationResult
    {
        if (SharedBucket.Resolve(gateway, http, out var bucket) is { } bad) return bad;

        var command = bucket.CommandOf(http, operation, gateway.Options.TimeoutDefault);
        var reply = await gateway.Store.WriteAsync(command);
        return reply is WriteReply.Written written ? show((T)written.Result!) : Refusal.Of(reply, command)!;
    }

    /// <param name="Records">Records of this bucket, from a backup.</param>
    [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
    internal sealed record RecordsRequest(IReadOnlyList<SavedRecord?>? Records = null);

    /// <param name="Record">Its name.</param>
    /// <param name="Content">Its value.</param>
    internal sealed record SavedRecord(byte[]? Record = null, byte[]? Content = null);
}
