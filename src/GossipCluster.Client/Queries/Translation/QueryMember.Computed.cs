using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Client.Queries;

/// <content>The values that nodes compute from members.</content>
internal sealed partial record QueryMember
{
    private const int WordSourcesMax = 8;

    /// <summary>True after <see cref="string.Trim()"/>.</summary>
    public bool Trims { get; private init; }

    public ValueFunction? Function { get; init; }

    /// <summary>How its values are written. That is the contract of its place, unless they are computed or lie inside an id.</summary>
    public JsonTypeInfo Contract => ValueContract ?? Place.Contract;

    /// <summary>The stored members from which it is computed.</summary>
    public IReadOnlyList<QueryMember> Sources => WordSources ?? [this];

    /// <summary>The only member of a record such as <c>TicketId(Guid Value)</c> that is stored as an object. Otherwise null.</summary>
    public QueryMember? Wrapped => Function is null && TypedIds.OnlyMemberOf(Place) is { } inner
        ? this with { Place = Place.Child(inner), Source = $"{Receiver}.{(inner.Property.AttributeProvider as MemberInfo)?.Name}" }
        : null;

    /// <summary>The C# for its value, with all that changes a text.</summary>
    public string ValueSource => (Trims && Function is null, Subject.IgnoresCase) switch
    {
        (true, true) => $"{Receiver}.Trim().ToLowerInvariant()",
        (true, false) => $"{Receiver}.Trim()",
        (false, true) => $"{Receiver}.ToLowerInvariant()",
        (false, false) => Source,
    };

    private JsonTypeInfo? ValueContract { get; init; }

    private IReadOnlyList<QueryMember>? WordSources { get; init; }

    /// <summary>The number of its elements or entries.</summary>
    public QueryMember Counted(string name)
    {
        if (Contract.Kind is not (JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary))
            throw Untranslatable.Because(Source, "It is not stored as an array, so its elements cannot be counted.");

        var isSet = ClassReflection.InterfacesOf(Type).Append(Type).Any(one => one.Name.Contains("Set`1", StringComparison.Ordinal));
        if (isSet || (Place.Stored?.Comparer is { } comparer && !ReferenceEquals(comparer, StringComparer.Ordinal)))
            throw Untranslatable.Because(Source, "Concurrent writers can store one of its elements twice. Use Any, or make it a list.");
        return Giving(ValueFunction.Count, typeof(int), name);
    }

    /// <summary>What a method computes; null if no node can do that.</summary>
    private QueryMember? Computed(Expression expression) => expression switch
    {
        UnaryExpression { NodeType: ExpressionType.ArrayLength } length => Find(length.Operand).Counted("Length"),
        MethodCallExpression { Method.Name: "Trim", Object: { } text, Arguments: [] } when text.Type == typeof(string) =>
            Find(text) with { Trims = true },
        MethodCallExpression { Method.Name: "Count" or "LongCount", Arguments: [var collection] } call
            when call.Method.DeclaringType == typeof(Enumerable) => Find(collection).Counted("Count()"),
        MethodCallExpression { Arguments: [NewArrayExpression texts] } call when call.Method.DeclaringType == typeof(SearchText) =>
            WordsOf([.. texts.Expressions.Select(Find)], call),
        MethodCallExpression { Method.Name: "Where" or "Select" or "Intersect" } call
            when call.Method.DeclaringType == typeof(Enumerable) =>
            throw Untranslatable.Because(call, "Put the whole condition on an element into Any, as in x.Lines.Any(line => ...)."),
        MethodCallExpression { Method.Name: ['A', 'd', 'd', ..] } call when call.Type.Name is "DateTime" or "DateTimeOffset" =>
            throw Untranslatable.Because(call, "Compare the member itself, and move the bound instead."),
        BinaryExpression { NodeType: ExpressionType.And } =>
            throw Untranslatable.Because(expression, "Compare its bits with == or !=, or use HasFlag."),
        _ => null,
    };

    private QueryMember? ComputedProperty(MemberExpression access)
    {
        var name = access.Member.Name;
        if (Type == typeof(string) && name == nameof(string.Length))
        {
            new MemberTests(this).RequireVerbatim();
            return Giving(ValueFunction.Length, typeof(int), Trims ? "Trim().Length" : name);
        }

        if (name is "Count" or "Length" && ClassReflection.IsOfFramework(access.Member.DeclaringType!)) return Counted(name);
        if (name == nameof(DateTime.Date) && (Type == typeof(DateTime) || Type == typeof(DateTimeOffset)))
        {
            if (Function is not null) return this;
            if (StoredForm.Of(this).IsTimeText) return Giving(ValueFunction.Date, typeof(DateTime), name);
            throw Untranslatable.Because(access, $"{Source} is not stored as the text of a time. Compare all of it with a range.");
        }

        return Function is null && TypedIds.ContractOfValue(Contract, access.Member) is { } inner
            ? this with { ValueContract = inner, Source = $"{Receiver}.{name}" }
            : null;
    }

    private static QueryMember WordsOf(List<QueryMember> texts, Expression call)
    {
        if (texts.Count is 0 or > WordSourcesMax) throw Untranslatable.Because(call, $"Give it 1 to {WordSourcesMax} members.");

        foreach (var text in texts) new MemberTests(text).RequireVerbatim();
        var sources = texts.ConvertAll(text => text with { Case = LetterCase.AsStored, Trims = false });
        var source = $"{nameof(SearchText)}.{nameof(SearchText.Of)}({string.Join(", ", sources)})";
        return sources[0] with { Function = ValueFunction.WordsWith([]), WordSources = sources, Source = source };
    }

    private QueryMember Giving(ValueFunction function, Type result, string name) => this with
    {
        Function = function,
        Case = LetterCase.AsStored,
        ValueContract = PlainContracts.Of(result),
        Source = $"{Receiver}.{name}",
    };
}
