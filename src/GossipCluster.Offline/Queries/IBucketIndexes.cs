using GossipCluster.Client.Queries;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Offline.Queries;

/// <summary>The indexes of the confirmed documents of a bucket. Each has the kept parts of the values of one member.</summary>
internal interface IBucketIndexes
{
    /// <summary>The keys always have an index.</summary>
    bool Has(Subject subject);

    /// <summary>Builds the missing indexes, as far as their limit and the disk allow.</summary>
    /// <param name="subjects">The members that a query uses.</param>
    /// <param name="isIntact">False for the key of a damaged row.</param>
    void Prepare(IReadOnlyList<Subject> subjects, Func<string, bool> isIntact);

    /// <summary>Counts entries, and stops at a limit.</summary>
    long Count(Subject subject, ValueSet values, long limit);

    /// <summary>The entries in the order of their values and keys. Only one scan may run at a time.</summary>
    IEnumerable<(byte[] Value, string Key)> Scan(Subject subject, ValueSet values, bool descends = false);

    List<byte[]> ValuesOf(Subject subject, string key);

    /// <summary>The documents of which the device has only the keys. It can also name some that have shrunk or gone since.</summary>
    IEnumerable<string> TooLargeKeys();
}
