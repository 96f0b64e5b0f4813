using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using GossipCluster.Commands;

namespace GossipCluster.Node.Settings;

/// <summary>Parses a HOCON file and the files that it includes into assignments.</summary>
/// <remarks>
/// Akka's parser is not enough for files that people write. It ignores everything after a surplus brace, reports no line, does not know
/// includes and environment variables, and does not return from some invalid lists.
/// </remarks>
internal sealed partial class HoconSyntax
{
    private const int DepthMax = 32;
    private const int PatienceMilliseconds = 10_000;

    private static readonly JsonSerializerOptions Json = new() { TypeInfoResolver = new DefaultJsonTypeInfoResolver() };

    private readonly string _file;
    private readonly string _text;
    private int _depth;
    private int _at;
    private int _line = 1;

    private HoconSyntax(string file, int depth) => (_file, _text, _depth) = (file, TextFile.Read(file).ReplaceLineEndings("\n"), depth);

    private string Origin => $"{_file}, line {_line}";

    private bool IsAtEnd => _at == _text.Length;

    /// <summary>The assignments in the order of the file.</summary>
    /// <exception cref="FormatException">The text is not valid. The message names the file and the line.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static List<Assignment> Parse(string file)
    {
        List<Assignment> all = [];
        new HoconSyntax(file, depth: 0).ReadFile([], all);
        return all;
    }

    private void ReadFile(ImmutableArray<string> section, List<Assignment> into)
    {
        Take(Gap);
        ReadFields(section, into, hasBrace: Take("{"));
        Take(Gap);
        if (!IsAtEnd) throw Wrong("there is text after the last '}'.");
    }

    private void ReadFields(ImmutableArray<string> section, List<Assignment> into, bool hasBrace)
    {
        var opened = _line;
        if (++_depth > DepthMax) throw Wrong("sections are nested too deeply, or a file includes itself.");
        for (Take(Gap); !IsAtEnd && _text[_at] != '}'; Take(Gap))
        {
            if (Take(Include) is { } include) ReadIncluded(include, section, into);
            else ReadField(section, into);
            if (Take(EndOfItem) is null) throw Unexpected();
        }

        if (Take("}") != hasBrace) throw Wrong(hasBrace ? $"the '{{' in line {opened} is not closed." : "this '}' closes nothing.");
        _depth--;
    }

    /// <summary>Unlike in the specification, a missing file is an error: its settings would be ignored silently.</summary>
    private void ReadIncluded(Match include, ImmutableArray<string> section, List<Assignment> into)
    {
        var name = Unquote(include.Groups["name"].Value);
        try
        {
            var file = Path.Combine(Path.GetDirectoryName(_file) ?? string.Empty, name);
            new HoconSyntax(File.Exists(file) || Path.HasExtension(file) ? file : $"{file}.conf", _depth).ReadFile(section, into);
        }
        catch (IOException failed)
        {
            throw Wrong($"'{name}' cannot be included: {failed.Message}");
        }
    }

    private void ReadField(ImmutableArray<string> section, List<Assignment> into)
    {
        var origin = Origin;
        var path = section.AddRange(ReadPath());
        if (path.Length > DepthMax) throw Wrong("sections are nested too deeply.");
        Take(Gap);
        var appends = Take("+=");
        var hasSign = appends || Take("=") || Take(":");
        Take(Gap);
        if (!appends && Take("{"))
        {
            do ReadFields(path, into, hasBrace: true);
            while (Take(NextObject) is not null);
            if (ReadParts() is [_, ..] rest) into.Add(new Assignment(path, rest, origin));
            return;
        }

        if (!hasSign) throw new FormatException($"{origin}: '=' or '{{' must follow the name of a setting.");
        var value = ReadParts();
        if (value.Count == 0)
            throw EndOfItem.IsMatch(_text, _at) ? Wrong("a value is missing. For an empty one, write \"\".") : Unexpected();
        into.Add(new Assignment(path, appends ? [new Part.Reference(path, IsOptional: true), new Part.Items([value])] : value, origin));
    }

    private ImmutableArray<string> ReadPath()
    {
        List<string> names = [];
        do names.Add(Take(Quoted) is { } quoted ? Unquote(quoted.Value) : (Take(Name) ?? throw Unexpected()).Value);
        while (Take("."));
        return [.. names];
    }

    private List<Part> ReadParts()
    {
        List<Part> parts = [];
        while (Take(Blanks)?.Value is var blanks && ReadPart() is { } part)
        {
            if (blanks is not null && parts.Count > 0) parts.Add(new Part.Text(blanks, IsQuoted: false));
            parts.Add(part);
        }

        return parts;
    }

    private Part? ReadPart()
    {
        if (Take(Verbatim) is { } verbatim) return new Part.Text(verbatim.Value[3..^3], IsQuoted: true);
        if (Take(Quoted) is { } quoted) return new Part.Text(Unquote(quoted.Value), IsQuoted: true);
        if (Take(Word) is { } word) return new Part.Text(word.Value, IsQuoted: false);
        if (Take("[")) return ReadItems();
        if (Take("${"))
        {
            var isOptional = Take("?");
            var path = ReadPath();
            return Take("}") ? new Part.Reference(path, isOptional) : throw Wrong("a reference must look like ${NAME} or ${?NAME}.");
        }

        if (!Take("{")) return null;
        List<Assignment> fields = [];
        ReadFields([], fields, hasBrace: true);
        return new Part.Fields(fields);
    }

    private Part.Items ReadItems()
    {
        var opened = _line;
        if (++_depth > DepthMax) throw Wrong("lists are nested too deeply.");
        List<List<Part>> items = [];
        for (Take(Gap); !Take("]"); Take(Gap))
        {
            if (IsAtEnd) throw Wrong($"the '[' in line {opened} is not closed.");
            items.Add(ReadParts());
            if (items[^1].Count == 0 || Take(EndOfItem) is null) throw Unexpected();
        }

        _depth--;
        return new Part.Items(items);
    }

    private string Unquote(string quoted)
    {
        try
        {
            return JsonSerializer.Deserialize<string>(quoted.Replace("\t", "\\t", StringComparison.Ordinal), Json)!;
        }
        catch (JsonException)
        {
            throw Wrong(@"a text in quotes has a control character or an unknown escape. Write a backslash as \\.");
        }
    }

    private bool Take(string sign)
    {
        if (!_text.AsSpan(_at).StartsWith(sign, StringComparison.Ordinal)) return false;
        _at += sign.Length;
        return true;
    }

    private Match? Take(Regex token)
    {
        if (token.Match(_text, _at) is not { Success: true } match) return null;
        (_at, _line) = (_at + match.Length, _line + match.ValueSpan.Count('\n'));
        return match;
    }

    private FormatException Unexpected() => Wrong(
        IsAtEnd ? "the file ends too early."
        : _text[_at] == '"' ? "a quotation mark is misplaced or not closed."
        : _text[_at] is >= '\u2018' and <= '\u201f' ? "these are typographic quotation marks. Write \"."
        : $"'{_text[_at]}' is not expected here. If it is part of a value, put the value in double quotes.");

    // No message shows the line itself, because it may contain a secret.
    private FormatException Wrong(string sentence) => new($"{Origin}: {sentence}");

    [GeneratedRegex(@"\G(?>\s+|(#|//).*)*", RegexOptions.ExplicitCapture, PatienceMilliseconds)]
    private static partial Regex Gap { get; }

    [GeneratedRegex(@"\G[^\S\n]+", RegexOptions.None, PatienceMilliseconds)]
    private static partial Regex Blanks { get; }

    [GeneratedRegex(@"\G(\s*,|[^\S\n]*((?=[\n}\]#]|//)|\z))", RegexOptions.ExplicitCapture, PatienceMilliseconds)]
    private static partial Regex EndOfItem { get; }

    [GeneratedRegex(@"\G[^\S\n]*\{", RegexOptions.None, PatienceMilliseconds)]
    private static partial Regex NextObject { get; }

    [GeneratedRegex("""\Ginclude\s+(?<call>(required|file)\(\s*)*(?<name>"([^"\\\n]|\\.)*")(?<-call>\s*\))*""",
        RegexOptions.ExplicitCapture, PatienceMilliseconds)]
    private static partial Regex Include { get; }

    [GeneratedRegex("""\G(?>(?!//|\+=)[^\s$"{}\[\]:=,#`^?!@*&\\.\u2018-\u201f])+""", RegexOptions.None, PatienceMilliseconds)]
    private static partial Regex Name { get; }

    [GeneratedRegex("""\G(?>(?!//)[^\s$"{}\[\]:=,#`^?!@*&\\\u201c-\u201f])+""", RegexOptions.None, PatienceMilliseconds)]
    private static partial Regex Word { get; }

    [GeneratedRegex("""\G"(?>[^"\\\n]|\\.)*["]""", RegexOptions.None, PatienceMilliseconds)]
    private static partial Regex Quoted { get; }

    [GeneratedRegex("""\G"{3}.*?"{3,}""", RegexOptions.Singleline, PatienceMilliseconds)]
    private static partial Regex Verbatim { get; }

    /// <summary>One <c>path = value</c>, with the file and the line in which it stands.</summary>
    internal sealed record Assignment(ImmutableArray<string> Path, List<Part> Value, string Origin);

    /// <summary>A value is the concatenation of its parts.</summary>
    internal abstract record Part
    {
        internal sealed record Text(string Value, bool IsQuoted) : Part;

        internal sealed record Reference(ImmutableArray<string> Path, bool IsOptional) : Part;

        internal sealed record Items(List<List<Part>> Values) : Part;

        internal sealed record Fields(List<Assignment> Assignments) : Part;
    }
}
