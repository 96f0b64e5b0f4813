using System.Text.Json.Nodes;
using GossipCluster.Client;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>Random calls on two documents of a new bucket. Each call must agree with plain C#, or throw without a change.</summary>
internal sealed partial class History<T, TOlder>
    where T : class
    where TOlder : class
{
    private const int CallCount = 4;

    private static readonly string[] Keys = ["a", "b"];

    private readonly Stage _stage;
    private readonly Blueprint _blueprint;
    private readonly GeneratedClass<T, TOlder> _class;
    private readonly Random _random;
    private readonly string _bucket;
    private readonly string _type;
    private readonly bool _hasUnique;
    private readonly bool _usesReflection;
    private readonly DocumentType _documents;
    private readonly DocumentType _older;
    private readonly Dictionary<string, Source> _sources = [];
    private readonly List<string> _log = [];
    private int _number;

    public History(Stage stage, Blueprint blueprint, GeneratedClass<T, TOlder> generated, string? uniqueType, int number)
    {
        _stage = stage;
        _blueprint = blueprint;
        _class = generated;
        _random = new Random(unchecked((blueprint.Seed * 1_000) + number));
        _bucket = stage.NewName();
        _type = _random.GetItems<string>([Stage.Plain, Stage.Atomic, uniqueType ?? Stage.Atomic], 1)[0];
        _hasUnique = _type == uniqueType;
        _usesReflection = number % 2 == 0;
        _older = stage.Documents(_type, generated, usesReflection: true);
        _documents = stage.Documents(_type, generated, _usesReflection);
        Note($"history {number} in '{_type}', with {(_usesReflection ? "reflection" : "the source generator")}");
    }

    private CancellationToken Cancel => _stage.Cancel;

    /// <summary>Returns the broken law and the calls before it; null if there is none.</summary>
    public async Task<string?> RunAsync()
    {
        try
        {
            foreach (var key in Keys) await StartAsync(key);
            for (var call = 0; call < CallCount; call++) await CallAsync();
            return null;
        }
        catch (Exception broken) when (broken is not OperationCanceledException)
        {
            var law = broken is BrokenLawException ? broken.Message : $"The class cannot use its document: {broken}";
            return string.Join("\n  ", _log.Prepend(law));
        }
    }

    private void Note(FormattableString line) => _log.Add(FormattableString.Invariant(line));

    private int NextNumber()
    {
        _number += _random.Next(1, 13);
        return _number;
    }

    private TItem Pick<TItem>(IReadOnlyList<TItem> items) => items[_random.Next(items.Count)];

    private async Task<T> ReadAsync(string key) => (await _documents.ReadAsync<T>(_bucket, key, cancel: Cancel)).Value!;

    private async Task<string> StoredAsync(string key) => (await _documents.ReadAsync(_bucket, key, cancel: Cancel)).Value.ToString();

    private async Task StartAsync(string key)
    {
        var source = (Source)_random.Next(3);
        var number = NextNumber();
        try
        {
            if (source == Source.Older) await _older.PutAsync(_bucket, key, _class.CreateOlder(number), cancel: Cancel);
            else await _documents.PutAsync(_bucket, key, _class.Create(number), cancel: Cancel);
        }
        catch (GossipClusterException taken) when (taken.Title == Problem.DuplicateValue)
        {
            await StartAsync(key);
            return;
        }

        if (source == Source.Own) RequireCompleteIfPlain(_class.Create(number));
        if (source == Source.Own) Require(_class.Show(_class.Create(number)), await ReadAsync(key), "A put");
        if (source == Source.Import && _hasUnique) source = Source.Own;
        if (source == Source.Import)
        {
            var imported = Imports.Respell(JsonNode.Parse(await StoredAsync(key))!.AsObject(), _blueprint.Nesting, _random);
            await _older.PutAsync(_bucket, key, imported, cancel: Cancel);
        }

        _sources[key] = source;
        Note($"{key} starts as {await StoredAsync(key)}");
    }

    private async Task CallAsync()
    {
        _stage.CallCount++;
        var choice = _random.Next(10);
        if (choice < 2 && _class.Conditions.Count > 0) await QueryAsync();
        else if (choice < 5 && _type == Stage.Atomic) await ChangeOnBothSidesAsync(Pick(Keys));
        else await ChangeAsync(Pick(Keys), Pick(_class.Changes));

        if (_hasUnique) await RequireUniqueAsync();
    }

    private void Require(string expected, T read, string call)
    {
        var shown = _class.Show(read);
        if (shown != expected) throw new BrokenLawException($"{call} must give {expected}, but the document reads as {shown}.");
    }

    /// <summary>The client skips the comparison of a plain object with its JSON.</summary>
    private void RequireCompleteIfPlain(T document)
    {
        var json = _documents.Parts().Json;
        var contract = json.ContractFor(document);
        if (!PlainObjects.IsPlain(document, contract, json)) return;

        var written = DocumentJson.NodeOf(document, contract)!;
        var completed = written.DeepClone();
        new WrittenObjects(json, string.Empty).Complete(document, completed, contract);
        if (!JsonNode.DeepEquals(written, completed)) throw new BrokenLawException($"{written} is not plain: a read needs {completed}.");
    }

    private async Task RequireUniqueAsync()
    {
        var members = _class.Unique.Select(member => member.Compile(preferInterpretation: true)).ToList();
        var values = await Task.WhenAll(Keys.Select(async key => ValuesOf(await ReadAsync(key))));
        if (values[0] == values[1]) throw new BrokenLawException($"Two documents have the unique value {values[0]}.");

        string ValuesOf(T document) => Samples.Show([.. members.Select(member => member(document))]);
    }
}
