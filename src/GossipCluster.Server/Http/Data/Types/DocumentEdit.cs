using System.Buffers;
using System.Diagnostics;
using System.Text.Json;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Data;
using GossipCluster.Json.Edits;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary>Reads one operation on a document.</summary>
internal sealed class DocumentEdit : EditReader<OperationParser>
{
    private static readonly Placement EmptyEntry = new();

    private readonly StepTree _steps = new();
    private readonly List<Placement> _placements = [];
    private readonly List<Expectation> _expected = [];
    private SentPointer _place;
    private Placement _entry = EmptyEntry;
    private bool _isLocal;
    private bool _wantsFirstPrimary;
    private ReadOnlyMemory<byte> _receipt;

    public Operation Read(ref OperationParser parser)
    {
        parser.BeginObject(DataType.Document);
        ReadParts(ref parser);
        if (!parser.HasFailed && _steps.Sort() is { } overlap) parser.Fail(overlap);
        if (parser.HasFailed) return Operation.Delete.Instance;
        return new EditDocument(_steps.Root())
        {
            Expect = _expected,
            IsLocal = _isLocal,
            WantsFirstPrimary = _wantsFirstPrimary,
            Receipt = _receipt,
        };
    }

    protected override void TakeRoot() => _place = SentPointer.Root;

    protected override void TakePointer(ref OperationParser json) => _place = SentPointer.Read(ref json);

    protected override void TakeStep(ref OperationParser json, EditPart part)
    {
        if (part.Kind == EditKind.Local) _isLocal = true;
        else if (part.Kind == EditKind.FirstPrimary) _wantsFirstPrimary = true;
        else if (part.Kind == EditKind.Receipt) _receipt = ReadHash(ref json, DocumentRefusals.BadReceipt);
        else if (part.Kind == EditKind.Arrange) AddPlacements(ref json);
        else if (EditGrammar.IsGuard(part.Kind)) _expected.Add(ReadGuard(ref json, part.Kind));
        else Add(ref json, ReadStep(ref json, part.Kind, _place.Names.Length));
    }

    protected override void TakeIncrement(ref OperationParser json, EditPart part, decimal by, decimal? atLeast, decimal? limit) =>
        Add(ref json, new DocumentStep.Increment(by) { AtLeast = atLeast, Limit = limit });

    protected override void TakeEntryMember(ref OperationParser json, EntryMembers member) => _entry = member switch
    {
        EntryMembers.Insert => _entry with { Inserted = DocumentValues.ReadText(ref json, _place.Names.Length + 1) },
        EntryMembers.Move => _entry with { Moved = ReadSelector(ref json) },
        EntryMembers.After => _entry with { After = new(ReadSelector(ref json)) },
        _ => _entry with { Before = new(ReadSelector(ref json)) },
    };

    protected override void TakeEntry(ref OperationParser json)
    {
        json.Count();
        _placements.Add(_entry);
        _entry = EmptyEntry;
    }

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
        EditKind.Replace => AsWhole(DocumentValues.ReadStep(ref parser, depth, isPatch: false)),
        EditKind.Patch => DocumentValues.ReadStep(ref parser, depth, isPatch: true),
        EditKind.Default => new DocumentStep.Default(DocumentValues.ReadStep(ref parser, depth, isPatch: false), Then: null),
        EditKind.Remove => new DocumentStep.Remove(),
        EditKind.Append => new DocumentStep.Append(ReadElements(ref parser, depth)),
        _ => throw new UnreachableException($"No step for {kind}."),
    };

    private static DocumentStep AsWhole(DocumentStep value) => value is DocumentStep.SetObject set ? set with { IsWhole = true } : value;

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

    private static ReadOnlyMemory<byte> ReadHash(ref OperationParser parser, Refusal otherwise)
    {
        var hash = new byte[Expectation.HashBytes];
        var digits = parser.Token == JsonTokenType.String ? parser.Text().Span : default;
        var isHash = digits.Length == 2 * hash.Length && Convert.FromHexString(digits, hash, out _, out _) == OperationStatus.Done;
        if (!isHash) parser.Fail(otherwise);
        return hash;
    }

    private static ElementSelector? ReadSelector(ref OperationParser parser) =>
        parser.Token == JsonTokenType.Null ? null : SentPointer.ReadSelector(ref parser, parser.Text());

    private Expectation ReadGuard(ref OperationParser parser, EditKind kind) => kind switch
    {
        EditKind.Expect => new Expectation(_place.Names, DocumentValues.ReadText(ref parser, _place.Names.Length)),
        EditKind.ExpectMissing => new Expectation(_place.Names, Json: default),
        EditKind.ExpectPresent => new Expectation(_place.Names, Json: default) { Kind = ExpectationKind.Presence },
        EditKind.ExpectHash =>
            new Expectation(_place.Names, ReadHash(ref parser, DocumentRefusals.BadHash)) { Kind = ExpectationKind.Hash },
        _ => throw new UnreachableException($"No guard for {kind}."),
    };

    private void AddPlacements(ref OperationParser parser)
    {
        DocumentValues.CheckDepth(ref parser, _place.Names.Length);
        Add(ref parser, new DocumentStep.OnElements([]) { Placements = [.. _placements] });
        _placements.Clear();
    }

    private void Add(ref OperationParser parser, DocumentStep step)
    {
        if (_place.Names is [] && step is not (DocumentStep.OnMembers or DocumentStep.Default)) parser.Fail(DocumentRefusals.NoMember);
        _steps.Add(_place, step);
    }
}
