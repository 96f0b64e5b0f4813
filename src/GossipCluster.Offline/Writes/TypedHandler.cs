using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Client.Differences;
using GossipCluster.Json;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Conflicts;
using GossipCluster.Offline.Sync;

namespace GossipCluster.Offline.Writes;

/// <summary>Shows conflicts to a handler of the application as objects, and turns its results into steps.</summary>
internal sealed class TypedHandler<T>(string bucket, Func<Conflict<T>, T?> resolve, DocumentJson json)
    where T : class
{
    public ConflictHandler ToHandler() =>
        new(typeof(T), [.. Classes().Select(TypedWrite.NameOf)], KeyPrefixAttribute.Of(typeof(T)) ?? string.Empty, Resolve);

    /// <summary>A subclass that is not listed would be read as its base, and the result of the handler would lack its changes.</summary>
    private IEnumerable<Type> Classes() =>
        (json.ContractOf(typeof(T)).PolymorphismOptions?.DerivedTypes.Select(derived => derived.DerivedType) ?? []).Append(typeof(T));

    /// <summary>The edit that turns the present document into the result of a handler; null if there is no result.</summary>
    private Resolution? Resolve(DocumentConflict conflict)
    {
        T? result = null;
        List<LeftPart> left = [];
        var write = TypedWrite.Edit<T>(bucket, conflict.Key, initial: null, Edit, EditMode.Merge, json, guardsValues: true);
        var steps = TypedChanges.StepsOf([write], _ => conflict.Present);
        return result is null ? null : new Resolution(steps, left);

        T Edit(T present)
        {
            (var merged, left) = conflict.Merge(EditsBetween, version => json.WriteForEdit(Read(version)), IsKnown);
            var mine = Read(conflict.Mine);
            result = resolve(new Conflict<T>(conflict.Key, Read(conflict.Start), mine, present, Read(merged)));

            // With these two, the application itself has said what becomes of all steps.
            var dropsAll = ReferenceEquals(result, present);
            if (dropsAll || ReferenceEquals(result, mine)) left.RemoveAll(one => dropsAll || IsKnown(one.Part.Pointer));
            return result ?? present;
        }

        bool IsKnown(string pointer) => JsonPointer.TokensOf(pointer) is not [var first, ..] || Classes()
            .Select(type => ClassShape.Of(json, json.ContractOf(type)))
            .Any(shape => !shape.IsClass || shape.Contract.Properties.Any(one => one.IsExtensionData)
                || shape.Reads(JsonPointer.Unescape(first)) || first == shape.Discriminator);

        Step[] EditsBetween(JsonObject before, JsonObject after) =>
            TypedWrite.Edit<T>(bucket, conflict.Key, initial: null, _ => Read(after), EditMode.Merge, json).FitTo(before);

        T Read(JsonObject version) => json.Read<T>(JsonElement.Parse(version.ToJsonString()), $"{bucket}/{conflict.Key}");
    }
}
