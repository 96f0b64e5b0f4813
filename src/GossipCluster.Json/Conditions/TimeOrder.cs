namespace GossipCluster.Json.Conditions;

/// <summary>Where the strings that <see cref="TimeSpellings"/> reads stand among the other strings. An index has both places.</summary>
/// <remarks>Each number is the first byte of such a value inside an index. Queries see it as <see cref="IndexValue.Text"/>.</remarks>
internal enum TimeOrder : byte
{
    /// <summary>For prefixes, and for the cursors of version 0.5.</summary>
    ByText = 7,

    /// <summary>For ranges.</summary>
    ByMoment = 8,
}
