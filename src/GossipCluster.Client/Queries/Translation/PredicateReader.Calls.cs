using System.Linq.Expressions;
using GossipCluster.Json.Conditions.Words;

namespace GossipCluster.Client.Queries;

/// <content>The methods of strings and collections.</content>
internal sealed partial class PredicateReader
{
    private static Expression[] OperandsOf(MethodCallExpression call) =>
        [.. call.Arguments.Prepend(call.Object).OfType<Expression>().Select(CapturedValues.WithoutSpan)];

    /// <summary>A method of the application can have any meaning, whatever its name is.</summary>
    private static bool IsOfFramework(MethodCallExpression call) => ClassReflection.IsOfFramework(call.Method.DeclaringType!);

    private static Expression Unboxed(Expression value) =>
        value is UnaryExpression cast && cast.Type == typeof(object) ? cast.Operand : value;

    private static MethodCallExpression Trimmed(Expression text) =>
        Expression.Call(text, typeof(string).GetMethod(nameof(string.Trim), [])!);

    private static object? ArgumentOf(Expression argument) => CapturedValues.IsValue(argument)
        ? CapturedValues.Of(argument)
        : throw Untranslatable.Because(argument, "This argument must not depend on the document.");

    /// <summary>Takes a comparison, a comparer or null.</summary>
    private static bool IgnoresCase(object? how, Expression call) => how switch
    {
        null or StringComparison.Ordinal => false,
        StringComparison.OrdinalIgnoreCase => true,
        IEqualityComparer<string?> comparer when StringComparer.IsWellKnownOrdinalComparer(comparer, out var ignores) => ignores,
        _ => throw Untranslatable.Because(call, "The cluster knows no cultures or other comparers. Use Ordinal or OrdinalIgnoreCase."),
    };

    private Clause Call(MethodCallExpression call)
    {
        var operands = OperandsOf(call);
        var isOfText = operands[0].Type == typeof(string);
        return (call.Method.Name, operands) switch
        {
            ("Equals", [var left, var right]) when IsOfFramework(call) || call.Object?.Type == right.Type =>
                AreEqual(left, right, how: null, call),
            (nameof(SearchText.Matches), [var text, var search]) when text.Type == typeof(SearchText) => HasWords(text, search),
            _ when !IsOfFramework(call) => throw Untranslatable.Because(call, $"The cluster cannot run it. {Untranslatable.ComputeIt}"),
            ("Equals", [var left, var right, var how]) when isOfText => AreEqual(left, right, ArgumentOf(how), call),
            ("Equals", [var comparer, var left, var right]) => AreEqual(left, right, ArgumentOf(comparer), call),
            ("StartsWith", [var text, var prefix]) when isOfText => StartsWith(text, prefix, how: null, call),
            ("StartsWith", [var text, var prefix, var how]) when isOfText => StartsWith(text, prefix, ArgumentOf(how), call),
            ("IsNullOrEmpty", [var text]) => Clause.AnyOf(Equal(text, value: null), Equal(text, string.Empty)),
            ("IsNullOrWhiteSpace", [var text]) => Clause.AnyOf(Equal(text, value: null), Equal(Trimmed(text), string.Empty)),
            ("Contains" or "EndsWith", [var text, var part]) when isOfText => HasText(text, part, how: null, call),
            ("Contains" or "EndsWith", [var text, var part, var how]) when isOfText => HasText(text, part, ArgumentOf(how), call),
            ("HasFlag", [var flags, var flag]) => HasFlag(flags, flag, call),
            ("Contains", [var collection, var item]) => Contains(collection, item, comparer: null, call),
            ("Contains", [var collection, var item, var comparer]) => Contains(collection, item, ArgumentOf(comparer), call),
            ("ContainsKey", [var entries, _]) when CapturedValues.IsValue(entries) =>
                throw Untranslatable.Because(call, "Use Keys.Contains."),
            ("ContainsKey", [var entries, var key]) => new Clause.Missing(Use(root.Find(entries).Entry(key)).Subject).Negated(),
            ("Any", [var collection]) => HasElements(collection),
            ("Any" or "Exists", [var collection, LambdaExpression predicate]) => Some(collection, predicate, expected: true),
            ("All" or "TrueForAll", [var collection, LambdaExpression predicate]) => Some(collection, predicate, expected: false).Negated(),
            ("Any" or "Exists" or "All" or "TrueForAll", _) => throw Untranslatable.Because(call, "Write its condition as a lambda."),
            _ => throw Untranslatable.Because(call, $"The cluster cannot run it. {Untranslatable.ComputeIt}"),
        };
    }

    private Clause AreEqual(Expression left, Expression right, object? how, Expression call)
    {
        if (!CapturedValues.IsValue(left) && !CapturedValues.IsValue(right))
        {
            var isSameType = Unboxed(left).Type == Unboxed(right).Type;
            if (isSameType) return ComparePair(left, side: null, right, IgnoresCase(how, call));
        }

        var (named, value, _) = SidesOf(left, right, call);
        return Equal(named, value, IgnoresCase(how, call));
    }

    private Clause StartsWith(Expression text, Expression prefix, object? how, Expression call)
    {
        var start = ArgumentOf(prefix)?.ToString() ?? throw Untranslatable.Because(call, "The prefix is null.");
        return Test(text, tests => tests.StartsWith(start), IgnoresCase(how, call));
    }

    private Clause HasText(Expression text, Expression part, object? how, MethodCallExpression call)
    {
        var wanted = ArgumentOf(part)?.ToString() ?? throw Untranslatable.Because(call, "The text to find is null.");
        return Test(text, tests => tests.HasText(wanted, isAtEnd: call.Method.Name == nameof(string.EndsWith)), IgnoresCase(how, call));
    }

    private Clause HasWords(Expression text, Expression search)
    {
        var subject = Use(root.Find(text)).Subject;
        var words = TextWords.WantedBy((string?)ArgumentOf(search) ?? string.Empty);
        return Clause.AllOf(words.Select(TestOf));

        Clause TestOf(WantedWord word) =>
            word.IsPrefix ? new Clause.Prefix(subject, word.Text) : Clause.OneOf(subject, Scalars.Of(word.Text));
    }

    private Clause HasFlag(Expression flags, Expression flag, Expression call)
    {
        var bits = FlagTests.BitsOf(ArgumentOf(flag) ?? throw Untranslatable.Because(call, "The flag is null."));
        return new FlagTests(Use(root.Find(flags))).Masked(mask: bits, wanted: bits);
    }

    private Clause Contains(Expression collection, Expression item, object? comparer, Expression call)
    {
        if (CapturedValues.IsValue(collection))
        {
            var list = CapturedValues.Of(collection);
            var values = CapturedValues.ElementsOf(list, call);
            var ignoresCase = IgnoresCase(comparer ?? CapturedValues.ComparerOf(list), call);
            return Test(item, tests => Clause.AnyOf(values.Select(tests.EqualTo)), ignoresCase);
        }

        var member = Use(root.Find(collection));
        var element = member.Element();
        var ofElement = new PredicateReader(element, used).TestsOf(element, IgnoresCase(comparer ?? member.Place.Stored?.Comparer, call));
        return SomeElementOf(member, ofElement.EqualTo(ArgumentOf(item)));
    }

    /// <summary>The condition that the predicate has the expected result for some element.</summary>
    private Clause Some(Expression collection, LambdaExpression predicate, bool expected)
    {
        if (CapturedValues.IsValue(collection))
        {
            var values = CapturedValues.ElementsOf(CapturedValues.Of(collection), collection);
            return Clause.AnyOf(values.Select(value => Read(Expecting(CapturedValues.Apply(predicate, value)))));
        }

        var member = Use(root.Find(collection));
        var reader = new PredicateReader(member.Element(predicate.Parameters[0]), used);
        return SomeElementOf(member, reader.ReadWhole(Expecting(predicate.Body)));

        Expression Expecting(Expression body) => expected ? body : Expression.Not(body);
    }

    private Clause HasElements(Expression collection)
    {
        var element = root.Find(collection).Element();
        return SomeElementOf(Use(element.Collection!), Clause.True);
    }

    private static Clause SomeElementOf(QueryMember collection, Clause inner) =>
        inner.IsFalse ? inner : new Clause.SomeElement(collection.Subject, inner);

    private bool IsFrameworkCollection(Expression owner) => ClassReflection.IsOfFramework(owner.Type) && root.Find(owner).IsCollection;
}
