using System.Globalization;
using System.Text.Json.Nodes;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>Spells a document as another program could have stored it.</summary>
internal static class Imports
{
    private static readonly string[] TimeFormats = ["yyyy-MM-dd HH:mm:ss.fffK", "yyyy-MM-ddTHH:mm:ss+0000", "r"];

    public static JsonObject Respell(JsonObject document, Nesting nesting, Random random)
    {
        var holder = (nesting switch
        {
            Nesting.Root => document,
            Nesting.Element => document["parts"]![0],
            Nesting.Entry => document["parts"]!["a"],

            // Options can leave out a struct that has its default value.
            _ => document["part"] ??= new JsonObject(),
        })!.AsObject();
        foreach (var (name, value) in holder.Where(member => member.Key is not ("$type" or "id")).ToList())
        {
            holder.Remove(name);
            var choice = random.Next(6);
            if (choice > 0) holder[choice == 1 ? char.ToUpperInvariant(name[0]) + name[1..] : name] = Respell(name, value, random);
        }

        holder["importedBy"] = "ledger";
        return document;
    }

    private static JsonNode? Respell(string name, JsonNode? value, Random random) => name == "placed"
        ? DateTimeOffset.Parse((string)value!, CultureInfo.InvariantCulture)
            .ToString(TimeFormats[random.Next(TimeFormats.Length)], CultureInfo.InvariantCulture)
        : value;
}
