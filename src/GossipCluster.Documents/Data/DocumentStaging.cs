using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Documents.Data.DocumentStep;

namespace GossipCluster.Documents.Data;

/// <summary>Stages the steps of an edit. It visits only the members that they name (docs/design.md#documents).</summary>
/// <remarks>
/// A set or remove supersedes everything at and below its place. A set of an object then writes all members and a marker. A write inside
/// an object never writes the marker, so it cannot bring back an object that was removed at the same time.
/// </remarks>
internal sealed class DocumentStaging(OperationStager stager, ElementMatches matches)
{
    private readonly KeyCursor _cursor = stager.Cursor;
    private DocumentWriter _writer;

    private DocumentGuards? _guards;

    private TextStaging Texts => field ??= new TextStaging(stager, matches);

    /// <summary>A guard cannot see what the other side of a split does to elements, so the set must not rewrite them.</summary>
    private bool SetsGuardedArray => _guards is { ExpectArrayHere: true } && !stager.Context.IsAtomic;

    public async Sliced<OperationError?> Stage(EditDocument edit)
    {
        _writer = new DocumentWriter(stager, edit);
        if (edit.Expect.Count > 0)
        {
            _guards = new DocumentGuards(stager);
            if (await _guards.Check(edit) is { } failed) return failed;
        }

        return edit.Root is Rewrite ? await new TextRewrite(stager).Stage() : await Change(edit.Root, parents: []);
    }

    /// <summary>Pairs the members of a default with the steps that follow it.</summary>
    private static IEnumerable<MemberStep> WithDefaults(IReadOnlyList<MemberStep> steps, IReadOnlyList<MemberStep> defaults)
    {
        var left = defaults.ToDictionary(member => member.Name, member => member.Step, ElementList.ByContent);
        foreach (var (name, step) in steps)
        {
            var then = step is Default inner ? inner.Then : step;
            left.Remove(name, out var initial);
            if (step is Default own && initial is Set set && own.Replaces(set.Json)) initial = own.Initial;
            yield return new MemberStep(name, initial is null ? step : new Default(initial, then));
        }

        foreach (var (name, initial) in left) yield return new MemberStep(name, new Default(initial, Then: null));
    }

    /// <summary>Runs a step at the cursor. The <paramref name="parents"/> have created the object that has this member.</summary>
    private async Sliced<OperationError?> Change(DocumentStep step, IReadOnlyList<Creation> parents)
    {
        if (step is Set set && SetsGuardedArray) step = ArrayDifference.Between(await ReadText(), set, _writer.BytesMax);
        if (step is Set or SetObject) return await Replace(step, parents);
        if (step is Remove)
        {
            if (await stager.Removes.Remove(isBelow: true)) stager.Removes.OwnNotes!.NoteRemoval();
            return null;
        }

        var creations = new List<Creation>(1);
        var found = DocumentMember.BaseAt(_cursor, creations);
        switch (step)
        {
            case OnMembers inner when found is { IsObject: true }:
                return await ChangeMembers(inner.Members, creations);
            case OnMembers when found is { IsWholeObject: true }:
            case Increment or OnElements when found is not { IsObject: true }:
            case Append when found is { IsArray: true } && DocumentPath.EditedParts(_cursor.Tree, [.. _cursor.Path]).Any():
                return await Texts.Change(step, await ReadText(), parents);
            case Enter when found is { IsArray: true }:
                return DocumentErrors.InsideArray(_cursor.Path);
            case Enter:
                return DocumentErrors.NoObject(_cursor.Path);
            case Default given when found is { } version && !given.Replaces(version.Text):
                return given.Then is null ? null : await Change(given.Then, parents);
            case Increment:
                return DocumentErrors.NoNumber(_cursor.Path);
            case OnElements:
                return DocumentErrors.NoArray(_cursor.Path);
            case Append append:
                _writer.AddOwnerItem(parents);
                return _writer.Append(append, found);
            default:
                return await Replace(step, parents);
        }
    }

    private async Sliced<OperationError?> ChangeMembers(IReadOnlyList<MemberStep> members, List<Creation> creations)
    {
        for (var i = 0; i < members.Count; i++)
        {
            using var place = _cursor.Enter(DocumentPath.Member(members[i].Name));
            if (await Change(members[i].Step, creations) is { } error) return error;
            await stager.Visit(_cursor.Path.Length);
        }

        return null;
    }

    private async Sliced<EditedText> ReadText() => (await DocumentMember.Read(_cursor, stager.Slicer)).AsText;

    private async Sliced<OperationError?> Replace(DocumentStep step, IReadOnlyList<Creation> parents) =>
        await _writer.Clear(isSet: step is Set or SetObject) ?? await Create(step, _writer.Superseded.OwnersOfSuccessor(parents));

    /// <summary>Runs a step at a place that is empty. Only the top of a new value has <paramref name="owners"/>.</summary>
    private Sliced<OperationError?> Create(DocumentStep step, IReadOnlyList<Creation> owners)
    {
        switch (step)
        {
            case Default given:
                return CreateDefault(given, owners);
            case Enter:
                return DocumentErrors.NoObject(_cursor.Path);
            case Set or SetObject { IsWhole: true }:
                var text = DocumentText.Of(step);
                if (_writer.RefuseLarge(text) is { } tooLarge) return tooLarge;

                _writer.AddVersion(text, isDefault: false, owners);
                return null;
            case OnMembers inner:
                return CreateObject(inner.Members, isDefault: false, owners);
            default:
                return AddTo(found: null, step);
        }
    }

    private Sliced<OperationError?> CreateDefault(Default given, IReadOnlyList<Creation> owners)
    {
        switch (given)
        {
            case (SetObject initial, null or Enter or Merge):
                var steps = (given.Then as OnMembers)?.Members ?? [];
                return CreateObject(WithDefaults(steps, initial.Members), isDefault: true, owners);
            case (Set initial, null or Increment or Append or OnElements):
                var version = _writer.AddVersion(initial.Json, isDefault: true, owners);
                return AddTo(version, given.Then);
            case (SetObject, Increment):
                return DocumentErrors.NoNumber(_cursor.Path);
            case (SetObject, Append or OnElements):
                return DocumentErrors.NoArray(_cursor.Path);
            default:
                return Create(given.Then!, owners);
        }
    }

    private async Sliced<OperationError?> CreateObject(IEnumerable<MemberStep> members, bool isDefault, IReadOnlyList<Creation> owners)
    {
        var before = stager.Writer.ItemCount;
        foreach (var (name, step) in members)
        {
            using var place = _cursor.Enter(DocumentPath.Member(name));
            if (await Create(step, owners: []) is { } error) return error;
            await stager.Visit(_cursor.Path.Length);
        }

        _writer.AddMarker(stager.Writer.ItemCount - before, isDefault, owners);
        return null;
    }

    private Sliced<OperationError?> AddTo(MemberVersion? found, DocumentStep? step)
    {
        if (step is null or Remove) return null;
        return Texts.Change(step, new EditedText(new MemberNode { Winner = found }), owners: []);
    }
}
