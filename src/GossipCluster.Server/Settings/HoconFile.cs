using System.Collections;
using System.Collections.Immutable;
using System.Diagnostics;
using System.Text.Json.Nodes;
using static GossipCluster.Node.Settings.HoconSyntax;

namespace GossipCluster.Node.Settings;

/// <summary>Turns the assignments of a HOCON file into settings: later ones win, and references get their values.</summary>
internal sealed class HoconFile(List<Assignment> assignments, IDictionary environment)
{
    private const int ReferenceDepthMax = 32;

    private readonly Dictionary<int, JsonNode?> _values = [];
    private readonly HashSet<int> _evaluating = [];
    private readonly HashSet<string> _used = new(StringComparer.Ordinal);

    /// <summary>The settings of a file, without the sections at the top that only other settings use.</summary>
    /// <exception cref="FormatException">The text is not valid. The message names the file and the line.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static List<Setting> Read(string file, IDictionary environment) => new HoconFile(Parse(file), environment).Settings();

    private List<Setting> Settings()
    {
        var all = Leaves([], Lookup([], assignments.Count) ?? new JsonObject()).ToList();

        // Akka finds a dispatcher or a plugin by the path of its section.
        var named = all.Where(setting => setting.IsForAkka).Select(setting => setting.Text?.Split('.')[0])
            .ToHashSet(StringComparer.Ordinal);
        return
        [
            .. from setting in all
               let top = setting.Path[0]
               where top == NodeOptions.Section || setting.IsForAkka || named.Contains(top) || !_used.Contains(top)
               select setting with { IsForAkka = setting.IsForAkka || (top != NodeOptions.Section && named.Contains(top)) },
        ];
    }

    private IEnumerable<Setting> Leaves(ImmutableArray<string> path, JsonNode value) => value is JsonObject section
        ? section.Where(field => field.Value is not null).SelectMany(field => Leaves(path.Add(field.Key), field.Value!))
        : [new Setting(path, value, assignments.FindLast(assignment => Overlap(assignment.Path, path))!.Origin)];

    /// <summary>The value at a path after the first <paramref name="count"/> assignments; null if there is none.</summary>
    private JsonNode? Lookup(ImmutableArray<string> path, int count)
    {
        var root = new JsonObject();
        for (var index = 0; index < count; index++)
        {
            if (Overlap(assignments[index].Path, path)) Assign(root, assignments[index], ValueOf(index));
        }

        return path.Aggregate((JsonNode?)root, (node, name) => (node as JsonObject)?[name])?.DeepClone();
    }

    private JsonNode? ValueOf(int index)
    {
        if (!_values.TryGetValue(index, out var value))
        {
            if (!_evaluating.Add(index) || _evaluating.Count > ReferenceDepthMax) throw Wrong(index, "the references form a circle.");
            _values[index] = value = Evaluate(assignments[index].Value, index);
            _evaluating.Remove(index);
        }

        return value?.DeepClone();
    }

    private JsonNode? Evaluate(List<Part> parts, int index)
    {
        if (IsNull(parts)) return null;
        var values = parts.Select(part => Evaluate(part, index)).OfType<JsonNode>().ToList();
        if (values.TrueForAll(value => value is JsonValue)) return values.Count == 0 ? null : string.Concat(values);

        values.RemoveAll(value => value is JsonValue && string.IsNullOrWhiteSpace(value.ToString()));
        if (values.TrueForAll(value => value is JsonArray))
            return new JsonArray([.. values.SelectMany(list => list.AsArray()).Select(item => item?.DeepClone())]);
        if (!values.TrueForAll(value => value is JsonObject))
            throw Wrong(index, "a list or a section is followed by another kind of value.");
        return values.Aggregate(Merge);
    }

    private JsonNode? Evaluate(Part part, int index)
    {
        switch (part)
        {
            case Part.Text text:
                return text.Value;
            case Part.Items items:
                return new JsonArray([.. items.Values.Select(item => Evaluate(item, index)).OfType<JsonNode>()]);
            case Part.Fields fields:
                var section = new JsonObject();
                foreach (var field in fields.Assignments) Assign(section, field, Evaluate(field.Value, index));
                return section;
            case Part.Reference(var path, var isOptional):
                // A setting that refers to itself means its earlier value.
                var name = string.Join('.', path);
                _used.Add(path[0]);
                var value = Lookup(path, Overlap(assignments[index].Path, path) ? index : assignments.Count) ?? (string?)environment[name];
                if (value is null && !isOptional) throw Wrong(index, $"${{{name}}} is neither in the file nor an environment variable.");
                return value;
            default:
                throw new UnreachableException(part.GetType().Name);
        }
    }

    /// <summary>An optional reference without a value changes nothing. <c>null</c> removes what the file has set before.</summary>
    private static void Assign(JsonObject root, Assignment assignment, JsonNode? value)
    {
        if (value is null && !IsNull(assignment.Value)) return;
        var (section, key) = (root, assignment.Path[^1]);
        foreach (var name in assignment.Path[..^1]) section = section[name] as JsonObject ?? (JsonObject)(section[name] = new JsonObject());
        section[key] = value is null ? null : Merge(section[key], value);
    }

    private static JsonNode Merge(JsonNode? earlier, JsonNode later)
    {
        if (earlier is not JsonObject section || later is not JsonObject more) return later;
        var merged = section.DeepClone();
        foreach (var (name, value) in more) merged[name] = value is null ? null : Merge(section[name], value.DeepClone());
        return merged;
    }

    private static bool IsNull(List<Part> parts) => parts is [Part.Text("null", IsQuoted: false)];

    /// <summary>Whether one path is the other, or lies inside it.</summary>
    private static bool Overlap(ImmutableArray<string> one, ImmutableArray<string> other) =>
        one.Take(other.Length).SequenceEqual(other.Take(one.Length), StringComparer.Ordinal);

    private FormatException Wrong(int index, string sentence) => new($"{assignments[index].Origin}: {sentence}");
}
