using System.Text;

namespace GossipCluster.Json.Edits;

/// <summary>The kind of a step of an edit.</summary>
internal enum EditKind
{
    Put,
    Patch,
    Set,
    Remove,
    Increment,
    Append,
    Default,
    Expect,
    ExpectMissing,
    Replace,
    Arrange,
    ExpectPresent,
    ExpectHash,
    Local,
    FirstPrimary,
    Receipt,
}

/// <summary>A member of an entry of <see cref="EditKind.Arrange"/>.</summary>
[Flags]
internal enum EntryMembers
{
    None = 0,
    Move = 1,
    Insert = 2,
    After = 4,
    Before = 8,
}

/// <summary>How a part of an edit lists its steps.</summary>
internal enum EditShape
{
    /// <summary>One value for the whole document.</summary>
    Document,

    /// <summary><c>["/note"]</c></summary>
    Pointers,

    /// <summary><c>{"/address/zip":"123"}</c></summary>
    Values,

    /// <summary><c>{"/views":1, "/stock":{"by":-2,"at_least":0}}</c></summary>
    Amounts,

    /// <summary><c>{"/tags":["new"]}</c></summary>
    Elements,

    /// <summary><c>{"/tags":[{"move":"~=\"old\"","after":null},{"insert":"new"}]}</c></summary>
    Entries,

    /// <summary><c>true</c> or <c>false</c>, for the whole edit.</summary>
    Flag,
}

/// <summary>A member of an edit. It has all steps of one kind.</summary>
internal sealed record EditPart(EditKind Kind, string Name, EditShape Shape);

/// <summary>The JSON of an edit of a document, such as <c>{"set":{"/note":"x"},"remove":["/box"]}</c>.</summary>
internal static class EditGrammar
{
    public const string By = "by";
    public const string AtLeast = "at_least";
    public const string Limit = "limit";
    public const string Move = "move";
    public const string Insert = "insert";
    public const string After = "after";
    public const string Before = "before";

    /// <summary>How much of a member's SHA-256 a guard has.</summary>
    public const int HashBytes = 16;

    private static readonly EditPart[] Parts =
    [
        new(EditKind.Put, "put", EditShape.Document),
        new(EditKind.Patch, "patch", EditShape.Document),
        new(EditKind.Set, "set", EditShape.Values),
        new(EditKind.Replace, "replace", EditShape.Values),
        new(EditKind.Remove, "remove", EditShape.Pointers),
        new(EditKind.Increment, "increment", EditShape.Amounts),
        new(EditKind.Append, "append", EditShape.Elements),
        new(EditKind.Arrange, "arrange", EditShape.Entries),
        new(EditKind.Default, "default", EditShape.Values),
        new(EditKind.Expect, "expect", EditShape.Values),
        new(EditKind.ExpectMissing, "expect_missing", EditShape.Pointers),
        new(EditKind.ExpectPresent, "expect_present", EditShape.Pointers),
        new(EditKind.ExpectHash, "expect_hash", EditShape.Values),
        new(EditKind.Local, "local", EditShape.Flag),
        new(EditKind.FirstPrimary, "first_primary", EditShape.Flag),
        new(EditKind.Receipt, "receipt", EditShape.Document),
    ];

    /// <summary>The names of all parts, as part of a sentence.</summary>
    public static string Names => $"{string.Join(", ", Parts[..^1].Select(part => part.Name))} and {Parts[^1].Name}";

    public static string NameOf(EditKind kind) => Parts.First(part => part.Kind == kind).Name;

    /// <summary>True for the parts that write nothing.</summary>
    public static bool IsGuard(EditKind kind) => kind
        is EditKind.Expect or EditKind.ExpectMissing or EditKind.ExpectPresent or EditKind.ExpectHash
        or EditKind.Local or EditKind.FirstPrimary or EditKind.Receipt;

    public static EntryMembers FindEntryMember(ReadOnlySpan<byte> name)
    {
        if (Ascii.Equals(name, Move)) return EntryMembers.Move;
        if (Ascii.Equals(name, Insert)) return EntryMembers.Insert;
        if (Ascii.Equals(name, After)) return EntryMembers.After;
        return Ascii.Equals(name, Before) ? EntryMembers.Before : EntryMembers.None;
    }

    public static EditPart? Find(ReadOnlySpan<byte> name)
    {
        foreach (var part in Parts)
        {
            if (Ascii.Equals(name, part.Name)) return part;
        }

        return null;
    }
}
