using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Client;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>What the compiled code of a <see cref="Blueprint"/> offers.</summary>
public abstract class GeneratedClass
{
    private readonly Dictionary<string, DocumentType> _reflecting = [];

    public required JsonSerializerContext Context { get; init; }

    /// <summary>The settings of the context, with reflection in place of the source generator.</summary>
    internal JsonSerializerOptions Reflection => new(Context.Options) { TypeInfoResolver = new DefaultJsonTypeInfoResolver() };

    internal DocumentType WithReflection(string type, DocumentType documents)
    {
        if (!_reflecting.ContainsKey(type)) _reflecting[type] = documents.With(Reflection);
        return _reflecting[type];
    }

    /// <summary>Returns the first broken law with the history that has led to it; null if there is none.</summary>
    internal abstract Task<string?> RunAsync(Stage stage, Blueprint blueprint, int historyCount);
}

/// <summary>A class with its older version.</summary>
public sealed class GeneratedClass<T, TOlder> : GeneratedClass
    where T : class
    where TOlder : class
{
    public required Func<int, T> Create { get; init; }

    public required Func<int, TOlder> CreateOlder { get; init; }

    public required Func<T, string> Show { get; init; }

    public required Expression<Func<T, long?>> Version { get; init; }

    public required IReadOnlyList<GeneratedChange<T, TOlder>> Changes { get; init; }

    public required IReadOnlyList<(string Trait, Func<int, Expression<Func<T, bool>>> For)> Conditions { get; init; }

    public required IReadOnlyList<Expression<Func<T, object?>>> Unique { get; init; }

    internal override async Task<string?> RunAsync(Stage stage, Blueprint blueprint, int historyCount)
    {
        var uniqueType = await stage.DeclareUniqueAsync(this);
        string? broken = null;
        for (var number = 0; number < historyCount && broken is null; number++)
            broken = await new History<T, TOlder>(stage, blueprint, this, uniqueType, number).RunAsync();

        await stage.CloseDevicesAsync();
        return broken;
    }
}

/// <summary>One change as C# on objects, and as the steps of an update if it has any.</summary>
public sealed record GeneratedChange<T, TOlder>(
    string Trait, string Code, Func<T, int, T> Edit, Func<TOlder, int, TOlder>? OlderEdit, Action<DocumentChange<T>, int>? Update);
