using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using GossipCluster.Client.Edits;
using GossipCluster.Core.Data.Documents;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary>Reads one operation on a document, and arranges its changes as a tree of steps.</summary>
internal sealed class DocumentEdit : EditReader<OperationParser>
{
    private readonly List<Change> _changes = [];
    private readonly List<Expectation> _expected = [];
    private JsonPointer _place;

    public Operation Read(ref OperationParser parser)
    {
        parser.BeginObject(DataType.Document);
        ReadParts(ref parser);
        SortDisjoint(ref parser);
        if (parser.HasFailed) return Operation.Delete.Instance;
        return new EditDocument(StepOf(CollectionsMarshal.AsSpan(_changes), level: 0)) { Expect = _expected };
    }

    protected override void TakeRoot() => _place = JsonPointer.Root;

    protected override void TakePointer(ref OperationParser json) => _place = JsonPointer.Read(ref json);

    protected override void TakeStep(ref OperationParser json, EditPart part)
    {
        var names = _place.Names;
        if (part.Kind == EditKind.Expect) _expected.Add(new Expectation(names, DocumentValues.ReadText(ref json, names.Length)));
        else if (part.Kind == EditKind.ExpectMissing) _expected.Add(new Expectation(names, Json: default));
        else if (part.Kind > EditKind.ExpectMissing) json.Fail(DocumentRefusals.BadEdit($"this node does not run {part.Name}"));
        else Add(ref json, ReadStep(ref json, part.Kind, names.Length));
    }

    protected override void TakeIncrement(ref OperationParser json, EditPart part, decimal by, decimal? atLeast)
    {
        if (by.Scale > 0 || atLeast?.Scale > 0) TakeFault(ref json, part, EditFault.BadAmount);
        else Add(ref json, new DocumentStep.Increment((long)by) { AtLeast = (long?)atLeast });
    }

    protected override void TakeEntryMember(ref OperationParser json, EntryMembers member) => TakeEntry(ref json);

    protected override void TakeEntry(ref OperationParser json) => json.Fail(DocumentRefusals.BadEdit("this node does not run arrange"));

    protected override void TakeUnknown(ref OperationParser json, scoped ReadOnlySpan<byte> name)
    {
        if (name.SequenceEqual("context"u8)) json.Context();
        else json.Fail(DocumentRefusals.UnknownPart(name));
    }

    protected override void TakeFault(
        ref OperationParser json, EditPart part, EditFault fault, scoped ReadOnlySpan<byte> member = default) =>
        json.Fail(DocumentRefusals.Malformed(part, fault));

    private static DocumentStep ReadStep(ref OperationParser parser, EditKind kind, int depth) => kind switch
    {
        EditKind.Put or EditKind.Set => DocumentValues.ReadStep(ref parser, depth, isPatch: false),
        EditKind.Patch => DocumentValues.ReadStep(ref parser, depth, isPatch: true),
        EditKind.Default => new DocumentStep.Default(DocumentValues.ReadStep(ref parser, depth, isPatch: false), Then: null),
        EditKind.Remove => new DocumentStep.Remove(),
        EditKind.Append => new DocumentStep.Append(ReadElements(ref parser, depth)),
        _ => throw new UnreachableException($"No step for {kind}."),
    };

    private static List<ReadOnlyMemory<byte>> ReadElements(ref OperationParser parser, int depth)
    {
        List<ReadOnlyMemory<byte>> elements = [];
        DocumentValues.CheckDepth(ref parser, depth);
        while (parser.Next() && parser.Token != JsonTokenType.EndArray)
        {
            parser.Count();
            elements.Add(DocumentValues.ReadText(ref parser, depth + 1));
        }

        return elements;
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

    private void Add(ref OperationParser parser, DocumentStep step)
    {
        if (_place.Names is [] && step is not (DocumentStep.OnMembers or DocumentStep.Default)) parser.Fail(DocumentRefusals.NoMember);
        _changes.Add(new Change(_place, step));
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
