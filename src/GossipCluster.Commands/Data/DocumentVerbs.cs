using System.Collections.Immutable;
using GossipCluster.Client;

namespace GossipCluster.Commands.Data;

/// <summary>The commands that change documents.</summary>
internal static class DocumentVerbs
{
    public static ImmutableArray<ChangeVerb> All { get; } =
    [
        Verb("put", "Sets a whole document.", "The document: a JSON object.", json => DocumentText.OperationOf("put", json)),
        Verb(
            "patch", "Changes some members of a document, and creates it if it is missing.",
            "A merge patch: an object with the members to change. The value null removes a member.",
            json => DocumentText.OperationOf("patch", json)),
        Verb(
            "edit", "Sets, removes, increments or appends to members of a document. Exit code 5: it does not exist. 6: a guard failed.",
            """An operation, such as '{"increment":{"/views":1}}'.""", json => new Operation(DocumentText.ObjectOf(json))),
    ];

    private static ChangeVerb Verb(string name, string description, string argument, Func<string, Operation> operation) =>
        new(name, description, [DocumentText.DataType], new("JSON", argument) { IsRequired = true }, (_, json) => operation(json.Single()))
        {
            ChangesMaps = false,
        };
}
