using System.Text.Json.Nodes;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Simulation.Tests.Devices;

internal enum Verb
{
    Create,

    /// <summary>Replaces a document that exists.</summary>
    Replace,

    /// <summary>Stores a document whether or not it exists. Devices cannot do that.</summary>
    Overwrite,

    Add,
    AddOrCreate,

    /// <summary>Subtracts, with a guard against a negative result.</summary>
    Take,

    Delete,
}

/// <summary>A document of the model. Its text shows which changes it contains, how often, and in which order.</summary>
/// <param name="By">The label of the change that has created it.</param>
/// <param name="Log">The labels of its edits.</param>
/// <param name="Count">The sum of their amounts.</param>
internal sealed record ModelDocument(int By, string Log = "", int Count = 0)
{
    public static readonly ModelDocument Initial = new(By: 0);

    public string Text { get; } = FormattableString.Invariant($$"""{"by":{{By}},"log":[{{Log}}],"n":{{Count}}}""");

    public ModelDocument Edited(int label, int amount) => new(By, $"{Log},{label}".TrimStart(','), Count + amount);
}

/// <summary>What an application wants to do with one document. The model runs this, and not what the device makes of it.</summary>
internal sealed record Intent(Verb Verb, string Key, int Label)
{
    /// <summary>For the verbs that store a whole document.</summary>
    public ModelDocument Document { get; init; } = new(Label, Count: 3);

    public bool MayCreate => Verb is Verb.Create or Verb.Overwrite or Verb.AddOrCreate;

    private int Amount => Verb == Verb.Take ? -2 : 1;

    public bool Fits(ModelDocument? document) => Verb switch
    {
        Verb.Create => document is null,
        Verb.Replace or Verb.Add => document is not null,
        Verb.Take => document?.Count + Amount >= 0,
        _ => true,
    };

    /// <summary>Ignores guards, as the view of a device does.</summary>
    public ModelDocument? ApplyTo(ModelDocument? document) => Verb switch
    {
        Verb.Create or Verb.Overwrite => Document,
        Verb.Replace => document is null ? null : Document,
        Verb.Add or Verb.Take => document?.Edited(Label, Amount),
        Verb.AddOrCreate => (document ?? ModelDocument.Initial).Edited(Label, Amount),
        _ => null,
    };

    public Step ToStep() => Verb switch
    {
        Verb.Create => new Step(Key, StepKind.Create, Document.Text),
        Verb.Replace or Verb.Overwrite => new Step(Key, StepKind.Put, Document.Text),
        Verb.Delete => Step.Delete(Key),
        _ => Step.Edit(Key, ToEdit()),
    };

    public override string ToString() => $"{Verb} {Key}";

    private JsonObject ToEdit()
    {
        JsonNode increment = Verb == Verb.Take ? new JsonObject { ["by"] = Amount, ["at_least"] = 0 } : JsonValue.Create(Amount);
        var edit = new JsonObject
        {
            ["increment"] = new JsonObject { ["/n"] = increment },
            ["append"] = new JsonObject { ["/log"] = new JsonArray(Label) },
        };
        if (MayCreate) edit["default"] = new JsonObject { [string.Empty] = JsonNode.Parse(ModelDocument.Initial.Text) };
        return edit;
    }
}
