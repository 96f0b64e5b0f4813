using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using GossipCluster.Json.Edits;

namespace GossipCluster.Offline.Protocol;

internal enum StepKind
{
    /// <summary>Stores a document that must not exist.</summary>
    Create,

    /// <summary>Replaces a document that must exist.</summary>
    Put,
    Edit,
    Delete,

    /// <summary>Lets the cluster store the next number of a counter. Until then, the document looks the same.</summary>
    Number,
}

/// <summary>The write to one document. <paramref name="Json"/> is the document or the edit, and null for a delete.</summary>
internal sealed record Step(string Key, StepKind Kind, string? Json)
{
    public const int DepthMax = ParsedEdit.DepthMax;

    private static readonly JsonSerializerOptions Compact =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = DepthMax };

    /// <summary>Null if every server takes the step as it is.</summary>
    public Fallback? Fallback { get; init; }

    /// <summary>True for an edit that stores what the class reads anyway. It is not shown, and no part of the basic steps.</summary>
    public bool OnlyDefaults { get; init; }

    /// <summary>True for an edit that replaces the document, or that must be the one to create it.</summary>
    public bool StoresWhole { get; init; }

    /// <summary>True for an edit that gives a value the form that the next one needs. Another device may have done that first.</summary>
    public bool IsRepair { get; init; }

    /// <summary>The objects that the application has assigned, and of which the edit writes only the members that differ.</summary>
    public IReadOnlyList<string>? Assigned { get; init; }

    /// <summary>The values that the edit removes, and of which its change stores a copy elsewhere.</summary>
    public IReadOnlyList<string>? Moved { get; init; }

    /// <summary>The assigned members whose guards may fail, if they have the assigned value already.</summary>
    public IReadOnlyList<string>? Agreeing { get; init; }

    /// <summary>True for an edit that was made with an initial document, even if the device has left that out.</summary>
    public bool IsOrCreate { get; init; }

    /// <summary>True for an edit that keeps its initial document, although the device has seen the real one.</summary>
    public bool Recreates { get; init; }

    /// <summary>The class whose handler of conflicts may replace this step. Null if the application has given it a guard.</summary>
    public string? Class { get; init; }

    /// <summary>True for a delete that is sent with the condition that its document exists.</summary>
    [JsonIgnore]
    public bool MustExist { get; init; }

    [JsonIgnore]
    public bool IsExtended => Fallback is not null || OnlyDefaults;

    public static Step Create(string key, JsonObject document) => new(key, StepKind.Create, document.ToJsonString(Compact));

    public static Step Put(string key, JsonObject document) => new(key, StepKind.Put, document.ToJsonString(Compact));

    public static Step Edit(string key, JsonObject edit) => new(key, StepKind.Edit, edit.ToJsonString(Compact));

    public static Step Delete(string key) => new(key, StepKind.Delete, Json: null);

    public static Step Number(string key, string counter, string into)
    {
        var number = new JsonObject { ["counter"] = counter, ["into"] = into };
        return new Step(key, StepKind.Number, number.ToJsonString(Compact)) { Fallback = Fallback.Wait };
    }

    public ParsedEdit ParseEdit()
    {
        try
        {
            return new ParsedEdit(Json!);
        }
        catch (OverflowException tooLarge)
        {
            throw new Refusal("bad-operation", tooLarge.Message).ToException();
        }
    }

    public JsonObject Parse() => JsonNode.Parse(Json!, documentOptions: new() { MaxDepth = DepthMax })!.AsObject();
}
