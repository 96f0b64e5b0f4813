using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json;

namespace GossipCluster.Client;

/// <summary>The number that a document gets when its transaction commits.</summary>
public sealed class AssignedNumber
{
    private readonly DocumentMember _member;
    private long? _value;

    internal AssignedNumber(string key, LambdaExpression member, string counter, DocumentJson json)
    {
        ArgumentException.ThrowIfNullOrEmpty(counter);
        if (counter == key) throw new ArgumentException("The counter must be another document.", nameof(counter));

        _member = DocumentMember.Of(member, json);
        if ((MemberType != typeof(int) && MemberType != typeof(long)) || !IsStoredProperty(_member))
            throw new ArgumentException($"'{member}' must be an int or long that is not computed, and in no collection.", nameof(member));

        var type = member.Parameters[0].Type;
        KeyPrefixAttribute.RequireFor(type, key);
        RequireOutsidePrefixes(counter, type);
        if (NumberDependents.FirstOf(_member) is { } stale)
        {
            throw new NotSupportedException(
                $"{stale} is computed from the number, so it would be stored before the cluster assigns that. "
                + "Mark it with [JsonIgnore], and use the number in queries.");
        }

        Item = new AtomicItem(key) { Number = (counter, _member.Pointer) };
    }

    /// <summary>The number, from 1.</summary>
    /// <exception cref="InvalidOperationException">The transaction has not committed.</exception>
    public long Value => _value ?? throw new InvalidOperationException(
        $"The number of '{Item.Key}' is not known, because the commit assigns it. Use it after the transaction has succeeded.");

    internal AtomicItem Item { get; }

    private Type MemberType => Nullable.GetUnderlyingType(_member.Contract.Type) ?? _member.Contract.Type;

    /// <summary>Takes the results of a batch that has the items of these numbers in the same order. All other values are objects.</summary>
    internal static void Learn(IEnumerable<AssignedNumber> numbers, IEnumerable<Datum<JsonElement>> results)
    {
        var given = results.Select(result => result.Value).Where(value => value.ValueKind == JsonValueKind.Number);
        foreach (var (number, value) in numbers.Zip(given)) number._value = value.GetInt64();
    }

    /// <summary>Gives an object the number that its document has now.</summary>
    internal void CopyTo(object document)
    {
        try
        {
            Set(_member, document, MemberType == typeof(int) ? checked((int)Value) : (object)Value);
        }
        catch (Exception readOnly) when (readOnly is InvalidOperationException or OverflowException or TargetInvocationException)
        {
            // The object does not take the number. The transaction has committed, so it must not seem to have failed.
        }
    }

    private static void RequireOutsidePrefixes(string counter, Type type)
    {
        if (KeyPrefixAttribute.Of(type) is not { Length: > 0 } prefix) return;
        if (counter.StartsWith(prefix, StringComparison.Ordinal))
        {
            throw new ArgumentException(
                $"The counter '{counter}' would count as a {type.Name}. Give it a key outside the [KeyPrefix] '{prefix}'.",
                nameof(counter));
        }

        RequireOutsidePrefixes(counter, type.BaseType!);
    }

    private static bool IsStoredProperty(DocumentMember member) =>
        member.Parent is null || (member.Stored is { IsComputed: false } && IsStoredProperty(member.Parent));

    private static object? Get(DocumentMember member, object document) => member.Parent is null ? document
        : Get(member.Parent, document) is { } owner && member.Stored!.Owner.Contract.Type.IsInstanceOfType(owner)
            ? member.Stored.Property.Get?.Invoke(owner)
            : null;

    private static void Set(DocumentMember member, object document, object value)
    {
        var stored = member.Stored!;
        if (Get(member.Parent!, document) is not { } owner || !stored.Owner.Contract.Type.IsInstanceOfType(owner)) return;

        if (stored.Property.AttributeProvider is PropertyInfo { CanWrite: true } property) property.SetValue(owner, value);
        else if (stored.Property.Set is { } set) set(owner, value);
        else if (stored.Field is { } field && field.FieldType == member.Contract.Type) field.SetValue(owner, value);

        // The getter of a struct has returned a copy.
        if (owner is ValueType) Set(member.Parent!, document, owner);
    }
}
