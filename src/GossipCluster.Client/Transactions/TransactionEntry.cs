using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client.Differences;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>The read and the changes of one key in one run of a transaction.</summary>
internal sealed class TransactionEntry(string key, string place, DocumentJson json)
{
    // The class as which the stored document was read, and how to compare an object with it. Null after a delete.
    private (Type Class, Func<object, DocumentDifference> DifferenceTo)? _tracked;

    // Serializes a new document. The callback can still change its object until the commit.
    private Func<JsonObject>? _writeNew;

    private object? _value;
    private TimeSpan? _timeToLive;
    private bool _isDeleted;
    private bool _wasGiven;
    private long? _lastNumber;

    public string Key => key;

    public Datum<JsonElement>? Read { get; set; }

    /// <summary>True if the key was created without a read.</summary>
    public bool MustBeAbsent { get; private set; }

    /// <summary>True if a read needs no request.</summary>
    public bool IsKnown => Read is not null || MustBeAbsent || _isDeleted;

    private bool KeepsStored => Read is { Exists: true } && !_isDeleted;

    public T? ValueAs<T>()
        where T : class
    {
        RequireNoCounter();
        if (KeepsStored && _tracked is null) Track<T>();
        return _value is null or T ? (T?)_value : throw OtherClass(typeof(T));
    }

    public void Store<T>(T document, TimeSpan? timeToLive)
        where T : class
    {
        RequireNoCounter();
        if (!IsKnown) throw new InvalidOperationException($"The transaction has not read {place}. Read it first, or use Create.");
        if (KeepsStored && _tracked is null) Track<T>();
        if (_tracked is { } tracked && !tracked.Class.IsInstanceOfType(document)) throw OtherClass(document.GetType());

        if (!KeepsStored) _writeNew = () => json.WriteAt(key, document);
        _value = document;
        _wasGiven = true;
        _timeToLive = timeToLive ?? _timeToLive;
    }

    public void Create<T>(T document, TimeSpan? timeToLive)
        where T : class
    {
        if (KeepsStored || _value is not null) throw ExistsAlready();

        if (!IsKnown) MustBeAbsent = true;
        Store(document, timeToLive);
    }

    public long TakeNumber()
    {
        if (_value is not null || _isDeleted)
            throw new InvalidOperationException($"The transaction has {place} as an object, not as a counter.");

        // A counter that expired would give its numbers again.
        _timeToLive = Timeout.InfiniteTimeSpan;
        _lastNumber = checked((_lastNumber ?? StoredNumber()) + 1);
        return _lastNumber.Value;
    }

    public void Delete()
    {
        RequireNoCounter();
        _isDeleted = true;
        _tracked = null;
        _writeNew = null;
        _value = null;
        _timeToLive = null;
    }

    /// <summary>The changes of the key. The first has the condition that the key is still as it was read.</summary>
    public List<AtomicItem> Writes(StepForm form)
    {
        List<AtomicItem> writes = [];
        if (_isDeleted) writes.Add(new AtomicItem(key) { Deletes = true });
        if (OperationOf(form) is { } operation) writes.Add(new AtomicItem(key, operation) { TimeToLive = _timeToLive });
        if (writes.Count > 0) writes[0] = writes[0] with { IfMatch = Read?.ETag, IfAbsent = MustBeAbsent };
        return writes;
    }

    /// <summary>The condition of a key that a commit does not change.</summary>
    /// <remarks>A read would return the document again, and the cluster would keep that result for retries.</remarks>
    public AtomicItem Condition() => new(key, Read!.Exists ? NoChange() : null) { IfMatch = Read.ETag };

    public GossipClusterException ExistsAlready() => new(Failure.Refused, $"The transaction cannot create {place}, because it exists.")
    {
        Status = HttpStatusCode.PreconditionFailed,
        Title = Problem.ConditionFailed,
    };

    private static Operation NoChange()
    {
        var steps = new DocumentSteps();
        steps.Default(string.Empty, new JsonObject());
        return DocumentOperation.Edit(steps);
    }

    private static Operation Counting(long last)
    {
        var steps = new DocumentSteps();
        steps.Default(string.Empty, new JsonObject());
        steps.Set("/last", last);
        return DocumentOperation.Edit(steps);
    }

    private long StoredNumber()
    {
        if (!Read!.Exists) return 0;

        return Read.Value.Member("last") is { ValueKind: JsonValueKind.Number } last && last.TryGetInt64(out var number)
            ? number
            : throw new InvalidOperationException($"The document {place} is no counter, because its member 'last' is no integer.");
    }

    private void RequireNoCounter()
    {
        if (_lastNumber is not null) throw new InvalidOperationException($"The transaction has {place} as a counter, not as an object.");
    }

    private Operation? OperationOf(StepForm form)
    {
        if (_lastNumber is { } last) return Counting(last);
        if (_writeNew is not null) return DocumentOperation.Put(_writeNew());
        if (_tracked is not { } tracked) return null;

        // A document that was only read does not get the defaults of the reader's class.
        var difference = tracked.DifferenceTo(_value!);
        if (!difference.ChangesState && !_wasGiven) return null;

        var steps = difference.ForTransaction(form);
        if (!steps.IsEmpty) return DocumentOperation.Edit(steps);
        return _timeToLive is null ? null : NoChange();
    }

    private void Track<T>()
        where T : class
    {
        var tracked = new TrackedObject<T>(Read!.Value, initial: null, json, place);
        _tracked = (typeof(T), edited => tracked.DifferenceTo((T)edited));
        _value = tracked.Value;
    }

    private InvalidOperationException OtherClass(Type wanted) => new(
        $"The transaction has {place} as a {_value!.GetType().Name}, so it cannot also be a {wanted.Name}. "
        + "To change the class of a document, call Delete and then Create.");
}
