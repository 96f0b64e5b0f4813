using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace GossipCluster.Actors.Scripts;

internal enum TokenKind
{
    /// <summary>A keyword or an operator.</summary>
    Symbol,
    Name,
    Number,
    String,
    End,
}

/// <summary>A token of Lua 5.1, and the text that stands for it in Lua 5.4.</summary>
internal sealed class LuaToken(TokenKind kind, string text, int line)
{
    public TokenKind Kind => kind;

    public int Line { get; } = line;

    /// <summary>Only a string can end in a later line.</summary>
    public int EndLine { get; init; } = line;

    public double Number { get; init; }

    public string Before { get; set; } = "";

    public string Text { get; set; } = text;

    public string After { get; set; } = "";

    /// <summary>How many calls begin in <see cref="Before"/>.</summary>
    public int Wraps { get; set; }

    public bool Is(string symbol) => kind == TokenKind.Symbol && string.Equals(Text, symbol, StringComparison.Ordinal);
}

/// <summary>The text is not Lua 5.1.</summary>
internal sealed class LuaSyntaxException(int line, string problem, string near) : Exception($"{line}: {problem} near '{near}'");

/// <summary>Splits a text into the tokens of Lua 5.1. Each character stands for one byte.</summary>
internal sealed partial class LuaLexer(string source)
{
    private static readonly HashSet<string> Keywords = new(
        "and break do else elseif end false for function if in local nil not or repeat return then true until while".Split(' '),
        StringComparer.Ordinal);

    private static readonly string[] LongSymbols = ["...", "..", "==", "~=", "<=", ">="];

    private int _at;
    private int _line = 1;

    [GeneratedRegex(@"\G[0-9.]+([eE][+-]?)?[0-9A-Za-z_]*", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Numeral { get; }

    [GeneratedRegex(@"^0[xX](?<digits>[0-9A-Fa-f]+)([pP](?<exponent>[0-9]+))?$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Hexadecimal { get; }

    private char Current => Peek(0);

    private bool IsAtEnd => _at >= source.Length;

    public LuaToken Next()
    {
        SkipSpaceAndComments();
        var start = _at;
        var line = _line;
        if (IsAtEnd) return new LuaToken(TokenKind.End, "", line);
        if (Current is '"' or '\'') return new LuaToken(TokenKind.String, ReadQuoted(), line) { EndLine = _line };
        if (TrySkipLongBrackets()) return new LuaToken(TokenKind.String, source[start.._at], line) { EndLine = _line };
        if (char.IsAsciiDigit(Current) || (Current == '.' && char.IsAsciiDigit(Peek(1)))) return ReadNumber();

        while (char.IsAsciiLetterOrDigit(Current) || Current == '_') _at++;
        var word = source[start.._at];
        if (word.Length > 0) return new LuaToken(Keywords.Contains(word) ? TokenKind.Symbol : TokenKind.Name, word, line);

        var symbol = Array.Find(LongSymbols, IsAt) ?? Current.ToString();
        _at += symbol.Length;
        return new LuaToken(TokenKind.Symbol, symbol, line);
    }

    private char Peek(int distance) => _at + distance < source.Length ? source[_at + distance] : '\0';

    private bool IsAt(string text) => source.AsSpan(_at).StartsWith(text, StringComparison.Ordinal);

    /// <summary>Skips a character, or the two of a line break.</summary>
    private void Skip()
    {
        if (Current is '\r' or '\n')
        {
            _line++;
            if (Peek(1) is '\r' or '\n' && Peek(1) != Current) _at++;
        }

        _at++;
    }

    private void SkipSpaceAndComments()
    {
        while (true)
        {
            while (Current is ' ' or (>= '\t' and <= '\r')) Skip();
            if (!IsAt("--")) return;

            _at += 2;
            if (TrySkipLongBrackets()) continue;
            while (!IsAtEnd && Current is not ('\r' or '\n')) _at++;
        }
    }

    private bool TrySkipLongBrackets()
    {
        if (Current != '[') return false;
        var level = 0;
        while (Peek(level + 1) == '=') level++;
        if (Peek(level + 1) != '[') return false;

        var closing = $"]{new string('=', level)}]";
        _at += closing.Length;
        for (; !IsAt(closing); Skip())
        {
            if (IsAtEnd) throw new LuaSyntaxException(_line, "unfinished long string", "<eof>");
            if (level == 0 && IsAt("[[")) throw new LuaSyntaxException(_line, "nesting of [[...]] is deprecated", "[");
        }

        _at += closing.Length;
        return true;
    }

    /// <summary>Lua 5.1 ignores a backslash before other characters, also before x, u and z.</summary>
    private string ReadQuoted()
    {
        var quote = source[_at++];
        var text = new StringBuilder().Append(quote);
        while (Current != quote)
        {
            if (IsAtEnd || Current is '\r' or '\n') throw new LuaSyntaxException(_line, "unfinished string", quote.ToString());
            var start = _at;
            if (Current == '\\' && _at + 1 < source.Length)
            {
                _at++;
                if (!"abfnrtv\\\"'\r\n0123456789".Contains(Current, StringComparison.Ordinal)) start = _at;
                if (IsAtLargeCode()) throw new LuaSyntaxException(_line, "escape sequence too large", quote.ToString());
            }

            Skip();
            text.Append(source, start, _at - start);
        }

        _at++;
        return text.Append(quote).ToString();
    }

    private bool IsAtLargeCode() =>
        _at + 3 <= source.Length && int.TryParse(source.AsSpan(_at, 3), NumberStyles.None, CultureInfo.InvariantCulture, out var code)
        && code > byte.MaxValue;

    /// <summary>Lua 5.1 has only floating-point numbers. The text of the token makes one in Lua 5.4.</summary>
    private LuaToken ReadNumber()
    {
        var text = Numeral.Match(source, _at).Value;
        _at += text.Length;
        if (Hexadecimal.Match(text) is { Success: true } parts)
        {
            var exponent = parts.Groups["exponent"];
            var whole = parts.Groups["digits"].Value.Aggregate(0.0, (sum, digit) => (16 * sum) + Convert.ToInt32($"{digit}", 16));
            var scale = exponent.Success ? Math.Pow(2, double.Parse(exponent.ValueSpan, CultureInfo.InvariantCulture)) : 1;
            return new LuaToken(TokenKind.Number, exponent.Success ? text : $"{text}p0", _line) { Number = whole * scale };
        }

        if (!double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number))
            throw new LuaSyntaxException(_line, "malformed number", text);
        return new LuaToken(TokenKind.Number, text.All(char.IsAsciiDigit) ? $"{text}.0" : text, _line) { Number = number };
    }
}
