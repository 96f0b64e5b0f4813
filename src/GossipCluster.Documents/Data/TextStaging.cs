using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Documents.Data.DocumentStep;

namespace GossipCluster.Documents.Data;

/// <summary>Stages steps on and inside an <see cref="EditedText"/> at the cursor (see <see cref="ArrayElements"/>).</summary>
/// <remarks>Inside a text there are no markers: every new object is a text too. The items with that text are the owners.</remarks>
internal sealed class TextStaging(OperationStager stager, ElementMatches matches)
{
    private static readonly Set EmptyObject = new("{}"u8.ToArray());

    private readonly KeyCursor _cursor = stager.Cursor;
    private readonly DocumentWriter _writer = new(stager);

    public ReadBudget Budget { get; } = new(stager);

    public ElementMatches Matches => matches;

    public async Sliced<OperationError?> Change(DocumentStep? step, EditedText value, IReadOnlyList<Creation> owners)
    {
        var found = value.Base;
        switch (step)
        {
            case null:
                return null;
            case Remove:
                if (found is not null) await RemoveAll(value.Node, isMarked: !value.Original.IsEmpty, owners);
                return null;
            case Set or SetObject:
                return await Replace(value.Node, DocumentText.Of(step), owners);
            case Default given when found is { } version && given.Replaces(version.Text):
                return await CreateDefault(given, value.Node, owners);
            case Default given when found is not null || given is (_, Set or SetObject or Remove) or (Set, Merge):
                return await Change(given.Then, value, owners);
            case Default given:
                return await CreateDefault(given, value.Node, owners);
            case OnMembers inner when found is { IsWholeObject: true }:
                return await ChangeMembers(inner.Members, value, owners);
            case Merge:
                return await CreateDefault(new Default(EmptyObject, step), value.Node, owners);
            case Increment increment:
                _writer.AddOwnerItem(owners);
                return await new NumberStaging(stager).Increment(increment, value);
            case Append append when value.Node is not { HasParts: true }:
                _writer.AddOwnerItem(owners);
                return _writer.Append(append, found);
            case Append append:
                return await Change(new OnElements([]) { Appended = append.Elements }, value, owners);
            case OnElements elements when found is null or { IsArray: true }:
                return await new ArrayStaging(stager, this, value, owners).Change(elements);
            case OnElements:
                return DocumentErrors.NoArray(_cursor.Path);
            default:
                return found is { IsArray: true } ? DocumentErrors.InsideArray(_cursor.Path) : DocumentErrors.NoObject(_cursor.Path);
        }
    }

    /// <summary>Supersedes the items at and below the cursor. A part of a text that stays must be marked as gone.</summary>
    public async Sliced RemoveAll(MemberNode? node, bool isMarked, IReadOnlyList<Creation> owners)
    {
        await _writer.ClearShared(node);
        var hadItems = await stager.Removes.Remove(isBelow: true);
        if (isMarked) _writer.AddGone(_writer.Superseded.OwnersOfSuccessor(owners));
        else if (hadItems) _writer.Superseded.NoteRemoval();
    }

    public async Sliced<OperationError?> Replace(MemberNode? node, ReadOnlyMemory<byte> text, IReadOnlyList<Creation> owners)
    {
        await _writer.ClearShared(node);
        if ((_writer.RefuseLarge(text) ?? await _writer.Clear(isSet: true)) is { } error) return error;

        _writer.AddVersion(text, isDefault: false, _writer.Superseded.OwnersOfSuccessor(owners));
        return null;
    }

    private async Sliced<OperationError?> CreateDefault(Default given, MemberNode? node, IReadOnlyList<Creation> owners)
    {
        await _writer.ClearShared(node);
        var text = DocumentText.Of(given.Initial);
        if ((_writer.RefuseLarge(text) ?? await _writer.Clear(isSet: false)) is { } error) return error;

        var version = _writer.AddVersion(text, isDefault: true, _writer.Superseded.OwnersOfSuccessor(owners));
        return await Change(given.Then, new EditedText(new MemberNode { Winner = version }), owners: []);
    }

    private async Sliced<OperationError?> ChangeMembers(IReadOnlyList<MemberStep> steps, EditedText value, IReadOnlyList<Creation> owners)
    {
        if (!Budget.TrySpend(value.Base!.Value.Text.Length)) return DocumentErrors.ReadsTooMuch;

        using var start = _cursor.Here;
        if (value.PartWithMembers is { } part)
        {
            owners = _writer.BeginEditOfText(value.Node, owners);
            _ = _cursor.Enter(part.Field);
        }

        var members = value.Members().ToLookup(member => member.Name, member => member.Value, ElementList.ByContent);
        foreach (var (name, step) in steps)
        {
            using var place = _cursor.Enter(DocumentPath.Member(name));
            if (await Change(step, members[name].FirstOrDefault(), owners) is { } error) return error;
            await stager.Visit(_cursor.Path.Length);
        }

        return null;
    }
}
