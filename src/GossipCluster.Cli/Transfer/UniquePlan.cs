using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using GossipCluster.Cli.DataTypes;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Cli.Transfer;

/// <summary>Checks that an import leaves no duplicates in unique indexes, and finds the documents that must wait for a value.</summary>
/// <remarks>Add all documents of the file first, and then the stored documents of their buckets. It keeps only hashes.</remarks>
/// <param name="indexes">The unique indexes of each bucket type.</param>
/// <param name="unit">What the file consists of, such as "line".</param>
internal sealed class UniquePlan(ILookup<string, UniqueValues> indexes, string unit)
{
    private readonly Dictionary<Guid, long> _lineOfKey = [];
    private readonly Dictionary<Guid, Guid> _keyOfValue = [];
    private readonly List<(long Line, string Cause)> _problems = [];
    private readonly List<(Guid Key, Guid Holder)> _waits = [];

    /// <summary>Null if the file says which values are numbers.</summary>
    public GuessedKinds? Guesses { get; init; }

    public HashSet<(string Type, string Bucket)> Buckets { get; } = [];

    public IReadOnlyList<(long Line, string Cause)> Problems => _problems;

    /// <summary>For a key of the file, the other keys of the file that have its values now, and give them up.</summary>
    public ILookup<Guid, Guid> Holders => _waits.Distinct().ToLookup(wait => wait.Key, wait => wait.Holder);

    public static Guid NameOf(FileKey key) => HashOf(key, key.Key, []);

    public void AddImported(FileKey key, long line)
    {
        if (!indexes.Contains(key.Type)) return;

        Buckets.Add((key.Type, key.Bucket));
        Guesses?.Observe(key.Value);
        var name = NameOf(key);
        _lineOfKey[name] = line;
        foreach (var index in indexes[key.Type])
        {
            if (ValuesOf(key, index) is not { } values)
            {
                Note(line, $"The document has too many values for the index {index.Index}.");
                continue;
            }

            foreach (var value in values) _keyOfValue.TryAdd(value, name);
            foreach (var first in OwnersOf(values, besides: name).Take(1))
                Note(line, $"The index {index.Index} refuses it, because {unit} {_lineOfKey[first]} has the same value.");
        }
    }

    public void AddStored(FileKey key)
    {
        var name = NameOf(key);
        foreach (var index in indexes[key.Type])
        {
            var cause = $"The index {index.Index} refuses it, because the stored {Excerpt.Quote(key.Key)} has the same value.";
            var takers = OwnersOf(ValuesOf(key, index) ?? [], besides: name).ToList();
            if (_lineOfKey.ContainsKey(name))
            {
                _waits.AddRange(takers.Select(taker => (taker, name)));
                continue;
            }

            foreach (var taker in takers) Note(_lineOfKey[taker], cause);
            if (Guesses?.AsRow(key.Value) is not { } row) continue;

            var hiddenTakers = OwnersOf(ValuesOf(key, index, row) ?? [], besides: name).Except(takers);
            foreach (var taker in hiddenTakers) Note(_lineOfKey[taker], $"{cause} {Guesses.Explain(key.Value)}");
        }
    }

    private static Guid[]? ValuesOf(FileKey key, UniqueValues index) =>
        ValuesOf(key, index, JsonMarshal.GetRawUtf8Value(key.Value).ToArray());

    private static Guid[]? ValuesOf(FileKey key, UniqueValues index, byte[] json) =>
        index.Of(key.Key, json)?.Select(value => HashOf(key, index.Index, value)).ToArray();

    private static Guid HashOf(FileKey key, string name, byte[] value)
    {
        var place = Encoding.UTF8.GetBytes($"{key.Type.Length} {key.Bucket.Length} {name.Length} {key.Type}{key.Bucket}{name}");
        return MemoryMarshal.Read<Guid>(SHA256.HashData([.. place, .. value]));
    }

    private IEnumerable<Guid> OwnersOf(Guid[] values, Guid besides) =>
        values.Where(_keyOfValue.ContainsKey).Select(value => _keyOfValue[value]).Where(owner => owner != besides).Distinct();

    private void Note(long line, string cause)
    {
        if (_problems.Count < ImportFile.ProblemsMax) _problems.Add((line, cause));
    }
}
