namespace GossipCluster.Client.Differences;

/// <summary>Why an edit depends on a place.</summary>
internal enum CheckKind
{
    /// <summary>The callback has replaced this value.</summary>
    Value,

    /// <summary>The same for a collection, or for a null that becomes an object. By default, this check needs a majority.</summary>
    Deciding,

    /// <summary>The callback has assigned this object.</summary>
    Object,

    /// <summary>An unchanged member of an assigned object. The callback has either copied it, or assigned the same value.</summary>
    Unchanged,

    /// <summary>The callback has assigned this dictionary, or removed entries.</summary>
    Dictionary,

    /// <summary>A computed member can depend on anything in the document.</summary>
    Document,

    /// <summary>The callback has removed this element. It must still exist, with any value.</summary>
    Present,

    /// <summary>The callback has appended to this list. It must still exist, or the append would create it again.</summary>
    Extended,
}

/// <summary>A place that must still have what the edit has read.</summary>
/// <param name="Place">The place and its value.</param>
/// <param name="Kind">The reason.</param>
/// <param name="IsForDevices">True if a device guards it too, although its callback cannot run again.</param>
internal sealed record Check(Place Place, CheckKind Kind, bool IsForDevices)
{
    /// <summary>More checks are replaced by one of the whole document, to keep an operation within its limits.</summary>
    public const int CountMax = 5_000;

    /// <summary>Leaves out the checks that another one includes.</summary>
    public static List<Check> Outermost(IEnumerable<Check> checks)
    {
        List<Check> distinct = [.. checks.DistinctBy(check => check.Place.Pointer, StringComparer.Ordinal)];
        if (distinct.Count < 2) return distinct;

        var pointers = distinct.Select(check => check.Place.Pointer).ToHashSet(StringComparer.Ordinal);
        distinct.RemoveAll(check => IsBelowAny(check.Place.Pointer, pointers));
        return distinct;
    }

    private static bool IsBelowAny(ReadOnlySpan<char> pointer, HashSet<string> pointers)
    {
        var lookup = pointers.GetAlternateLookup<ReadOnlySpan<char>>();
        while (!pointer.IsEmpty)
        {
            pointer = pointer[..pointer.LastIndexOf('/')];
            if (lookup.Contains(pointer)) return true;
        }

        return false;
    }
}
