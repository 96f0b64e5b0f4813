using System.Text.Json.Nodes;
using static GossipCluster.Core.Data.Types.ListWorkload;

namespace GossipCluster.Core.Data.Types;

/// <summary>What must hold for the document of a <see cref="ListWorkload"/>. Each check returns what is wrong, or null.</summary>
internal static class ListChecks
{
    /// <summary>Every fault begins with these words.</summary>
    public const string Wrong = "the list is wrong";

    private const long PowersOfFour = 0x5555_5555_5555_5555;

    /// <summary>For any copy at any time.</summary>
    public static string? FindMalformed(JsonNode? document)
    {
        if (document is null) return null;
        if (document["a"] is null || document["l"] is null) return $"{Wrong}: the document is a husk";

        var elements = ElementsOf(document);
        if (HasTwice(elements.Select(element => element["id"]))) return $"{Wrong}: it has an element twice";
        if (elements.Exists(element => (int)element["t"]!["of"]! != IdOf(element))) return $"{Wrong}: an edit is in another element";

        var countsTwice = elements.Exists(element => (CountOf(element) & ~PowersOfFour) != 0 || HasTwice(element["s"]!.AsArray()));
        return countsTwice ? $"{Wrong}: a write counts twice" : null;
    }

    /// <summary>For an acknowledged write, once all copies are equal. Only a remove or a reset may undo it.</summary>
    public static string? FindLost(JsonNode? document, ListWrite write, ListWorkload workload)
    {
        if (ElementsOf(document).Find(element => IdOf(element) == write.Id) is { } found)
            return Shows(found, write) ? null : $"{Wrong}: element {write.Id} lacks {write.Verb} {write.Mark}";

        var mayBeGone = workload.Resets || workload.Writes.Exists(other => other.Verb == ListVerb.Remove && other.Id == write.Id);
        return mayBeGone ? null : $"{Wrong}: element {write.Id} is lost";
    }

    /// <summary>The elements of the default keep their order unless they are moved, and appended ones follow them.</summary>
    public static string? FindDisorder(JsonNode? document, ListWorkload workload)
    {
        var placed = workload.Writes.Where(write => write.Verb is ListVerb.Move or ListVerb.Insert).Select(write => write.Id);
        var others = ElementsOf(document).Select(IdOf).Except(placed).Select(id => Math.Min(id, InitialCount + 1)).ToList();
        return others.SequenceEqual(others.Order()) ? null : $"{Wrong}: its order has changed";
    }

    private static bool Shows(JsonNode element, ListWrite write) => write.Verb switch
    {
        ListVerb.Remove => false,
        ListVerb.Note => element[$"m{write.Mark}"] is not null,
        ListVerb.Retitle => element["t"]!["by"] is not null,
        ListVerb.Count => (CountOf(element) & write.Mark) == write.Mark,
        ListVerb.Tag => HasTag(element, $"{write.Mark}"),
        ListVerb.Untag => !HasTag(element, "first") && HasTag(element, "second"),
        _ => true,
    };

    private static bool HasTag(JsonNode element, string tag) => element["s"]!.AsArray().Any(each => each!.ToString() == tag);

    private static long CountOf(JsonNode element) => (long)((decimal)element["n"]! * 2);

    private static bool HasTwice(IEnumerable<JsonNode?> values) =>
        values.CountBy(value => value!.ToString(), StringComparer.Ordinal).Any(counted => counted.Value > 1);
}
