using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client.Queries;

/// <summary>The standard JSON of computed values, and of those inside ids. An application's serializer may lack it.</summary>
[JsonSerializable(typeof(int))]
[JsonSerializable(typeof(long))]
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(Guid))]
[JsonSerializable(typeof(DateTime))]
internal sealed partial class PlainContracts : JsonSerializerContext
{
    /// <summary>Null for other types.</summary>
    public static JsonTypeInfo? Of(Type type) => Default.GetTypeInfo(type);
}
