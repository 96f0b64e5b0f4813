using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using static GossipCluster.Client.ObjectJson;

#pragma warning disable RS0026, RS0027 // The priorities decide between the overloads with optional parameters.

namespace GossipCluster.Client;

/// <content>Objects in register fields, as JSON.</content>
public sealed partial class MapOperation
{
    /// <summary>Assigns an object to a register field as JSON. A string is stored as it is.</summary>
    [OverloadResolutionPriority(ReflectionPriority), RequiresUnreferencedCode(UsesReflection), RequiresDynamicCode(UsesReflection)]
    public MapOperation Register<T>(string field, T value) => Register(field, value, Reflect<T>());

    /// <summary>Assigns an object to a register field, with a contract from the source generator or from options of your own.</summary>
    public MapOperation Register<T>(string field, T value, JsonTypeInfo<T> typeInfo) => Register(field, Write(value, typeInfo));
}

/// <content>Objects in register fields, as JSON.</content>
public sealed partial class MapValue
{
    /// <summary>The object in a register field; the default of its type if there is no such field.</summary>
    /// <exception cref="JsonException">The field holds something else.</exception>
    [RequiresUnreferencedCode(UsesReflection), RequiresDynamicCode(UsesReflection)]
    public T? Register<T>(string field) => Register(field, Reflect<T>());

    /// <inheritdoc cref="Register{T}(string)"/>
    public T? Register<T>(string field, JsonTypeInfo<T> typeInfo) =>
        Registers.TryGetValue(field, out var text) ? Read(text, typeInfo, $"the field '{field}'") : default;
}

/// <content>Objects in register fields, as JSON.</content>
public partial class MapType
{
    /// <summary>Assigns an object to one register field as JSON. The other fields stay. A string is stored as it is.</summary>
    [OverloadResolutionPriority(ReflectionPriority), RequiresUnreferencedCode(UsesReflection), RequiresDynamicCode(UsesReflection)]
    public Task<Written<MapValue>> AssignAsync<T>(
        string bucket, string? key, string field, T value, WriteOptions? options = null, CancellationToken cancel = default) =>
        AssignAsync(bucket, key, field, value, Reflect<T>(), options, cancel);

    /// <summary>Assigns an object to one register field, with a contract from the source generator or from options of your own.</summary>
    [OverloadResolutionPriority(TypeInfoPriority)]
    public Task<Written<MapValue>> AssignAsync<T>(
        string bucket, string? key, string field, T value, JsonTypeInfo<T> typeInfo, WriteOptions? options = null,
        CancellationToken cancel = default) =>
        UpdateAsync(bucket, key, Operation.Map().Register(field, value, typeInfo), options, cancel);

    /// <summary>Reads the object in one register field. <see cref="Datum{T}.Exists"/> says whether the field exists.</summary>
    /// <exception cref="JsonException">The field holds something else.</exception>
    [OverloadResolutionPriority(ReflectionPriority), RequiresUnreferencedCode(UsesReflection), RequiresDynamicCode(UsesReflection)]
    public Task<Datum<T>> ReadAsync<T>(
        string bucket, string key, string field, ReadOptions? options = null, CancellationToken cancel = default) =>
        ReadAsync(bucket, key, field, Reflect<T>(), options, cancel);

    /// <inheritdoc cref="ReadAsync{T}(string, string, string, ReadOptions, CancellationToken)"/>
    [OverloadResolutionPriority(TypeInfoPriority)]
    public async Task<Datum<T>> ReadAsync<T>(
        string bucket, string key, string field, JsonTypeInfo<T> typeInfo, ReadOptions? options = null, CancellationToken cancel = default)
    {
        var map = await ReadAsync(bucket, key, options, cancel);
        var value = map.Value!.Registers.TryGetValue(field, out var text)
            ? Read(text, typeInfo, $"the field '{field}' of {bucket}/{key}")
            : default;
        return new Datum<T>(text is not null, value, map.Context) { TimeToLive = map.TimeToLive, ETag = map.ETag };
    }
}
