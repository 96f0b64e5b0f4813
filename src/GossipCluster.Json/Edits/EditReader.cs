using System.Text;
using System.Text.Json;

namespace GossipCluster.Json.Edits;

/// <summary>How a part of an edit differs from its <see cref="EditShape"/>.</summary>
internal enum EditFault
{
    NoObject,
    NoArray,
    NoPointer,
    NoElements,
    MissingAmount,
    BadAmount,
    BadMinimum,
    NoFlag,

    /// <summary>The entries are no array of objects, or one has not exactly one move or insert, or has a wrong member.</summary>
    BadEntry,

    /// <summary>An increment has an unknown member, or one member twice.</summary>
    ExtraMember,
}

/// <summary>Reads the <see cref="EditGrammar"/> for nodes, devices and their endpoints. A subclass gives the steps their meaning.</summary>
/// <remarks>A method of a subclass that receives a value must move to its last token, or end the reading.</remarks>
internal abstract class EditReader<TJson>
    where TJson : IJsonTokens, allows ref struct
{
    /// <summary>Reads an edit whose opening brace is the current token.</summary>
    protected void ReadParts(ref TJson json)
    {
        while (json.NextMember(out var name))
        {
            if (EditGrammar.Find(name) is not { } part) TakeUnknown(ref json, name);
            else if (part.Shape == EditShape.Document) ReadDocument(ref json, part);
            else if (part.Shape == EditShape.Pointers) ReadPointers(ref json, part);
            else if (part.Shape == EditShape.Flag) ReadFlag(ref json, part);
            else ReadValues(ref json, part);
        }
    }

    /// <summary>The next step is for the whole document.</summary>
    protected abstract void TakeRoot();

    /// <summary>The current token is the pointer of the next step.</summary>
    protected abstract void TakePointer(ref TJson json);

    /// <summary>Takes a step other than an increment. If it has a value, that starts at the current token.</summary>
    /// <remarks>A flag is a step only if it is true. A step with entries is taken after them, at their closing bracket.</remarks>
    protected abstract void TakeStep(ref TJson json, EditPart part);

    protected abstract void TakeIncrement(ref TJson json, EditPart part, decimal by, decimal? atLeast, decimal? limit);

    /// <summary>Takes the value of an insert, the string of a move, or the string or null of an anchor.</summary>
    protected abstract void TakeEntryMember(ref TJson json, EntryMembers member);

    /// <summary>Takes the entry that consists of the members since the last entry.</summary>
    protected abstract void TakeEntry(ref TJson json);

    /// <summary>Takes the value of a member that is no part of an edit.</summary>
    protected abstract void TakeUnknown(ref TJson json, scoped ReadOnlySpan<byte> name);

    /// <summary>Takes a malformed value. <paramref name="member"/> is the name of an <see cref="EditFault.ExtraMember"/>.</summary>
    protected abstract void TakeFault(ref TJson json, EditPart part, EditFault fault, scoped ReadOnlySpan<byte> member = default);

    private void ReadDocument(ref TJson json, EditPart part)
    {
        TakeRoot();
        TakeStep(ref json, part);
    }

    private void ReadFlag(ref TJson json, EditPart part)
    {
        if (json.Token == JsonTokenType.True) ReadDocument(ref json, part);
        else Require(ref json, JsonTokenType.False, part, EditFault.NoFlag);
    }

    private void ReadPointers(ref TJson json, EditPart part)
    {
        if (!Require(ref json, JsonTokenType.StartArray, part, EditFault.NoArray)) return;

        while (json.Next() && json.Token != JsonTokenType.EndArray)
        {
            if (!Require(ref json, JsonTokenType.String, part, EditFault.NoPointer)) continue;

            TakePointer(ref json);
            TakeStep(ref json, part);
        }
    }

    private void ReadValues(ref TJson json, EditPart part)
    {
        if (!Require(ref json, JsonTokenType.StartObject, part, EditFault.NoObject)) return;

        while (json.Next() && json.Token != JsonTokenType.EndObject)
        {
            TakePointer(ref json);
            if (!json.Next()) return;
            if (part.Shape == EditShape.Elements && !Require(ref json, JsonTokenType.StartArray, part, EditFault.NoElements)) continue;

            if (part.Shape == EditShape.Entries) ReadEntries(ref json, part);
            else if (part.Shape != EditShape.Amounts) TakeStep(ref json, part);
            else if (json.TryAmount(out var by)) TakeIncrement(ref json, part, by, atLeast: null, limit: null);
            else ReadGuardedIncrement(ref json, part);
        }
    }

    private void ReadEntries(ref TJson json, EditPart part)
    {
        if (!Require(ref json, JsonTokenType.StartArray, part, EditFault.BadEntry)) return;

        while (json.Next() && json.Token != JsonTokenType.EndArray)
        {
            if (Require(ref json, JsonTokenType.StartObject, part, EditFault.BadEntry)) ReadEntry(ref json, part);
        }

        TakeStep(ref json, part);
    }

    private void ReadEntry(ref TJson json, EditPart part)
    {
        var seen = EntryMembers.None;
        while (json.NextMember(out var name))
        {
            var member = EditGrammar.FindEntryMember(name);
            var fits = member switch
            {
                EntryMembers.Insert => true,
                EntryMembers.Move => json.Token == JsonTokenType.String,
                EntryMembers.After or EntryMembers.Before => json.Token is JsonTokenType.String or JsonTokenType.Null,
                _ => false,
            };
            if (fits && !seen.HasFlag(member)) TakeEntryMember(ref json, member);
            else TakeFault(ref json, part, EditFault.BadEntry);
            seen |= member;
        }

        if (seen.HasFlag(EntryMembers.Move) != seen.HasFlag(EntryMembers.Insert)) TakeEntry(ref json);
        else TakeFault(ref json, part, EditFault.BadEntry);
    }

    private void ReadGuardedIncrement(ref TJson json, EditPart part)
    {
        if (!Require(ref json, JsonTokenType.StartObject, part, EditFault.BadAmount)) return;

        decimal? by = null;
        decimal? atLeast = null;
        decimal? limit = null;
        while (json.NextMember(out var name))
        {
            if (Ascii.Equals(name, EditGrammar.By) && by is null) by = ReadAmount(ref json, part, EditFault.BadAmount);
            else if (Ascii.Equals(name, EditGrammar.AtLeast) && atLeast is null)
                atLeast = ReadAmount(ref json, part, EditFault.BadMinimum);
            else if (Ascii.Equals(name, EditGrammar.Limit) && limit is null) limit = ReadAmount(ref json, part, EditFault.BadMinimum);
            else TakeFault(ref json, part, EditFault.ExtraMember, name);
        }

        if (by is { } amount) TakeIncrement(ref json, part, amount, atLeast, limit);
        else TakeFault(ref json, part, EditFault.MissingAmount);
    }

    private decimal? ReadAmount(ref TJson json, EditPart part, EditFault otherwise)
    {
        if (json.TryAmount(out var number)) return number;

        TakeFault(ref json, part, otherwise);
        return null;
    }

    private bool Require(ref TJson json, JsonTokenType token, EditPart part, EditFault otherwise)
    {
        if (json.Token == token) return true;

        TakeFault(ref json, part, otherwise);
        return false;
    }
}
