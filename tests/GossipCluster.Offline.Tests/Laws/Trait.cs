namespace GossipCluster.Offline.Tests.Laws;

/// <summary>Some members of a generated class, with the C# that uses them. In that code, <c>h</c> has the members.</summary>
/// <param name="Name">For reports.</param>
/// <param name="Members">Their declarations. <c>SET</c> stands for <c>set</c> or <c>init</c>.</param>
/// <param name="Shown">The arguments that show their state without a serializer.</param>
/// <param name="Changes">The first one also fills a new object.</param>
internal sealed record Trait(string Name, string Members, string Shown, params TraitChange[] Changes)
{
    /// <summary>The declarations in the older class, if they differ.</summary>
    public string? OlderMembers { get; init; }

    /// <summary>Fills an object of the older class, if the first change does not compile there.</summary>
    public TraitChange? OlderFill { get; init; }

    /// <summary>Statements for <c>OnDeserialized</c> of the newer class.</summary>
    public string? AfterRead { get; init; }

    /// <summary>True if a read converts what the older class has stored. That class must then no longer write.</summary>
    public bool Converts { get; init; }

    /// <summary>True if a device may change these members beside the office, and must then merge or fail.</summary>
    public bool Merges { get; init; }

    public bool IsComputed => Members.Contains(" => ", StringComparison.Ordinal);

    /// <summary>Predicates on <c>h</c> and a number <c>v</c>.</summary>
    public string[] Conditions { get; init; } = [];

    /// <summary>The members of a unique index.</summary>
    public string[] Unique { get; init; } = [];
}

/// <summary>An assignment to a member, or else a statement. It can use a number <c>v</c>, which is never the same twice.</summary>
internal sealed record TraitChange(string? Member, string Code)
{
    /// <summary>The calls on a <c>DocumentChange</c> that do the same.</summary>
    public string? Update { get; init; }

    public static TraitChange Set(string member, string value) => new(member, value) { Update = $"Set(x => h.{member}, {value})" };

    public static TraitChange Assign(string member, string value) => new(member, value);

    public static TraitChange Add(string member, string type, string amount) =>
        new(member, $"checked(({type})(h.{member} + ({amount})))") { Update = $"Increment(x => h.{member}, {amount})" };

    public static TraitChange Run(string statements, string? update = null) => new(Member: null, statements) { Update = update };
}
