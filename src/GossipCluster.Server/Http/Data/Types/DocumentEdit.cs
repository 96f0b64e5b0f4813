using System.Runtime.InteropServices;
using System.Text.Json;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary>Reads one operation on a document, and arranges its changes as a tree of steps.</summary>
/// <remarks>
/// <code>
/// {"set":{"/address/zip":"123"}, "remove":["/note"], "increment":{"/views":1, "/stock":{"by":-2,"at_least":0}},
///  "append":{"/tags":["new"]}, "default":{"/address":{}}, "expect":{"/state":"open"}, "expect_missing":["/paid"]}
/// </code>
/// </remarks>
internal sealed class DocumentEdit
{
    private readonly List<Change> _changes = [];
    private readonly List<Expectation> _expected = [];

    /// <summary>Takes a pointer. If it has a value, the parser is at that.</summary>
    private delegate void PointerReader(ref OperationParser parser, JsonPointer place);

    public Operation Read(ref OperationParser parser)
    {
        parser.BeginObject(DataType.Document);
        while (parser.NextMember(out var name))
        {
            if (name.SequenceEqual("put"u8)) Set(ref parser, JsonPointer.Root);
            else if (name.SequenceEqual("patch"u8)) Add(ref parser, JsonPointer.Root, DocumentValues.ReadRoot(ref parser, isPatch: true));
            else if (name.SequenceEqual("set"u8)) ReadObject(ref parser, "set", Set);
            else if (name.SequenceEqual("remove"u8)) ReadArray(ref parser, "remove", Remove);
            else if (name.SequenceEqual("increment"u8)) ReadObject(ref parser, "increment", Increment);
            else if (name.SequenceEqual("append"u8)) ReadObject(ref parser, "append", Append);
            else if (name.SequenceEqual("default"u8)) ReadObject(ref parser, "default", Default);
            else if (name.SequenceEqual("expect"u8)) ReadObject(ref parser, "expect", Expect);
            else if (name.SequenceEqual("expect_missing"u8)) ReadArray(ref parser, "expect_missing", ExpectMissing);
            else if (name.SequenceEqual("context"u8)) parser.Context();
            else parser.Fail(DocumentRefusals.UnknownPart(name));
        }

        SortDisjoint(ref parser);
        if (parser.HasFailed) return Operation.Delete.Instance;
        return new Operation.EditDocument(StepOf(CollectionsMarshal.AsSpan(_changes), level: 0)) { Expect = _expected };
    }

    private static void ReadObject(ref OperationParser parser, string part, PointerReader read)
    {
        if (parser.Token != JsonTokenType.StartObject)
            parser.Fail(DocumentRefusals.BadEdit($"{part} takes an object whose names are pointers"));
        while (parser.Next() && parser.Token != JsonTokenType.EndObject)
        {
            var place = JsonPointer.Read(ref parser);
            if (parser.Next()) read(ref parser, place);
        }
    }

    private static void ReadArray(ref OperationParser parser, string part, PointerReader read)
    {
        var isArray = parser.Token == JsonTokenType.StartArray;
        while (isArray && parser.Next() && parser.Token == JsonTokenType.String) read(ref parser, JsonPointer.Read(ref parser));
        if (parser.Token != JsonTokenType.EndArray) parser.Fail(DocumentRefusals.BadEdit($"{part} takes an array of pointers"));
    }

    private static DocumentStep.Increment? IncrementOf(ref OperationParser parser)
    {
        if (parser.TryInt64(out var number)) return new DocumentStep.Increment(number);
        if (parser.Token != JsonTokenType.StartObject) return null;

        long? by = null;
        long? atLeast = null;
        while (parser.NextMember(out var name))
        {
            if (!parser.TryInt64(out number)) return null;
            if (name.SequenceEqual("by"u8) && by is null) by = number;
            else if (name.SequenceEqual("at_least"u8) && atLeast is null) atLeast = number;
            else return null;
        }

        return by is { } amount ? new DocumentStep.Increment(amount) { AtLeast = atLeast } : null;
    }

    /// <summary>The step for sorted changes whose pointers are equal up to this level.</summary>
    private static DocumentStep StepOf(ReadOnlySpan<Change> changes, int level)
    {
        if (changes is [var first, .. var later] && first.Place.Names.Length == level)
        {
            if (later.IsEmpty) return first.Step;

            var given = (DocumentStep.Default)first.Step;
            return given with { Then = StepOf(later, level) };
        }

        List<MemberStep> members = [];
        while (!changes.IsEmpty)
        {
            var name = changes[0].Place.Names[level];
            var count = 1;
            while (count < changes.Length && changes[count].Place.Names[level].Span.SequenceEqual(name.Span)) count++;
            members.Add(new MemberStep(name, StepOf(changes[..count], level + 1)));
            changes = changes[count..];
        }

        return new DocumentStep.Enter(members);
    }

    private void Set(ref OperationParser parser, JsonPointer place) =>
        Add(ref parser, place, DocumentValues.ReadStep(ref parser, place.Names.Length, isPatch: false));

    private void Default(ref OperationParser parser, JsonPointer place)
    {
        var initial = DocumentValues.ReadStep(ref parser, place.Names.Length, isPatch: false);
        Add(ref parser, place, new DocumentStep.Default(initial, Then: null));
    }

    private void Remove(ref OperationParser parser, JsonPointer place) => Add(ref parser, place, new DocumentStep.Remove());

    private void Increment(ref OperationParser parser, JsonPointer place)
    {
        if (IncrementOf(ref parser) is { } increment) Add(ref parser, place, increment);
        else parser.Fail(DocumentRefusals.BadIncrement);
    }

    private void Append(ref OperationParser parser, JsonPointer place)
    {
        if (parser.Token != JsonTokenType.StartArray)
            parser.Fail(DocumentRefusals.BadEdit("append takes an array of new elements for each pointer"));

        List<ReadOnlyMemory<byte>> elements = [];
        DocumentValues.CheckDepth(ref parser, place.Names.Length);
        while (parser.Next() && parser.Token != JsonTokenType.EndArray)
        {
            parser.Count();
            elements.Add(DocumentValues.ReadText(ref parser, place.Names.Length + 1));
        }

        Add(ref parser, place, new DocumentStep.Append(elements));
    }

    private void Expect(ref OperationParser parser, JsonPointer place) =>
        _expected.Add(new Expectation(place.Names, DocumentValues.ReadText(ref parser, place.Names.Length)));

    private void ExpectMissing(ref OperationParser parser, JsonPointer place) => _expected.Add(new Expectation(place.Names, Json: default));

    private void Add(ref OperationParser parser, JsonPointer place, DocumentStep step)
    {
        if (place.Names is [] && step is not (DocumentStep.OnMembers or DocumentStep.Default)) parser.Fail(DocumentRefusals.NoMember);
        _changes.Add(new Change(place, step));
    }

    private void SortDisjoint(ref OperationParser parser)
    {
        _changes.Sort(Change.Compare);
        for (var i = 1; i < _changes.Count && !parser.HasFailed; i++)
        {
            var before = _changes[i - 1];
            if (before.Allows(_changes[i])) continue;

            var isWhole = before is { Place.Names: [], IsDefault: false };
            parser.Fail(isWhole ? DocumentRefusals.NotAlone : DocumentRefusals.Overlap(before.Place, _changes[i].Place));
        }
    }

    private readonly record struct Change(JsonPointer Place, DocumentStep Step)
    {
        public bool IsDefault => Step is DocumentStep.Default;

        /// <summary>By pointer. A default comes before the change at its place.</summary>
        public static int Compare(Change one, Change other)
        {
            var order = JsonPointer.Compare(one.Place, other.Place);
            return order != 0 ? order : other.IsDefault.CompareTo(one.IsDefault);
        }

        /// <summary>Only a default can be followed by changes at or below its place.</summary>
        public bool Allows(Change next) => IsDefault ? Compare(this, next) != 0 : !Place.Overlaps(next.Place);
    }
}
