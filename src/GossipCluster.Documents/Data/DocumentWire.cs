using System.Diagnostics;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;
using static GossipCluster.Documents.Data.DocumentStep;

namespace GossipCluster.Documents.Data;

/// <summary>The binary form of an <see cref="EditDocument"/>: its tree of steps, then its expectations.</summary>
internal static class DocumentWire
{
    // Each level of a document can have a default and the step that follows it.
    private const int NestingMax = 2 * (OperationLimits.DepthMax + 1);

    // An edit begins with one of these if its expectations have kinds. All other edits keep the form that 0.5 reads.
    private const byte WithKinds = 0x80;
    private const byte WithKindsAndLocal = 0x81;

    // This and an identity can come before all of that.
    private const byte WithIdentity = 0x82;

    // These can be the very first bytes, the receipt in front.
    private const byte ForFirstPrimary = 0x83;
    private const byte WithReceipt = 0x84;

    private enum Kind : byte
    {
        Set = 1,
        SetObject = 2,
        Merge = 3,
        Enter = 4,
        Remove = 5,
        Increment = 6,
        Append = 7,
        Default = 8,
        SetWhole = 9,
        AddDecimal = 10,
        OnElements = 11,
        Rewrite = 12,
        AddWithLimit = 13,
    }

    public static void Write(WireWriter writer, EditDocument edit)
    {
        if (!edit.Receipt.IsEmpty)
        {
            writer.WriteByte(WithReceipt);
            writer.WritePrefixed(edit.Receipt.Span);
        }

        if (edit.WantsFirstPrimary) writer.WriteByte(ForFirstPrimary);
        if (edit.Identity is { } identity)
        {
            writer.WriteByte(WithIdentity);
            DocumentIdentity.Form.Write(writer, identity);
        }

        var hasKinds = edit.IsLocal || edit.Expect.Any(expected => expected.Kind != ExpectationKind.Value);
        if (hasKinds) writer.WriteByte(edit.IsLocal ? WithKindsAndLocal : WithKinds);

        Write(writer, edit.Root);
        writer.WriteCount(edit.Expect.Count);
        foreach (var expected in edit.Expect)
        {
            if (hasKinds) writer.WriteCount((int)expected.Kind);
            ElementList.Write(writer, expected.Path);
            writer.WritePrefixed(expected.Json.Span);
        }
    }

    public static EditDocument Read(ref WireReader reader)
    {
        var receipt = Take(ref reader, WithReceipt) ? reader.ReadPrefixed().ToArray() : default(ReadOnlyMemory<byte>);
        var wantsFirstPrimary = Take(ref reader, ForFirstPrimary);
        uint? identity = Take(ref reader, WithIdentity) ? DocumentIdentity.Form.Read(ref reader) : null;
        var ahead = reader;
        var first = ahead.ReadByte();
        var hasKinds = first is WithKinds or WithKindsAndLocal;
        if (hasKinds) reader.ReadByte();

        var root = ReadStep(ref reader, nesting: 0);
        var expect = new List<Expectation>();
        for (var left = reader.ReadCount(2); left > 0 && !reader.Failed; left--)
        {
            var kind = hasKinds ? (ExpectationKind)reader.ReadInt((int)ExpectationKind.Hash, "the kind of a guard") : ExpectationKind.Value;
            expect.Add(new Expectation(ElementList.Read(ref reader), reader.ReadPrefixed().ToArray()) { Kind = kind });
        }

        return new EditDocument(root)
        {
            Expect = expect,
            IsLocal = first == WithKindsAndLocal,
            WantsFirstPrimary = wantsFirstPrimary,
            Identity = identity,
            Receipt = receipt,
        };
    }

    private static bool Take(ref WireReader reader, byte marker)
    {
        var ahead = reader;
        if (ahead.ReadByte() != marker) return false;

        reader.ReadByte();
        return true;
    }

    private static void Write(WireWriter writer, DocumentStep step)
    {
        writer.WriteByte((byte)KindOf(step));
        switch (step)
        {
            case Set set:
                writer.WritePrefixed(set.Json.Span);
                break;
            case OnMembers inner:
                writer.WriteCount(inner.Members.Count);
                foreach (var member in inner.Members)
                {
                    writer.WritePrefixed(member.Name.Span);
                    Write(writer, member.Step);
                }

                break;
            case OnElements inner:
                writer.WriteCount(inner.Elements.Count);
                foreach (var element in inner.Elements)
                {
                    StepForms.Selector.Write(writer, element.Selector);
                    Write(writer, element.Step);
                }

                StepForms.Placements.Write(writer, inner.Placements);
                ElementList.Write(writer, inner.Appended);
                break;
            case Increment { Limit: not null } increment:
                StepForms.LimitedIncrement.Write(writer, increment);
                break;
            case Increment { HasPlaces: true } increment:
                StepForms.DecimalIncrement.Write(writer, increment);
                break;
            case Increment increment:
                writer.WriteSigned(long.CreateSaturating(increment.By));
                Forms.Flag.Write(writer, increment.AtLeast is not null);
                if (increment.AtLeast is { } least) writer.WriteSigned(long.CreateSaturating(least));
                break;
            case Append append:
                ElementList.Write(writer, append.Elements);
                break;
            case Default given:
                Write(writer, given.Initial);
                Forms.Flag.Write(writer, given.Then is not null);
                if (given.Then is not null) Write(writer, given.Then);
                break;
        }
    }

    private static Kind KindOf(DocumentStep step) => step switch
    {
        Set => Kind.Set,
        SetObject { IsWhole: true } => Kind.SetWhole,
        SetObject => Kind.SetObject,
        Merge => Kind.Merge,
        Enter => Kind.Enter,
        Remove => Kind.Remove,
        OnElements => Kind.OnElements,
        Increment { Limit: not null } => Kind.AddWithLimit,
        Increment { HasPlaces: true } => Kind.AddDecimal,
        Increment => Kind.Increment,
        Append => Kind.Append,
        Default => Kind.Default,
        Rewrite => Kind.Rewrite,
        _ => throw new UnreachableException($"No form for step {step.GetType().Name}."),
    };

    private static DocumentStep ReadStep(ref WireReader reader, int nesting)
    {
        var kind = (Kind)reader.ReadByte();
        if (!Enum.IsDefined(kind) || nesting > NestingMax) reader.Fail("a step of a document, not nested too deeply");
        if (reader.Failed) return new Remove();

        var below = nesting + 1;
        return kind switch
        {
            Kind.Set => new Set(LargeBytes.CopyOf(reader.ReadPrefixed())),
            Kind.SetObject => new SetObject(ReadMembers(ref reader, below)),
            Kind.Merge => new Merge(ReadMembers(ref reader, below)),
            Kind.Enter => new Enter(ReadMembers(ref reader, below)),
            Kind.Increment => new Increment(reader.ReadSigned()) { AtLeast = Forms.Flag.Read(ref reader) ? reader.ReadSigned() : null },
            Kind.Append => new Append(ElementList.Read(ref reader)),
            Kind.Default => new Default(ReadStep(ref reader, below), Forms.Flag.Read(ref reader) ? ReadStep(ref reader, below) : null),
            Kind.SetWhole => new SetObject(ReadMembers(ref reader, below)) { IsWhole = true },
            Kind.AddDecimal => StepForms.DecimalIncrement.Read(ref reader),
            Kind.AddWithLimit => StepForms.LimitedIncrement.Read(ref reader),
            Kind.OnElements => ReadElements(ref reader, below),
            Kind.Rewrite => new Rewrite(),
            _ => new Remove(),
        };
    }

    private static OnElements ReadElements(ref WireReader reader, int nesting)
    {
        var elements = new List<ElementStep>();
        for (var left = reader.ReadCount(3); left > 0 && !reader.Failed; left--)
            elements.Add(new ElementStep(StepForms.Selector.Read(ref reader), ReadStep(ref reader, nesting)));
        return new OnElements(elements) { Placements = StepForms.Placements.Read(ref reader), Appended = ElementList.Read(ref reader) };
    }

    private static List<MemberStep> ReadMembers(ref WireReader reader, int nesting)
    {
        var members = new List<MemberStep>();
        for (var left = reader.ReadCount(2); left > 0 && !reader.Failed; left--)
            members.Add(new MemberStep(reader.ReadPrefixed().ToArray(), ReadStep(ref reader, nesting)));
        return members;
    }
}
