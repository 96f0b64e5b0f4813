using System.Text.Json;
using GossipCluster.Documents.Devices;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;
using GossipCluster.Json.Devices.Requests;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Devices;

/// <summary>Reads the selections that the application has added to the request of a device.</summary>
/// <remarks>A null or misspelled member is an error, because without it the device would get more.</remarks>
internal static class AccessParser
{
    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };

    public static Refusal? Parse(RawJson sent, IndexList indexes, out DeviceAccess access)
    {
        access = DeviceAccess.Whole;
        if (sent.IsAbsent) return null;
        if (sent.Bytes.Length > SentAccess.BytesMax) return BadSelection($"It has more than {SentAccess.BytesMax} bytes.");

        List<Search>? readParts = null;
        try
        {
            var json = JsonElement.Parse(sent.Bytes.Span, Strict);
            RequireOnly(json, "reads", "writes", "hand_over");
            readParts = PartsOf(json, "reads");
            var reads = readParts is null ? null : Selection.Of(readParts, indexes);
            var writes = PartsOf(json, "writes") is { } writeParts ? Selection.Of(writeParts, indexes: null) : reads;
            access = new DeviceAccess(reads, writes, MayHandOver: json.TryGetProperty("hand_over", out var flag) && flag.GetBoolean())
            {
                Scalars = ScalarsOf(json),
            };
            return null;
        }
        catch (MissingIndexException missing)
        {
            return NoIndex(readParts!.FindIndex(part => LacksIndex(part, indexes)), missing.FittingIndex);
        }
        catch (Exception invalid) when (invalid is FormatException or JsonException or InvalidOperationException)
        {
            return BadSelection(invalid.Message);
        }
    }

    /// <summary>An application passes <c>bad-sync</c> on to the device, which must not see the text of a selection.</summary>
    private static Refusal BadSelection(string cause) =>
        new(400, "bad-selection", $"{SentAccess.Place}, the selection is invalid. {cause}");

    private static Refusal NoIndex(int position, string? fitting)
    {
        var cure = fitting is null ? "Add a test of one member for a value." : $"It needs the index {fitting}.";
        return new Refusal(400, "no-such-index", $"{SentAccess.PlaceOfRead(position)}, no index fits. {cure}") { Index = fitting };
    }

    private static bool LacksIndex(Search part, IndexList indexes)
    {
        try
        {
            _ = Selection.Of([part], indexes);
            return false;
        }
        catch (MissingIndexException)
        {
            return true;
        }
    }

    private static List<Search>? PartsOf(JsonElement access, string name)
    {
        if (!access.TryGetProperty(name, out var parts)) return null;
        if (parts.ValueKind != JsonValueKind.Array || parts.GetArrayLength() > SentAccess.PartsMax)
            throw new FormatException($"'{name}' must be an array of at most {SentAccess.PartsMax} parts.");

        return [.. parts.EnumerateArray().Select(PartOf)];
    }

    private static Search PartOf(JsonElement part)
    {
        RequireOnly(part, "where", "scope", "defaults", "scalars");
        return new Search { Where = TextOf("where"), Scope = TextOf("scope"), Defaults = TextOf("defaults") };

        string? TextOf(string name) => part.TryGetProperty(name, out var value) ? value.GetRawText() : null;
    }

    private static List<ScalarMember> ScalarsOf(JsonElement access)
    {
        List<ScalarMember> scalars = [];
        if (!access.TryGetProperty("writes", out var parts) && !access.TryGetProperty("reads", out parts)) return scalars;

        foreach (var (position, part) in parts.EnumerateArray().Index())
        {
            if (part.TryGetProperty("scalars", out var paths))
                scalars.AddRange(paths.EnumerateArray().Select(path => new ScalarMember(position, path.ToString())));
        }

        var areValid = scalars.Count <= ScalarMember.CountMax && scalars.TrueForAll(scalar => scalar.IsValid);
        return areValid ? scalars : throw new FormatException($"'scalars' must list JSON pointers, at most {ScalarMember.CountMax}.");
    }

    private static void RequireOnly(JsonElement json, params string[] names)
    {
        var isKnown = json.ValueKind == JsonValueKind.Object
            && json.EnumerateObject().All(member => names.Contains(member.Name, StringComparer.Ordinal));
        if (!isKnown) throw new FormatException($"Expected an object with no other members than {string.Join(", ", names)}.");
    }
}
