using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Core.Data.Documents.DocumentStep;

namespace GossipCluster.Core.Data.Documents;

/// <summary>Stages the steps of an edit. It visits only the members that they name (docs/design.md#0076).</summary>
/// <remarks>
/// A set or remove supersedes everything at and below its place. A set of an object then writes all members and a marker. A write inside
/// an object never writes the marker, so it cannot bring back an object that was removed at the same time.
/// </remarks>
internal sealed class DocumentStaging(OperationStager stager)
{
    private readonly KeyCursor _cursor = stager.Cursor;
    private readonly DocumentWriter _writer = new(stager);

    public async Sliced<OperationError?> Stage(EditDocument edit)
    {
        var bytesLeft = stager.Ids.Limits.WholeKeyBytesMax;
        foreach (var (path, expected) in edit.Expect)
        {
            var (found, readBytes) = await DocumentMember.JsonAt(_cursor, path, stager.Slicer);
            bytesLeft -= readBytes;
            stager.GuardBytes += readBytes;
            if (bytesLeft < 0 || found.Length > stager.Ids.Limits.OperationBytesMax) return DocumentErrors.ReadsTooMuch;
            if (DocumentText.AreEqual(found, expected)) continue;
            if (edit.Root is Enter && !_cursor.HasValue) return DocumentErrors.NoObject(_cursor.Path);
            return DocumentErrors.Unexpected(path, mustBeMissing: expected.IsEmpty);
        }

        return await Change(edit.Root, parents: []);
    }

    /// <summary>Pairs the members of a default with the steps that follow it.</summary>
    private static IEnumerable<MemberStep> WithDefaults(IReadOnlyList<MemberStep> steps, IReadOnlyList<MemberStep> defaults)
    {
        var left = defaults.ToDictionary(member => member.Name, member => member.Step, ElementList.ByContent);
        foreach (var (name, step) in steps)
        {
            var then = step is Default inner ? inner.Then : step;
            yield return new MemberStep(name, left.Remove(name, out var initial) ? new Default(initial, then) : step);
        }

        foreach (var (name, initial) in left) yield return new MemberStep(name, new Default(initial, Then: null));
    }

    /// <summary>Runs a step at the cursor. The <paramref name="parents"/> have created the object that has this member.</summary>
    private async Sliced<OperationError?> Change(DocumentStep step, IReadOnlyList<Creation> parents)
    {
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
            case Enter when found is { Text.Span: [(byte)'[', ..] }:
                return DocumentErrors.InsideArray(_cursor.Path);
            case Enter:
                return DocumentErrors.NoObject(_cursor.Path);
            case Default given when found is not null:
                return given.Then is null ? null : await Change(given.Then, parents);
            case Increment increment:
                _writer.AddOwnerItem(parents);
                return await _writer.Increment(increment, found);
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

    private async Sliced<OperationError?> Replace(DocumentStep step, IReadOnlyList<Creation> parents)
    {
        await stager.Removes.Remove(isBelow: true);
        var superseded = (SupersededVersions)stager.Removes.OwnNotes!;
        var isSet = step is Set or SetObject;

        // If edits have overtaken their object, a patch or default must not take it for missing.
        if ((!isSet && superseded.Unseen.Count > 0) || MayUndoLaterWrites(superseded)) return DocumentErrors.NeedsState;
        if (!isSet) stager.Removes.HideFields();
        return await Create(step, superseded.OwnersOfSuccessor(parents));
    }

    /// <summary>A replica that lacks the past may also lack the receipt of a first attempt.</summary>
    private bool MayUndoLaterWrites(SupersededVersions superseded)
    {
        if (stager.Ids.Id is not { } id || (stager.Context.MayRemove && superseded.Unseen.Count == 0)) return false;

        var stamp = DocumentItem.StampOf(id.AsNumber);
        return superseded.NewestMadeAt > id.MadeAt || superseded.Unseen.Exists(creation => creation.Stamp == stamp);
    }

    /// <summary>Runs a step at a place that is empty. Only the top of a new value has <paramref name="owners"/>.</summary>
    private Sliced<OperationError?> Create(DocumentStep step, IReadOnlyList<Creation> owners)
    {
        switch (step)
        {
            case Default given:
                return CreateDefault(given, owners);
            case Enter:
                return DocumentErrors.NoObject(_cursor.Path);
            case OnMembers inner:
                return CreateObject(inner.Members, isDefault: false, owners);
            case Set set:
                _writer.AddVersion(set.Json.Span, isDefault: false, owners);
                return null;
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
            case (Set initial, null or Increment or Append):
                _writer.AddVersion(initial.Json.Span, isDefault: true, owners);
                return AddTo(new MemberVersion(0, initial.Json), given.Then);
            case (SetObject, Increment):
                return DocumentErrors.NoInteger(_cursor.Path);
            case (SetObject, Append):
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
        if (step is Increment increment) return _writer.Increment(increment, found);
        return step is Append append ? _writer.Append(append, found) : null;
    }
}
