using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace GossipCluster.Node.Settings;

/// <summary>One value from a file, a variable, the command line or an application.</summary>
/// <param name="Path">The names of its sections and its own, from the top.</param>
/// <param name="Value">A text or a list.</param>
/// <param name="Origin">Where it was written, for messages: a file and a line, or a variable. Null if the path says it.</param>
internal sealed record Setting(ImmutableArray<string> Path, JsonNode Value, string? Origin)
{
    /// <summary>Whether Akka.NET or one of its plugins reads the setting.</summary>
    public bool IsForAkka { get; init; } = Path[0] is "akka" or "petabridge";

    public string Name => string.Join('.', Path);

    /// <summary>Null for a list.</summary>
    public string? Text => (Value as JsonValue)?.ToString();

    /// <summary>A setting below <c>gossip-cluster</c>.</summary>
    public static Setting Of(string key, string value, string? origin = null) =>
        new([NodeOptions.Section, .. key.Split('.')], value, origin);

    /// <summary>Creates a configuration in which later settings win.</summary>
    public static Config ToConfig(IEnumerable<Setting> settings)
    {
        var root = ValueOf(new JsonObject());
        foreach (var setting in settings)
        {
            var value = root;
            foreach (var name in setting.Path)
            {
                if (!value.IsObject()) value.NewValue(new HoconObject());
                value = value.GetObject().GetOrCreateKey(name);
            }

            value.NewValue(ElementOf(setting.Value));
        }

        return new Config(new HoconRoot(root));
    }

    private static HoconValue ValueOf(JsonNode node) => new([ElementOf(node)], adoptedFromFallback: false);

    private static IHoconElement ElementOf(JsonNode node)
    {
        switch (node)
        {
            case JsonArray items:
                var list = new HoconArray();
                list.AddRange(items.OfType<JsonNode>().Select(ValueOf));
                return list;
            case JsonObject fields:
                var section = new HoconObject();
                foreach (var (name, value) in fields.Where(field => field.Value is not null)) section.Items[name] = ValueOf(value!);
                return section;
            default:
                return new HoconLiteral { Value = node.ToString() };
        }
    }
}
