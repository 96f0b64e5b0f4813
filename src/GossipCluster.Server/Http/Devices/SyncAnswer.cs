using System.Diagnostics;
using System.Text;
using GossipCluster.Documents.Devices;
using GossipCluster.Json.Devices;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Devices;

/// <summary>Writes the reply to a device. The messages of its errors with status 409 reach the device too.</summary>
internal sealed class SyncAnswer(int version)
{
    public static Refusal? RefusalOf(DeviceStatus status) => status switch
    {
        DeviceStatus.Ok => null,
        DeviceStatus.MarkLost => new(
            409, "mark-lost",
            "The bucket does not know this device. It was forgotten, it has another user, it has skipped a change number, "
            + "or the server was restored."),
        DeviceStatus.BucketRestored => new(409, "bucket-restored", "The bucket was restored from a backup, and may lack applied changes."),
        DeviceStatus.TooManyDevices => new(409, "too-many-devices", "The bucket has too many devices. An operator can forget old ones."),
        DeviceStatus.TooManyDevicesOfUser => new(
            409, "too-many-devices", "This user has too many devices in the bucket. An operator can forget old ones."),
        DeviceStatus.NoMemory => Refusal.Again("memory-short", "The node that decides for this bucket has no memory for its hashes."),
        DeviceStatus.NoIndex => Refusal.Again("index-building", "The index for the selection is still being built."),
        _ => throw new UnreachableException($"No answer for {status}."),
    };

    public Answer Of(DeviceReply reply)
    {
        var json = new JsonBuffer().Raw((byte)'{');
        json.Name("version"u8).Number(version);
        WriteHex(json.Name("mark"u8), reply.Mark);
        json.Name("revision"u8).Number(reply.Revision);
        json.Name("epoch"u8).Number(reply.Epoch);
        if (version > 1)
        {
            WriteHex(json.Name("era"u8), reply.Era);
            WriteHex(json.Name("origin"u8), reply.Origin);
        }

        if (reply.Outcomes is { } outcomes)
        {
            json.Name("outcomes"u8).Raw((byte)'{').Name("forgotten"u8).Number(outcomes.Forgotten);
            WriteAll(json, "runs"u8, outcomes.Runs, WriteRun);
            if (version > 1) WriteAll(json, "recent"u8, reply.Recent, WriteHex);
            json.Raw((byte)'}');
        }

        if (reply.Migrations is { } migrations) WriteMigrations(json, migrations);
        WriteAll(json, "resolved"u8, reply.Resolved, WriteHex);
        WriteAll(json, "ranges"u8, reply.Ranges, WriteRange);
        return Answer.Json(json.Raw((byte)'}'));
    }

    public static Answer Of(MigrationList list)
    {
        var json = new JsonBuffer().Raw((byte)'{');
        WriteMigrations(json, list.Notes);
        return Answer.Json(json.Raw((byte)'}'));
    }

    /// <summary>An empty list stays, because it tells a device that a restore has taken migrations back.</summary>
    private static void WriteMigrations(JsonBuffer json, IReadOnlyList<MigrationNote> notes)
    {
        json.Name("migrations"u8).Raw((byte)'[');
        foreach (var note in notes)
        {
            json.Comma().Raw((byte)'{').Name("member"u8).String(note.Member);
            json.Name("to"u8).Number(note.To);
            json.Name("prefix"u8).String(note.Prefix);
            json.Raw((byte)'}');
        }

        json.Raw((byte)']');
    }

    private void WriteRun(JsonBuffer json, DeviceRun run)
    {
        WriteHex(json.Raw((byte)'{').Name("run"u8), run.Id);
        json.Name("start"u8).Number(run.Start);
        json.Name("last"u8).Number(run.Last);
        if (version > 1 && run.Head != 0) WriteHex(json.Name("head"u8), run.Head);
        json.Name("uncertain"u8).Number(run.Uncertain);
        WriteAll(json, "refused"u8, run.Refused, WriteRefused);
        json.Raw((byte)'}');
    }

    private static void WriteRefused(JsonBuffer json, RefusedSpan span)
    {
        json.Raw((byte)'{').Name("first"u8).Number(span.First);
        json.Name("last"u8).Number(span.Last);
        json.Name("error"u8).String(span.Refusal.Error);
        json.Name("message"u8).String(span.Refusal.Message);
        json.Raw((byte)'}');
    }

    private void WriteRange(JsonBuffer json, RangeAnswer range)
    {
        json.Raw((byte)'{').Name("prefix"u8).String(range.Range.ToString());
        WriteAll(json, "sums"u8, range.Sums ?? [], WriteHex);
        WriteAll(json, "documents"u8, range.Documents, WriteDocument);
        WriteAll(json, "kept"u8, range.Kept, (list, position) => list.Number(position));
        WriteAll(json, "gone"u8, range.Gone, WriteHex);
        json.Raw((byte)'}');
    }

    private void WriteDocument(JsonBuffer json, TaggedDocument document)
    {
        json.Raw((byte)'{').Name("key"u8).ShortestString(Encoding.UTF8.GetBytes(document.Name));
        WriteHex(json.Name("tag"u8), document.Tag);
        if (version > 1) json.Name("identity"u8).String(new ShortHex(document.Identity).ToString());
        if (document.IsTooLarge) json.Name("too_large"u8).Boolean(true);
        else json.Name("value"u8).Raw(document.Json.Span);
        json.Raw((byte)'}');
    }

    private static void WriteHex(JsonBuffer json, ulong value) => json.String(new Hex(value).ToString());

    /// <summary>An empty list is left out.</summary>
    private static void WriteAll<T>(JsonBuffer json, ReadOnlySpan<byte> name, IReadOnlyList<T> items, Action<JsonBuffer, T> write)
    {
        if (items.Count == 0) return;

        json.Name(name).Raw((byte)'[');
        foreach (var item in items) write(json.Comma(), item);
        json.Raw((byte)']');
    }
}
