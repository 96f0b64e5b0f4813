namespace GossipCluster.Json.Conditions;

/// <summary>What a <see cref="Condition"/> asks of a document or an element. An index can answer without its JSON.</summary>
internal interface ITested
{
    /// <inheritdoc cref="Operand.ValuesIn"/>
    List<byte[]> ValuesOf(Operand operand);

    /// <inheritdoc cref="IndexedMember.TextsIn"/>
    List<ReadOnlyMemory<byte>> TextsOf(IndexedMember member);
}

/// <summary>The name of a key and its JSON.</summary>
internal readonly ref struct TestedText(ReadOnlySpan<byte> name, ReadOnlyMemory<byte> json) : ITested
{
    private readonly ReadOnlySpan<byte> _name = name;

    public List<byte[]> ValuesOf(Operand operand) => operand.ValuesIn(_name, json);

    public List<ReadOnlyMemory<byte>> TextsOf(IndexedMember member) => member.TextsIn(json);
}
