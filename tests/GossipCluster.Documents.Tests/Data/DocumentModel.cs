using System.Text;
using System.Text.Json.Nodes;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Data;

namespace GossipCluster.Documents.Tests.Data;

/// <summary>A replica of a document in the simplest form: everything that was ever written, and a tombstone for each remove.</summary>
internal sealed class DocumentModel
{
    private readonly HashSet<Entry> _written = [];
    private readonly HashSet<Entry> _removed = [];

    /// <summary>Applies a step to ordinary JSON. Null stands for a missing member.</summary>
    public static JsonNode? Plain(JsonNode? before, DocumentStep step)
    {
        switch (step)
        {
            case DocumentStep.Set set:
                return JsonNode.Parse(set.Json.Span);
            case DocumentStep.Increment increment:
                return ((long?)before ?? 0) + (long)increment.By;
            case DocumentStep.Append append:
                var array = before?.DeepClone().AsArray() ?? [];
                foreach (var element in append.Elements) array.Add(JsonNode.Parse(element.Span));
                return array;
            case DocumentStep.OnMembers inner:
                var after = step is not DocumentStep.SetObject && before is JsonObject ? before.DeepClone().AsObject() : [];
                foreach (var member in inner.Members)
                {
                    if (Plain(after[NameOf(member)], member.Step) is { } value) after[NameOf(member)] = value;
                    else after.Remove(NameOf(member));
                }

                return after;
            default:
                return null;
        }
    }

    /// <summary>False if the step enters an object that does not exist.</summary>
    public static bool Allows(JsonNode? value, DocumentStep step) => step is not DocumentStep.Enter enter
        || (value is JsonObject && enter.Members.All(member => Allows(value[NameOf(member)], member.Step)));

    public void Join(DocumentModel other)
    {
        _written.UnionWith(other._written);
        _removed.UnionWith(other._removed);
    }

    public void Write(DocumentStep step, int time, string place = "/")
    {
        var isInside = step is DocumentStep.Enter or DocumentStep.Merge && Read(place) is JsonObject;
        if (!isInside && !IsAddition(step)) _removed.UnionWith(Below(place));
        if (!isInside && step is not DocumentStep.Remove) _written.Add(new Entry(place, time, step));
        foreach (var member in (step as DocumentStep.OnMembers)?.Members ?? []) Write(member.Step, time, $"{place}{NameOf(member)}/");
    }

    public JsonNode? Read(string place = "/")
    {
        var below = Below(place);
        var steps = below.Where(entry => entry.Place == place).OrderBy(entry => entry.Time).Select(entry => entry.Step).ToList();
        var winner = steps.FindLast(step => !IsAddition(step));
        if (winner is not DocumentStep.OnMembers)
            return steps.Where(IsAddition).Aggregate(winner is null ? null : Plain(before: null, winner), Plain);

        var names = below.Where(entry => entry.Place != place).Select(entry => entry.Place[place.Length..].Split('/')[0]);
        var members = names.Distinct(StringComparer.Ordinal).Select(name => KeyValuePair.Create(name, Read($"{place}{name}/")));
        return new JsonObject(members.Where(member => member.Value is not null));
    }

    private static bool IsAddition(DocumentStep step) => step is DocumentStep.Increment or DocumentStep.Append;

    private static string NameOf(MemberStep member) => Encoding.UTF8.GetString(member.Name.Span);

    private List<Entry> Below(string place) =>
        [.. _written.Where(entry => entry.Place.StartsWith(place, StringComparison.Ordinal) && !_removed.Contains(entry))];

    private sealed record Entry(string Place, int Time, DocumentStep Step);
}
