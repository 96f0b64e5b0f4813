using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using static GossipCluster.Client.ObjectJson;

#pragma warning disable RS0026, RS0027 // The priorities decide between the overloads with optional parameters.

namespace GossipCluster.Client;

/// <content>Objects, as JSON.</content>
public partial class RegisterType
{
    /// <summary>Assigns an object as JSON, with its public properties and fields. A string is stored as it is.</summary>
    [OverloadResolutionPriority(ReflectionPriority), RequiresUnreferencedCode(UsesReflection), RequiresDynamicCode(UsesReflection)]
    public Task<Written<T>> AssignAsync<T>(
        string bucket, string? key, T value, WriteOptions? options = null, CancellationToken cancel = default) =>
        AssignAsync(bucket, key, value, Reflect<T>(), options, cancel);

    /// <summary>Assigns an object as JSON, with a contract from the source generator or from options of your own.</summary>
    [OverloadResolutionPriority(TypeInfoPriority)]
    public async Task<Written<T>> AssignAsync<T>(
        string bucket, string? key, T value, JsonTypeInfo<T> typeInfo, WriteOptions? options = null, CancellationToken cancel = default)
    {
        var written = await AssignAsync(bucket, key, Write(value, typeInfo), options, cancel);
        var after = written.Value is null ? default : Read(written.Value, typeInfo, $"{bucket}/{written.Key}");
        return new Written<T>(written.Key, after, written.Context, written.Copies) { ETag = written.ETag };
    }

    /// <summary>Reads an object. If the key does not exist, the value is the default of its type.</summary>
    /// <exception cref="JsonException">The register holds something else.</exception>
    [OverloadResolutionPriority(ReflectionPriority), RequiresUnreferencedCode(UsesReflection), RequiresDynamicCode(UsesReflection)]
    public Task<Datum<T>> ReadAsync<T>(string bucket, string key, ReadOptions? options = null, CancellationToken cancel = default) =>
        ReadAsync(bucket, key, Reflect<T>(), options, cancel);

    /// <summary>Reads an object with a contract. If the key does not exist, the value is the default of its type.</summary>
    /// <exception cref="JsonException">The register holds something else.</exception>
    [OverloadResolutionPriority(TypeInfoPriority)]
    public Task<Datum<T>> ReadAsync<T>(
        string bucket, string key, JsonTypeInfo<T> typeInfo, ReadOptions? options = null, CancellationToken cancel = default) =>
        ReadAsAsync(bucket, key, json => Read(Parse(json), typeInfo, $"{bucket}/{key}")!, none: default!, options, cancel);

    /// <summary>Reports changes as objects. A register that holds something else is <see cref="WatchEventKind.Unreadable"/>.</summary>
    [OverloadResolutionPriority(ReflectionPriority), RequiresUnreferencedCode(UsesReflection), RequiresDynamicCode(UsesReflection)]
    public IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(
        string bucket, string? key = null, WatchOptions? options = null, CancellationToken cancel = default) =>
        WatchAsync(bucket, key, Reflect<T>(), options, cancel);

    /// <summary>Reports changes as objects, with a contract. A null key means the whole bucket.</summary>
    [OverloadResolutionPriority(TypeInfoPriority)]
    public IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(
        string bucket, string? key, JsonTypeInfo<T> typeInfo, WatchOptions? options = null, CancellationToken cancel = default) =>
        WatchAsAsync(bucket, key, changed => Read(Parse(changed.Value), typeInfo, $"{bucket}/{changed.Key}")!, options, cancel);
}
