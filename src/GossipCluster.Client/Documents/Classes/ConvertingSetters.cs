namespace GossipCluster.Client;

/// <summary>A setter that hashes or scales its value would do that again on each read. The stored value goes into its field.</summary>
internal static class ConvertingSetters
{
    /// <summary>True if the setter changes even a value that it has made itself. Trimming or clamping does not.</summary>
    public static bool ConvertsAgain(StoredMember member, object owner, Action<object, object?> setter)
    {
        if (CodeOf(member) == TypeCode.Object) return false;

        var once = member.Property.Get!(owner);
        setter(owner, once);
        return !Equals(member.Property.Get(owner), once);
    }

    /// <summary>Puts the value into the field that the getter returns, if there is one.</summary>
    public static void Bypass(StoredMember member, object owner, object? value)
    {
        var shown = member.Property.Get!(owner);
        foreach (var candidate in ClassReflection.FieldsOf(owner.GetType()))
        {
            if (candidate.FieldType != member.Contract.Type || !Equals(candidate.GetValue(owner), shown)) continue;

            candidate.SetValue(owner, value);
            if (Equals(member.Property.Get(owner), value)) return;
            candidate.SetValue(owner, shown);
        }
    }

    /// <summary>False for fractions and times. A property that shows another one in a second unit rounds these.</summary>
    public static bool MustBeExact(StoredMember member) => CodeOf(member) is TypeCode.String or (>= TypeCode.SByte and <= TypeCode.UInt64);

    private static TypeCode CodeOf(StoredMember member) =>
        Type.GetTypeCode(Nullable.GetUnderlyingType(member.Contract.Type) ?? member.Contract.Type);
}
