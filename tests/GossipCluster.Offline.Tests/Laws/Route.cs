namespace GossipCluster.Offline.Tests.Laws;

/// <summary>The call by which an application makes a change.</summary>
internal enum Route
{
    Edit,
    Update,
    OlderEdit,
    Transaction,
    Batch,
    DeviceEdit,
    DeviceUpdate,
}

/// <summary>How a waiting change meets that of the office.</summary>
internal enum Meeting
{
    Upload,
    Handler,
    Migration,

    /// <summary>The endpoint refuses the change, and the office merges it.</summary>
    Office,
}

/// <summary>Who has stored a document. That decides how much a query can know of it.</summary>
internal enum Source
{
    /// <summary>The class itself. Queries are exact.</summary>
    Own,

    /// <summary>The older class. Queries are exact, unless a read converts its values, or computes them.</summary>
    Older,

    /// <summary>Another program, with its own spelling. A query can miss the document, but must not return it wrongly.</summary>
    Import,
}

/// <summary>A call has neither agreed with plain C#, nor thrown without a change.</summary>
internal sealed class BrokenLawException(string message) : Exception(message);
