using System.Text.Json;
using GossipCluster.Client.Queries;

namespace GossipCluster.Client;

/// <summary>Which documents of a bucket belong to a class: those with its prefix of keys, and with its discriminator.</summary>
internal sealed class ClassScope(Type type, DocumentJson json)
{
    private readonly string? _prefix = KeyPrefixAttribute.Of(type);
    private readonly Discriminator? _discriminator = Discriminator.Of(type, json);

    /// <summary>Empty if the class has none.</summary>
    public string KeyPrefix => _prefix ?? string.Empty;

    /// <summary>What tells its documents from others, in words. Subscriptions store this text. New subclasses do not change it.</summary>
    public string Marks
    {
        get
        {
            var keys = KeyPrefix.Length == 0 ? "any key" : $"the key prefix \"{JsonEncodedText.Encode(KeyPrefix)}\"";
            return _discriminator?.Own is { } own ? $"{keys} and the discriminator {own.GetRawText()}" : keys;
        }
    }

    /// <summary>False if nothing tells the documents of the class from others.</summary>
    public bool IsMarked => _prefix is not null || _discriminator is { MayBeMissing: false };

    private bool IsKnownByKey => !type.IsAbstract && type.IsDefined(typeof(KeyPrefixAttribute), inherit: false);

    private Discriminator? Selector =>
        field ??= _discriminator is not null && IsKnownByKey ? _discriminator with { MayBeMissing = true } : _discriminator;

    public Clause ToCondition()
    {
        var keys = KeyPrefix.Length == 0 ? Clause.True : new Clause.Prefix(Subject.Key, KeyPrefix);
        return Selector is { } selector ? Clause.AllOf(keys, selector.At(string.Empty)) : keys;
    }

    /// <summary>True if a query of the class would find the document.</summary>
    public bool Selects(string key, JsonElement document) =>
        Includes(key, document) && (Selector is not { MayBeMissing: false } needed || document.TryGetProperty(needed.Name, out _));

    /// <summary>False if a document is known to have another class. Version 0.5 has stored subclasses without a discriminator.</summary>
    public bool Includes(string key, JsonElement document) =>
        key.StartsWith(KeyPrefix, StringComparison.Ordinal) && _discriminator?.NamesOtherClass(document) != true;

    /// <summary>If nothing marks the class, a document of another one would be read as an object with only default values.</summary>
    public void RequirePlausible(JsonElement document, string bucket, string key)
    {
        if (IsMarked) return;

        var stored = json.ClassOf(type);
        if (HasMemberOf(stored, document) || MayHaveClass(stored, document)) return;

        throw new InvalidOperationException(
            $"The document {bucket}/{key} seems to be no {type.Name}, because it has none of its members. "
            + "Name the keys of that class with [KeyPrefix]. An empty prefix names all keys.");
    }

    private static bool IsTelling(string name) => !name.Equals("id", StringComparison.OrdinalIgnoreCase);

    /// <summary>Finds only the spelling of the class, but makes no strings.</summary>
    private static bool HasMemberOf(StoredClass stored, JsonElement document)
    {
        foreach (var member in stored.Members)
        {
            if (IsTelling(member.Name) && document.TryGetProperty(member.Name, out _)) return true;
        }

        return false;
    }

    private bool MayHaveClass(StoredClass stored, JsonElement document)
    {
        var names = document.EnumerateObject().Select(member => member.Name).Where(IsTelling);
        if (!names.Any() || names.Any(name => stored.Find(name) is not null || name == _discriminator?.Name)) return true;
        return !stored.Members.Any(member => IsTelling(member.Name)) || stored.Contract.Properties.Any(one => one.IsExtensionData);
    }
}
