using System.Text;
using GossipCluster.Redis;

namespace GossipCluster.Actors.Scripts;

/// <summary>Translates a script from Lua 5.1 to Lua 5.4. Every token stays on its line, so errors have the right line numbers.</summary>
/// <remarks>
/// Where the two versions behave differently, the translation calls a function in operators.lua. The output is a chunk that receives the
/// globals and those functions, and returns the script as a function. This file translates statements.
/// <para>
/// Redis uses Lua 5.1, but no package has that version for all platforms. The client's node sends the source text with each call, so
/// replicas need no cache of scripts.
/// </para>
/// </remarks>
internal sealed partial class LuaTranslator
{
    private const string Reserved = "_51";
    private const string Header = "local _ENV, _51modulo, _51power, _51length, _51join, _51weigh, _51start, _51range, _51afterStore, "
        + "_51noteKey, _51target, _51fieldKey, _51built, _51three, _51pass, _51pack = ... return function(...) ";

    // As in Lua 5.1.
    private const int DepthMax = 200;

    // Lua 5.4 compares longer strings byte by byte, which is more work than one instruction.
    private const int CheapTextLengthMax = 256;

    private readonly LuaLexer _lexer;
    private readonly List<LuaToken> _taken = [];
    private LuaToken _next;
    private LuaToken? _afterNext;
    private int _depth;
    private bool _hasGoto;
    private Function _function = new() { IsVariadic = true };

    private LuaTranslator(string source)
    {
        _lexer = new LuaLexer(source);
        _next = _lexer.Next();
    }

    private LuaToken Last => _taken[^1];

    private bool IsAtEndOfBlock => _next.Kind == TokenKind.End || Is("end") || Is("else") || Is("elseif") || Is("until");

    /// <exception cref="LuaSyntaxException">Redis would not compile the text either.</exception>
    /// <exception cref="ScriptAbortedException">The text is Lua 5.1 that cannot be translated.</exception>
    public static byte[] Translate(ReadOnlySpan<byte> source)
    {
        var translator = new LuaTranslator(Encoding.Latin1.GetString(source));
        translator.Block();
        if (translator._next.Kind != TokenKind.End) throw translator.Error("'<eof>' expected");
        if (translator._hasGoto) throw ScriptAbortedException.Unsupported("goto as a name");
        translator._function.CheckZeros();
        return Encoding.Latin1.GetBytes(translator.Write());
    }

    private string Write()
    {
        var text = new StringBuilder(Header);
        var line = 1;
        foreach (var token in _taken)
        {
            text.Append('\n', token.Line - line).Append(token.Before).Append(token.Text).Append(token.After).Append(' ');
            line = token.EndLine;
        }

        return text.Append("end").ToString();
    }

    private void Block()
    {
        Enter();
        for (var isLast = false; !isLast && !IsAtEndOfBlock; TryTake(";"))
        {
            isLast = Is("return") || Is("break");
            var first = _next;
            Statement();

            // The translation of the statement before may end with a parenthesis, which this one would call.
            if (first.Is("(")) first.Before = ";" + first.Before;
        }

        _depth--;
    }

    private void Statement()
    {
        if (TryTake("if")) If();
        else if (TryTake("while")) While();
        else if (TryTake("do")) BlockAndEnd();
        else if (TryTake("for")) For();
        else if (TryTake("repeat")) Repeat();
        else if (TryTake("function")) NamedFunction();
        else if (TryTake("local")) Local();
        else if (TryTake("return")) Return();
        else if (TryTake("break")) Require(_function.LoopDepth > 0, "no loop to break");
        else CallOrAssignment();
    }

    private void BlockAndEnd()
    {
        Block();
        Take("end");
    }

    private void If()
    {
        do
        {
            Expression();
            Take("then");
            Block();
        }
        while (TryTake("elseif"));

        if (TryTake("else")) Block();
        Take("end");
    }

    private void While()
    {
        Expression();
        LoopBody("do", "end");
    }

    private void Repeat()
    {
        LoopBody(opening: null, "until");
        Expression();
    }

    private void LoopBody(string? opening, string closing)
    {
        if (opening is not null) Take(opening);
        _function.LoopDepth++;
        Block();
        _function.LoopDepth--;
        Take(closing);
    }

    private void For()
    {
        var isNumeric = Names() == 1 && TryTake("=");
        if (!isNumeric) Take("in");
        var first = _taken.Count;
        var count = Expressions().Count;
        if (isNumeric)
        {
            Require(count is 2 or 3, "'do' expected");
            Wrap(first, "_51start(", count == 2 ? ", 1.0), _51range[1], _51range[2]" : "), _51range[1], _51range[2]");
        }
        else
        {
            // Lua 5.4 would close a fourth value.
            Wrap(first, "_51three(");
        }

        LoopBody("do", "end");
    }

    private void NamedFunction()
    {
        Variable();
        while (TryTake(".")) Name();
        if (TryTake(":")) Name();
        FunctionBody();
    }

    private void Local()
    {
        if (TryTake("function"))
        {
            Variable();
            FunctionBody();
            return;
        }

        Names();
        if (TryTake("=")) Expressions();
    }

    /// <summary>A tail call forgets its line, which the functions that report errors need.</summary>
    private void Return()
    {
        if (IsAtEndOfBlock || Is(";")) return;
        var first = _taken.Count;
        if (Expressions() is not [var only]) return;

        if (only.Shape != Shape.Call && only.Shape != Shape.Varargs) Wrap(first, "(");
        else if (_taken[first].Text is "error" or "assert") Wrap(first, "_51pass(");
    }

    private void CallOrAssignment()
    {
        var first = _taken.Count;
        var target = Suffixed();
        if (target.Shape == Shape.Call) return;

        Target(target, first, statement: first);
        while (TryTake(","))
        {
            var next = _taken.Count;
            Target(Suffixed(), next, statement: first);
        }

        var targets = _taken[first..];
        Take("=");
        var value = Expressions()[0];

        // Only such a plain target can be evaluated again without effects.
        var mayBeNil = value.Shape != Shape.Cheap || Last.Is("nil");
        if (mayBeNil && targets is [var table, { Text: "[" }, { Kind: TokenKind.Name or TokenKind.Number } key, _])
            Last.After += $" _51afterStore({table.Text}, {key.Text});";
    }

    /// <summary>Lets a table note the key -0. A name stays in its place, because Lua reads a local variable after the value.</summary>
    private void Target(Operand target, int first, int statement)
    {
        Require(target.Shape is Shape.Variable, "syntax error");
        if (target.BracketAt is not { } bracket || IsLiteralKey(bracket)) return;

        var table = bracket == first + 1 ? _taken[first].Text : null;
        var key = _taken[(bracket + 1)..] is [{ Kind: TokenKind.Name } name, _] ? name.Text : null;
        if (table is not null && key is not null)
        {
            _taken[statement].Before = $"if {key} == 0 then _51noteKey({table}, {key}) end {_taken[statement].Before}";
            return;
        }

        if (key is null) WrapKey(bracket, $"_51noteKey({table ?? "_51range[1]"}, ");
        if (table is not null) return;

        _taken[first].Before += "_51target(";
        _taken[bracket].Before = $", {key ?? "nil"})";
    }

    private bool IsLiteralKey(int bracket) => _taken[(bracket + 1)..] is [{ Kind: TokenKind.Number or TokenKind.String }, _];

    /// <summary>Makes the key that has just ended the last argument of a call.</summary>
    private void WrapKey(int bracket, string call)
    {
        _taken[bracket].After = call;
        Last.Before = ")";
    }

    private void FunctionBody()
    {
        var outer = _function;
        _function = new Function();
        Take("(");
        if (!Is(")")) Parameters();
        Take(")");
        var head = Last;
        BlockAndEnd();

        // In Lua 5.1, a function with `...` has a local variable `arg`. It holds the values unless the function uses `...`.
        if (_function.IsVariadic && _function.MentionsArg)
            head.After = _function.UsesVarargs ? " local arg;" : " local arg = _51pack(...);";
        _function.CheckZeros();
        outer.MentionsArg |= _function.MentionsArg;
        _function = outer;
    }

    private void Parameters()
    {
        do
        {
            _function.IsVariadic = TryTake("...");
            if (!_function.IsVariadic) Variable();
        }
        while (!_function.IsVariadic && TryTake(","));
    }

    private int Names()
    {
        var count = 0;
        do
        {
            Variable();
            count++;
        }
        while (TryTake(","));

        return count;
    }

    private void Variable()
    {
        Name();
        if (Last.Text is "_ENV" || Last.Text.StartsWith(Reserved, StringComparison.Ordinal))
            throw ScriptAbortedException.Unsupported($"the name {Last.Text}");
        _function.MentionsArg |= Last.Text is "arg";
    }

    private void Name()
    {
        Require(_next.Kind == TokenKind.Name, "<name> expected");
        _hasGoto |= _next.Text is "goto";
        if (_next.Text.Length > CheapTextLengthMax) throw ScriptAbortedException.Exceeded($"{CheapTextLengthMax} bytes in a name");
        Take();
    }

    /// <summary>Puts text around the tokens from the given one to the last one.</summary>
    private void Wrap(int first, string before, string after = ")")
    {
        if (++_taken[first].Wraps > DepthMax) throw ScriptAbortedException.Exceeded($"{DepthMax} operators in an expression");
        _taken[first].Before = before + _taken[first].Before;
        Last.After += after;
    }

    private void Enter() => Require(++_depth < DepthMax, "chunk has too many syntax levels");

    private bool Is(string symbol) => _next.Is(symbol);

    private bool TryTake(string symbol)
    {
        if (!Is(symbol)) return false;
        Take();
        return true;
    }

    private void Take(string symbol)
    {
        if (!TryTake(symbol)) throw Error($"'{symbol}' expected");
    }

    private void Take()
    {
        _taken.Add(_next);
        _next = _afterNext ?? _lexer.Next();
        _afterNext = null;
    }

    private void Require(bool isSo, string problem)
    {
        if (!isSo) throw Error(problem);
    }

    private LuaSyntaxException Error(string problem) => new(_next.Line, problem, _next.Kind == TokenKind.End ? "<eof>" : _next.Text);

    /// <summary>What is known about the function that is being parsed.</summary>
    private sealed class Function
    {
        private int _positiveZeros;
        private int _negativeZeros;

        public bool IsVariadic { get; set; }

        public bool UsesVarargs { get; set; }

        public bool MentionsArg { get; set; }

        public int LoopDepth { get; set; }

        public void CountConstant(double? number, int change)
        {
            if (number is not 0.0) return;
            if (double.IsNegative(number.Value)) _negativeZeros += change;
            else _positiveZeros += change;
        }

        /// <summary>Lua 5.1 keeps one constant for both, so one of them changes its sign.</summary>
        public void CheckZeros()
        {
            if (_positiveZeros > 0 && _negativeZeros > 0)
                throw ScriptAbortedException.Unsupported("the constants 0 and -0 in one function");
        }
    }
}
