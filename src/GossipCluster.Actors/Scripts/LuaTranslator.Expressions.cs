namespace GossipCluster.Actors.Scripts;

internal sealed partial class LuaTranslator
{
    private const int UnaryPriority = 8;

    private enum Shape
    {
        /// <summary>One value of any type.</summary>
        Value,

        /// <summary>One value that is not a long string.</summary>
        Cheap,

        /// <summary>Something that can be assigned.</summary>
        Variable,
        Call,
        Varargs,
    }

    /// <summary>How strongly an operator binds to its left and to its right; zero for other tokens.</summary>
    private static (int Left, int Right) PriorityOf(LuaToken token) => (token.Kind == TokenKind.Symbol ? token.Text : "") switch
    {
        "or" => (1, 1),
        "and" => (2, 2),
        "==" or "~=" or "<" or "<=" or ">" or ">=" => (3, 3),
        ".." => (5, 4),
        "+" or "-" => (6, 6),
        "*" or "/" or "%" => (7, 7),
        "^" => (10, 9),
        _ => (0, 0),
    };

    /// <summary>The constant that the compiler of Lua 5.1 makes of two others, if it does.</summary>
    private static double? Fold(string symbol, double a, double b)
    {
        var result = symbol switch
        {
            "+" => a + b,
            "-" => a - b,
            "*" => a * b,
            "/" when b != 0 => a / b,
            "%" when b != 0 => a - (Math.Floor(a / b) * b),
            "^" => Math.Pow(a, b),
            _ => double.NaN,
        };
        return double.IsNaN(result) ? null : result;
    }

    /// <summary>Lua 5.1 rounds the size of a constructor up to four significant bits.</summary>
    private static int RoundedSize(int size) => size < 16 ? size : 2 * RoundedSize((size + 1) / 2);

    private List<Operand> Expressions()
    {
        List<Operand> all = [Expression()];
        while (TryTake(",")) all.Add(Expression());
        return all;
    }

    private Operand Expression(int priorityAbove = 0)
    {
        Enter();
        var first = _taken.Count;
        var left = Is("not") || Is("-") || Is("#") ? Unary() : Simple();
        while (PriorityOf(_next).Left > priorityAbove) left = Binary(first, left);
        _depth--;
        return left;
    }

    private Operand Unary()
    {
        Take();
        var symbol = Last;
        var operand = Expression(UnaryPriority);
        if (symbol.Is("-") && operand.Constant is { } number) return Constant(-number, operand);
        if (!symbol.Is("#")) return new Operand(Shape.Cheap);

        symbol.Text = "_51length(";
        Last.After += ")";
        return new Operand(Shape.Cheap);
    }

    private Operand Binary(int first, Operand left)
    {
        Take();
        var token = Last;
        var symbol = token.Text;
        var second = _taken.Count;
        var right = Expression(PriorityOf(token).Right);

        var function = symbol switch { "%" => "_51modulo(", "^" => "_51power(", ".." => "_51join(", _ => null };
        if (function is not null)
        {
            token.Text = ",";
            Wrap(first, function);
        }

        var compares = symbol is "==" or "~=" or "<" or "<=" or ">" or ">=";
        if (compares && left.Shape != Shape.Cheap && right.Shape != Shape.Cheap) Wrap(second, "_51weigh(");
        if (left.Constant is { } a && right.Constant is { } b && Fold(symbol, a, b) is { } folded) return Constant(folded, left, right);
        return new Operand(symbol is "and" or "or" or ".." ? Shape.Value : Shape.Cheap);
    }

    private Operand Constant(double number, params ReadOnlySpan<Operand> replaced)
    {
        foreach (var operand in replaced) _function.CountConstant(operand.Constant, -1);
        _function.CountConstant(number, 1);
        return new Operand(Shape.Cheap, number);
    }

    private Operand Simple()
    {
        if (_next.Kind is TokenKind.Number or TokenKind.String)
        {
            Take();
            if (Last.Kind == TokenKind.Number) return Constant(Last.Number);
            return new Operand(Last.Text.Length <= CheapTextLengthMax ? Shape.Cheap : Shape.Value);
        }

        if (Is("..."))
        {
            Require(_function.IsVariadic, "cannot use '...' outside a vararg function");
            _function.UsesVarargs = true;
            Take();
            return new Operand(Shape.Varargs);
        }

        if (Is("{")) Constructor();
        else if (TryTake("function")) FunctionBody();
        else if (!TryTake("nil") && !TryTake("true") && !TryTake("false")) return Suffixed();
        return new Operand(Shape.Cheap);
    }

    private Operand Suffixed()
    {
        var operand = Primary();
        for (var at = _taken.Count; Suffix() is { } shape; at = _taken.Count)
            operand = new Operand(shape, BracketAt: _taken[at].Is("[") ? at : null);
        return operand;
    }

    private Operand Primary()
    {
        if (TryTake("("))
        {
            var inner = Expression();
            Take(")");
            return inner.Shape == Shape.Cheap ? inner : new Operand(Shape.Value);
        }

        Require(_next.Kind == TokenKind.Name, "unexpected symbol");
        Variable();
        return new Operand(Shape.Variable);
    }

    private Shape? Suffix()
    {
        if (TryTake("."))
        {
            Name();
            return Shape.Variable;
        }

        if (TryKey()) return Shape.Variable;
        if (!TryTake(":")) return TryArguments() ? Shape.Call : null;

        Name();
        Require(TryArguments(), "function arguments expected");
        return Shape.Call;
    }

    private bool TryKey()
    {
        if (!TryTake("[")) return false;
        Expression();
        Take("]");
        return true;
    }

    private bool TryArguments()
    {
        if (_next.Kind == TokenKind.String || Is("{"))
        {
            if (Is("{")) Constructor();
            else Take();
            return true;
        }

        if (!Is("(")) return false;
        Require(_next.Line == Last.EndLine, "ambiguous syntax (function call x new statement)");
        Take();
        if (!Is(")")) Expressions();
        Take(")");
        return true;
    }

    /// <summary>The length of a table with holes depends on the size of its array, so the array gets the size of Lua 5.1.</summary>
    private void Constructor()
    {
        var first = _taken.Count;
        Take("{");
        var count = 0;
        var hasKeys = false;
        var computesKeys = false;
        var endsWithMany = false;
        while (!Is("}"))
        {
            var bracket = _taken.Count;
            var hasKey = TryKey();
            hasKeys |= hasKey;
            if (hasKey && !IsLiteralKey(bracket))
            {
                WrapKey(bracket, "_51fieldKey(");
                computesKeys = true;
            }

            var isField = hasKey || TryFieldName();
            if (isField) Take("=");
            else count++;
            endsWithMany = Expression().Shape is Shape.Call or Shape.Varargs && !isField;
            if (!TryTake(",") && !TryTake(";")) break;
        }

        var padding = hasKeys || endsWithMany ? 0 : RoundedSize(count) - count;
        var separator = Last.Is(",") || Last.Is(";") ? "" : ", ";
        Take("}");
        if (padding > 0) Last.Before = separator + string.Join(", ", Enumerable.Repeat("nil", padding));

        // The outer parentheses are for a constructor that is the argument of a call.
        if (computesKeys) Wrap(first, "(_51built(", "))");
    }

    private bool TryFieldName()
    {
        if (_next.Kind != TokenKind.Name) return false;
        _afterNext = _lexer.Next();
        if (!_afterNext.Is("=")) return false;
        Name();
        return true;
    }

    /// <param name="Shape">What kind of expression it is.</param>
    /// <param name="Constant">Its value, if that is a number which the compiler knows.</param>
    /// <param name="BracketAt">If it ends with a key in brackets, the place of the opening one among the tokens.</param>
    private readonly record struct Operand(Shape Shape, double? Constant = null, int? BracketAt = null);
}
