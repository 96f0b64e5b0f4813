using System.Runtime.CompilerServices;
using System.Text;
using GossipCluster.Cli.DataTypes;
using GossipCluster.Cli.Paths;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Cli.Transfer.Redis;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.Transfer;

/// <summary>A key that is checked and can be written.</summary>
/// <param name="Key">The key, with its data type and its expiry.</param>
/// <param name="Type">Its bucket type.</param>
/// <param name="Redis">The same as a Redis key; null for other keys.</param>
/// <param name="Line">Its line in the file.</param>
internal sealed record ImportKey(FileKey Key, StoredType Type, RedisEntry? Redis, long Line);

/// <summary>The keys of a file, checked against the bucket types of a cluster.</summary>
/// <param name="source">The file.</param>
/// <param name="findType">Asks the cluster for the bucket type of a key; null if it has none of that name.</param>
internal sealed class ImportFile(TextSource source, Func<FileKey, CancellationToken, Task<StoredType?>> findType)
{
    public const int ProblemsMax = 20;

    private const int TypesMax = 1_000;

    private readonly Dictionary<string, StoredType?> _types = new(StringComparer.Ordinal);
    private readonly Dictionary<string, StoredType> _newTypes = new(StringComparer.Ordinal);
    private readonly List<(long Line, string Cause)> _problems = [];
    private string _unit = "line";

    // Whether any row or object has named its key, as those of an export do.
    private bool _hasNames;

    /// <summary>The bucket type of all keys; null if the file names it.</summary>
    public string? Type { get; init; }

    /// <summary>The bucket of all keys; null if the file names it.</summary>
    public string? Bucket { get; init; }

    /// <summary>How each row or object becomes a document; null if the file has the form of an export.</summary>
    public DocumentLayout? Documents { get; init; }

    public CsvOptions Csv { get; init; } = new();

    /// <summary>The time of the cluster, from which the <c>ttl</c> of a bucket type counts.</summary>
    public TimeProvider Clock { get; set; } = TimeProvider.System;

    /// <summary>True if a missing bucket type is no error.</summary>
    public bool MayCreateTypes { get; init; }

    /// <summary>The bucket types that the cluster lacks. Like the next three, it is known after <see cref="CheckAsync"/>.</summary>
    public IReadOnlyCollection<StoredType> NewTypes => _newTypes.Values;

    public bool HasRedisKeys { get; private set; }

    /// <summary>True for a table of documents, which does not say whether a cell is a number or a text.</summary>
    public bool GuessesKinds { get; private set; }

    /// <summary>True if the file has keys of the type <c>redis</c> that are no Redis values.</summary>
    public bool HasRedisMaps { get; private set; }

    /// <summary>Sentences about what the import has guessed, and what it ignores.</summary>
    public IReadOnlyList<string> Notes { get; private set; } = [];

    /// <summary>What the numbers of places count, such as "line".</summary>
    public string Unit => _unit;

    /// <summary>The message that refuses the file.</summary>
    public string Describe(IReadOnlyList<(long Line, string Cause)> problems)
    {
        var lines = problems.OrderBy(problem => problem.Line).Select(problem => $"{_unit} {problem.Line}: {Printable.Line(problem.Cause)}");
        var more = problems.Count == ProblemsMax ? "\nThere may be more problems." : string.Empty;
        return $"Nothing was imported from {source.Path}:\n{string.Join('\n', lines)}{more}";
    }

    /// <summary>Reads the whole file.</summary>
    /// <exception cref="CommandException">The file has problems. The message lists the first ones.</exception>
    public async Task CheckAsync(Action<ImportKey> accepted, CancellationToken cancel)
    {
        using var duplicates = new DuplicateKeys();
        var hasKeys = false;
        await foreach (var key in ReadAsync(cancel))
        {
            hasKeys = true;
            duplicates.Add(key.Key, key.Line);
            HasRedisKeys |= key.Redis is not null;
            HasRedisMaps |= key.Redis is null && key.Type.IsRedis;
            accepted(key);
        }

        var repeated = duplicates.Find().Take(ProblemsMax - _problems.Count).ToList();
        foreach (var (line, first) in repeated)
            _problems.Add((line, $"The same key is {(_unit == "line" ? "on" : "in")} {_unit} {first}. Keep one of the two."));
        if (_problems.Count == 0 && !source.HasChanged) return;
        if (!hasKeys && FileKinds.OfText(source.Path, takesAnyJson: Documents is not null) is { } kind)
            throw new CommandException($"Nothing was imported. {kind}");
        throw new CommandException(_problems.Count == 0 ? $"Nothing was imported, because another program is writing {source.Path}."
            : Describe(_problems)
                + (repeated.Count > 0 && Documents is not null ? $"\n{DocumentLayout.DuplicateAdvice}" : string.Empty)
                + (_hasNames || Documents is not null ? string.Empty : $"\n{DocumentLayout.Advice}"));
    }

    /// <summary>Reads the file again, after <see cref="CheckAsync"/>.</summary>
    /// <exception cref="CommandException">The file has changed.</exception>
    public async IAsyncEnumerable<ImportKey> KeysAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        await foreach (var key in ReadAsync(cancel))
        {
            if (_problems.Count > 0) break;
            yield return key;
        }

        RequireUnchanged();
    }

    /// <summary>Call it before keys are written. A file that was cut or rewritten gives values that nobody has checked.</summary>
    /// <exception cref="CommandException">The file has changed.</exception>
    public void RequireUnchanged()
    {
        if (_problems.Count > 0 || source.HasChanged) throw new CommandException($"{source.Path} has changed during the import.");
    }

    private async IAsyncEnumerable<ImportKey> ReadAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        using var reader = Try(() => KeyFileReader.Of(source, Type, Bucket, Csv, Documents), reader: null);
        while (reader is not null && _problems.Count < ProblemsMax && Try(reader.MoveNext, reader))
        {
            cancel.ThrowIfCancellationRequested();
            if (Try(() => WithName(reader.Parse()), reader) is not { } key) continue;
            _hasNames = true;
            if (!_types.TryGetValue(key.Type, out var type) && _types.Count < TypesMax)
                _types[key.Type] = type = await findType(key, cancel);
            if (Try(() => Check(key, type ?? NewType(key), reader.Line), reader) is { } good) yield return good;
        }

        Notes = reader?.Notes ?? [];
        GuessesKinds = reader is CsvDocumentReader;
        _unit = reader?.Unit ?? _unit;
    }

    /// <summary>Runs a step. For bad input, it notes the problem, unless the last one had the same cause, and returns default.</summary>
    private T? Try<T>(Func<T> step, KeyFileReader? reader)
    {
        try
        {
            return step();
        }
        catch (DecoderFallbackException)
        {
            _problems.Add(source.FindBadByte());
        }
        catch (InvalidDataException wrong)
        {
            if (_problems is not [.., var last] || last.Cause != wrong.Message) _problems.Add((reader?.Line ?? 1, wrong.Message));
        }

        return default;
    }

    private static FileKey WithName(FileKey key) =>
        Key.TryCreate(key.Type, key.Bucket, key.Key, out _, out var error) ? key : throw new InvalidDataException(error);

    /// <summary>The line with the properties need not be the first, because people sort files.</summary>
    private StoredType NewType(FileKey key)
    {
        var type = _newTypes.GetValueOrDefault(key.Type) ?? FirstOfType(key);

        // If --type names a standard type such as documents, that type keeps its default properties.
        var followsFile = MayCreateTypes && (Type is null || StoredType.Offered(key.Type) is null);
        if (followsFile && key.IsAtomic && !type.IsRedis) type = type with { Atomic = true };
        if (followsFile && !key.Props.IsEmpty) type = type with { Properties = key.Props, Ttl = key.Props.Ttl ?? type.Ttl };
        _newTypes[key.Type] = type;
        return type;
    }

    /// <summary>A bucket type can never be deleted or get another number of copies, so it is created only on request.</summary>
    private StoredType FirstOfType(FileKey key)
    {
        if (StoredType.Offered(key.Type) is { } offered) return offered;
        if (!_types.ContainsKey(key.Type)) throw new InvalidDataException($"The file has more than {TypesMax} bucket types.");
        if (!MayCreateTypes || key.Datatype is null)
        {
            var option = key.Datatype is null ? string.Empty : ", or add --create-types";
            throw new InvalidDataException($"There is no bucket type {Excerpt.Quote(key.Type)}. Use 'gossip types create'{option}.");
        }

        return new StoredType(key.Type, key.Datatype, Ttl: key.Datatype == "limit" ? 0 : null);
    }

    private ImportKey Check(FileKey key, StoredType type, long line)
    {
        var (datatype, name) = (key.Datatype ?? (type.IsRedis ? "string" : type.Datatype), Excerpt.Quote(type.Name));
        var isRedisValue = type.IsRedis && datatype != type.Datatype;
        if (type.Retired) throw new InvalidDataException($"The bucket type {name} is retired, so it accepts no writes.");
        if (!isRedisValue && datatype != type.Datatype)
            throw new InvalidDataException($"datatype is {Excerpt.Quote(datatype)}, but the bucket type {name} has {type.Datatype}s.");
        key = key with { Datatype = datatype, Value = key.Cell?.ToJson(datatype) ?? key.Value, Cell = null, Expires = ExpiryOf(key, type) };
        if (MayCreateTypes) FileIndexes.Check(key, type);
        if (isRedisValue)
            return new ImportKey(key with { Key = RedisJson.StoredName(key.Key) }, type, RedisJson.EntryOf(key, type.Atomic), line);
        ValueCheck.Check(key, type.IsRedis);
        return new ImportKey(key, type, Redis: null, line);
    }

    private DateTimeOffset? ExpiryOf(FileKey key, StoredType type) => type.Ttl switch
    {
        null => key.Expires == FileKey.Never ? null : key.Expires,
        0 => key.Expires ?? FileKey.Never,
        { } seconds => key.Expires ?? Clock.GetUtcNow().AddSeconds(seconds),
    };
}
