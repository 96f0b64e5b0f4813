using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Documents.Data;

/// <summary>A JSON object as compact UTF-8. Members are ordered by the bytes of their names, and numbers keep their text.</summary>
public sealed record DocumentValue(ReadOnlyMemory<byte> Json) : DataValue(DataType.Document);
