namespace GossipCluster.Node.Http.Data.Types;

/// <summary>An operation in the dashboard's form for a key.</summary>
/// <param name="Label">Its name in the form.</param>
/// <param name="Body">The body of the request, with <c>$</c> in place of the user's input.</param>
/// <param name="Input">How <c>key.js</c> turns the input into JSON; null if there is no input.</param>
/// <param name="Example">The input that the form starts with.</param>
internal sealed record FormOperation(string Label, string Body, string? Input = null, string Example = "")
{
    public static FormOperation OfInteger(string label, string body) => new(label, body, "integer", "1");

    public static FormOperation OfText(string label, string body) => new(label, body, "text");

    public static FormOperation OfJson(string label, string body, string example = "") => new(label, body, "json", example);
}
