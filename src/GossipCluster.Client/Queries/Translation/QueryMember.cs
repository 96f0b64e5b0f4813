using System.Globalization;
using System.Linq.Expressions;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Client.Queries;

/// <summary>The case into which an expression turns a string.</summary>
internal enum LetterCase
{
    AsStored,
    Lower,
    Upper,

    /// <summary>The comparison itself ignores case.</summary>
    Ignored,
}

/// <summary>A stored member that an expression uses. Unlike the target of a change, it may not hide behind a cast that alters it.</summary>
/// <param name="Place">Its place in the document, or in an element.</param>
/// <param name="Source">The C# that names it, such as <c>ticket.Address!.Zip</c>.</param>
/// <param name="Parameter">The parameter with which that begins.</param>
internal sealed partial record QueryMember(DocumentMember Place, string Source, ParameterExpression Parameter)
{
    /// <summary>The collection, if the parameter is one of its elements.</summary>
    public QueryMember? Collection { get; private init; }

    public LetterCase Case { get; init; }

    public Subject Subject => Function is { GivesWords: true }
        ? Subject.Of(Operand.OfWords(Sources.Select(source => new IndexedMember(source.Place.Pointer))))
        : new(Place.Pointer, IgnoresCase: Case != LetterCase.AsStored) { Trims = Trims, Function = Function };

    /// <summary>The subject from the document, through all collections.</summary>
    public Subject Indexed => Collection is null ? Subject : Subject.Inside(Collection.Indexed.Pointer);

    /// <summary>Its type, without <see cref="Nullable{T}"/>.</summary>
    public Type Type => Plain(Contract.Type);

    public bool IsCollection => Contract.Kind == JsonTypeInfoKind.Enumerable;

    /// <summary>The source for use before a dot.</summary>
    public string Receiver =>
        Place.Stored?.Property.IsGetNullable == true && Function is null && !Source.EndsWith(".Value", StringComparison.Ordinal)
            ? $"{Source}!"
            : Source;

    public static QueryMember DocumentOf(LambdaExpression lambda, DocumentJson json) =>
        RootOf(lambda.Parameters[0], json.ContractOf(lambda.Parameters[0].Type), json);

    /// <summary>An element of this collection.</summary>
    public QueryMember Element(ParameterExpression? parameter = null)
    {
        var contract = Place.Element()?.Contract
            ?? throw Untranslatable.Because(Source, "It is not stored as an array, so its elements cannot be tested.");
        return RootOf(parameter ?? Expression.Parameter(contract.Type, "element"), contract, Place.Json) with { Collection = this };
    }

    /// <summary>What an expression names, if this is the member of its parameter.</summary>
    /// <exception cref="NotSupportedException">That is not stored.</exception>
    public QueryMember Find(Expression expression) => expression switch
    {
        ParameterExpression parameter when parameter == Parameter => this,
        ParameterExpression => throw Untranslatable.Because(expression, "A condition on an element can use only that. Move the rest out."),
        UnaryExpression { NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked } cast => Find(cast.Operand).Cast(cast),
        UnaryExpression { NodeType: ExpressionType.TypeAs } => throw Untranslatable.Because(expression, "Use 'is' and a cast."),
        MemberExpression { Expression: { } owner } access => Find(owner).Property(access),
        MethodCallExpression { Method.Name: "get_Item", Object: { } owner, Arguments: [var key] } => Find(owner).Entry(key),
        MethodCallExpression { Method.Name: "ToLower" or "ToLowerInvariant", Object: { } text, Arguments: [] }
            when text.Type == typeof(string) => Find(text) with { Case = LetterCase.Lower },
        MethodCallExpression { Method.Name: "ToUpper" or "ToUpperInvariant", Object: { } text, Arguments: [] }
            when text.Type == typeof(string) => Find(text) with { Case = LetterCase.Upper },
        _ => Computed(expression) ?? throw Untranslatable.Because(expression, $"It is no stored member. {Untranslatable.ComputeIt}"),
    };

    /// <summary>Like <see cref="Find"/>, for a sum. Null adds nothing there, so <c>?? 0</c> makes no difference.</summary>
    public QueryMember FindAmount(Expression expression) => expression switch
    {
        UnaryExpression { NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked } cast => FindAmount(cast.Operand).Cast(cast),
        BinaryExpression { NodeType: ExpressionType.Coalesce } either
            when Widens(Type.GetTypeCode(Plain(either.Left.Type)), Type.GetTypeCode(Plain(either.Type)))
                && CapturedValues.IsValue(either.Right) && CapturedValues.Of(either.Right) is IConvertible fallback
                && fallback.ToDouble(CultureInfo.InvariantCulture) is 0 => FindAmount(either.Left),
        _ => Find(expression),
    };

    public QueryMember Entry(Expression key)
    {
        if (!CapturedValues.IsValue(key) || Place.Entry(key) is not { } entry)
            throw Untranslatable.Because($"{Source}[{key}]", "Only a dictionary takes a key, which must be a value. For a list, use Any.");
        if (!entry.IsExactEntry)
            throw Untranslatable.Because(Source, "The cluster lacks its comparer. Use a plain dictionary, with one spelling of each key.");

        var literal = CapturedValues.Of(key) switch
        {
            string text => Scalars.Of(text).GetRawText(),
            Enum named => $"{named.GetType().Name}.{named}",
            _ => entry.Name,
        };
        return this with { Place = entry, Source = $"{Receiver}[{literal}]" };
    }

    public override string ToString() => Source;

    private static QueryMember RootOf(ParameterExpression parameter, JsonTypeInfo contract, DocumentJson json) =>
        new(new DocumentMember(string.Empty, contract, json), parameter.Name ?? "x", parameter);

    private static Type Plain(Type type) => Nullable.GetUnderlyingType(type) ?? type;

    /// <summary>The compiler widens enums, characters and small numbers before it compares them.</summary>
    private static bool Widens(TypeCode from, TypeCode to) => (from, to) switch
    {
        (< TypeCode.Char or > TypeCode.Decimal, _) => false,
        _ when from == to => true,
        (TypeCode.Char, _) => to == TypeCode.Int32,
        (<= TypeCode.UInt64, TypeCode.Decimal) or (<= TypeCode.Single, TypeCode.Double) or (<= TypeCode.UInt16, TypeCode.Single) => true,
        (_, TypeCode.Int16 or TypeCode.Int32 or TypeCode.Int64) => from < to,
        (TypeCode.Byte or TypeCode.UInt16 or TypeCode.UInt32, TypeCode.UInt16 or TypeCode.UInt32 or TypeCode.UInt64) => from < to,
        _ => false,
    };

    private QueryMember Cast(UnaryExpression cast)
    {
        var from = Plain(cast.Operand.Type);
        var to = Plain(cast.Type);
        if (to.IsAssignableFrom(from) || Widens(Type.GetTypeCode(from), Type.GetTypeCode(to))) return this;
        if (from.IsAssignableFrom(to)) return this with { Source = $"(({to.Name}){Receiver})" };

        throw Untranslatable.Because(cast, $"The conversion can change {Source}. Compare it with a value of the type {from.Name}.");
    }

    private QueryMember Property(MemberExpression access)
    {
        var owner = access.Expression!.Type;
        var source = $"{Receiver}.{access.Member.Name}";
        if (access.Member.Name == "Value" && owner != Plain(owner)) return this with { Source = source };
        if (Contract == Place.Contract && Place.Property(owner, access.Member.Name) is { } found)
            return this with { Place = Untranslatable.IfTimeless(found), Source = source };

        if (ComputedProperty(access) is { } computed) return computed;

        throw Untranslatable.Because(access, Place.Contract.Kind == JsonTypeInfoKind.None
            ? $"{Source} is stored as one value, so compare all of it, for example with a range. {Untranslatable.ComputeIt}"
            : $"It is not stored. {Untranslatable.ComputeIt}");
    }
}
