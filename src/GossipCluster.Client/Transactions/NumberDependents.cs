using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client;

/// <summary>Finds stored members that are computed from a number. No metadata says that, so it gives samples several numbers.</summary>
internal static class NumberDependents
{
    private static readonly ConditionalWeakTable<DocumentJson, ConcurrentDictionary<(Type, string), StoredMember?>> Known = [];

    /// <summary>Searches each object around the number, and its subclasses. Null if no sample shows such a member.</summary>
    public static StoredMember? FirstOf(DocumentMember number)
    {
        var document = number;
        while (document.Parent is { } parent) document = parent;

        var known = Known.GetOrAdd(number.Json, static _ => new());
        return known.GetOrAdd((document.Contract.Type, number.Pointer), static (_, member) => Search(member), number);
    }

    private static StoredMember? Search(DocumentMember number)
    {
        var json = number.Json;
        List<string> path = [];
        for (var member = number; member.Stored is { Owner.Contract: var owner }; member = member.Parent!)
        {
            path.Insert(0, member.Name!);
            var subclasses = owner.PolymorphismOptions?.DerivedTypes.Select(derived => derived.DerivedType) ?? [];
            var computed = subclasses.Prepend(owner.Type).SelectMany(type => json.ClassOf(type).Members).Where(one => one.IsComputed);
            var found = computed.FirstOrDefault(one => SamplesOf(one.Owner).Any(sample => Varies(one, sample, path, json)));
            if (found is not null) return found;
        }

        return null;
    }

    /// <summary>A class can refuse a made-up value, or use the number in only one state. So each member also varies alone.</summary>
    private static IEnumerable<JsonObject> SamplesOf(StoredClass owner)
    {
        var values = new SampleValues(owner.Contract.Options);
        var alone =
            from member in owner.Members
            from seed in SampleValues.OtherSeedsOf(member.Contract.Type)
            select new JsonObject { [member.Name] = ClassSamples.OrNull(() => values.JsonOf(member.Contract.Type, seed)) };
        var together = SampleValues.Seeds.Select(seed => ClassSamples.OrNull(() => values.JsonOf(owner.Contract.Type, seed)));
        return together.OfType<JsonObject>().Concat(alone);
    }

    private static bool Varies(StoredMember computed, JsonObject sample, List<string> path, DocumentJson json)
    {
        int?[] numbers = [null, 0, 1, 123_456];
        var texts = Array.ConvertAll(numbers, TextWith);
        if (!texts.OfType<string>().Distinct(StringComparer.Ordinal).Skip(1).Any()) return false;

        // A member that follows the clock or a new id differs for the same number too.
        return texts.SequenceEqual(numbers.Select(TextWith), StringComparer.Ordinal);

        string? TextWith(int? number) => ClassSamples.OrNull(() =>
        {
            var holder = sample;
            foreach (var name in path.SkipLast(1)) holder = (holder[name] ??= new JsonObject()).AsObject();
            if (number is null) holder.Remove(path[^1]);
            else holder[path[^1]] = number;

            var owner = json.Read(sample, computed.Owner.Contract.Type)!;
            return JsonSerializer.Serialize(computed.Property.Get!(owner), computed.Contract);
        });
    }
}
