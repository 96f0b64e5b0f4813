using System.Text.RegularExpressions;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>Writes random scripts from a grammar. In a rule, <c>@name</c> stands for one of the choices of that name.</summary>
/// <remarks>
/// Scripts return nothing that Lua leaves open: no address, no order of fields, and of an error only that there was one. Arguments that
/// make Redis crash or take minutes are left out.
/// </remarks>
internal sealed partial class ScriptGenerator(int seed)
{
    private const int DepthMax = 5;

    // Shows values exactly. It also tells an integer of Lua 5.4 from a floating-point number, since only the latter has -0.
    private const string Prelude = """
        local function show(v, depth)
          if type(v) == 'number' then return v ~= v and 'nan' or string.format('%.17g/%g', v, 1 / -(v - v) < 0 and 1 or 0) end
          if type(v) == 'string' then return '"' .. v:gsub('0x%x%x%x%x%x%x%x%x+', '0x') .. '"' end
          if type(v) ~= 'table' or depth > 3 then return type(v) == 'boolean' and tostring(v) or type(v) end
          local parts = {}
          for key, value in next, v do parts[#parts + 1] = show(key, depth + 1) .. '=' .. show(value, depth + 1) end
          table.sort(parts)
          return '{' .. table.concat(parts, ',') .. '}'
        end
        local function all(...) return { count = select('#', ...), ... } end
        local function outcome(isOk, ...) return isOk and show(all(...), 0) or 'error' end
        local function try(f, ...) return outcome(pcall(f, ...)) end
        local function gather(iterator, ...)
          local steps = {}
          for a, b, c in iterator, ... do steps[#steps + 1] = { a, b, c } if #steps > 50 then break end end
          return steps
        end
        local function large(seed, range)
          local t = {}
          math.randomseed(seed)
          for i = 1, 10000 do t[i] = math.random(range) end
          return t
        end
        local log = {}
        local function logged(name, result) return function(...) log[#log + 1] = name .. show(all(...), 2) return result end end
        local same, none = logged('same', true), function() end
        """;

    private static readonly Dictionary<string, string[]> Choices = new(StringComparer.Ordinal)
    {
        ["small"] = Words("0 1 1 2 2 3 4 5 7 -1 -2 -3 -9 1.5 2.9 -1.5 0.5 10 33 '2' '0x2' nil"),
        ["digit"] = Words("1 2 3 4 5 6 7 8 9"),
        ["number"] = Words(
            "0 1 2 3 7 10 -1 -7 20 255 256 0.1 0.01 0.5 1.5 -2.5 .5 3. 1e3 1E-7 1e14 1e15 123456789012345678 1e100 1e308 5e-324 "
            + "0xff 0xA0p2 2147483647 2147483649 4294967296 9007199254740993 9223372036854775807 -9223372036854775808 1e19 "
            + "0xffffffffffffffffff 1700000000.5 1700000000000 1e999 -1e999 math.pi (0/0) (1/-1e999) "
            + "@digit.@digit@digit@digit @digit@digit@digit@digit"),
        ["numeral"] =
        [
            "'@numberText'", "' @numberText '", "'-@numberText'", "'+@numberText'", "'@numberText@numberText'", @"'@numberText\0x'",
            @"'\t@numberText\n'", "'@numberText 1'", "''", "' '",
        ],
        ["numberText"] = Words(
            "0 1 10 007 0x 0x10 0XfF 0x.8 0x1p4 0x1p-1 1e 1e2 1e+2 .5 5. . inf INF infinity nan nan(1) z ff 1_0 9223372036854775808 "
            + "0xffffffffffffffff 0x10000000000000001 1e999 101 zz99 ffffffffffffffffff 9007199254740993 - x"),
        ["string"] =
            ["'@letters'", "'@letters@letters@letters'", "\"@letters@escape@letters\"", "[[@letters]]", "[=[\n]]@letters]=]", "''"],
        ["letters"] = ["a", "ab", "Hello", "x y", "1", "(a)", "a.b", "%", "g", "aab1()", "k=v,", "-", "\u00e9"],
        ["escape"] = Words("\\0 \\n \\r \\t \\\\ \\\" \\' \\a \\65 \\0651 \\255 \\127 \\x41 \\z \\u{41} \\q \\- \\\n \\/"),
        ["value"] = ["@number", "@number", "@numeral", "@string", "@small", "nil", "true", "false", "{}", "@list", "none", "cjson.null"],
        ["scalar"] = ["@number", "@string", "@small", "true", "false"],
        ["values"] = ["", "@value", "@value, @value", "@value, @value, @value", "none()"],
        ["numbers"] = ["@number", "@number, @number", "@number, @number", "@numeral, @number", "@number, @number, @number", "@values"],
        ["list"] = ["{}", "{@digit}", "{@digit, @digit, @digit}", "{@string, @string, @number}", "{@elements}", "{@elements, x = 1}"],
        ["elements"] = ["@digit", "@digit, @elements", "@digit, @digit, @digit, @digit, @elements", "@digit, @digit, @digit, @elements"],
        ["holes"] = ["nil", "@digit", "nil, @holes", "@digit, @holes", "@holes, @holes", "@holes, @holes, @holes, @holes"],
        ["change"] =
        [
            "t[@digit] = 1", "t[@digit] = nil", "t[#t + 1] = 1", "t[#t] = nil", "table.insert(t, 1)", "table.remove(t)",
            "table.remove(t, @digit)", "table.insert(t, @digit, 1)", "t.x@digit = 1", "@change @change", "@change @change @change",
            "for i = 1, @digit do t[i] = i end",
        ],
        ["operator"] = Words("+ - * / % % ^ .. .. == ~= < <= > >= and or"),
        ["arithmetic"] = Words("+ - * / % % ^"),
        ["term"] = ["@number", "@number", "@numeral", "(@term @arithmetic @term)", "@term @arithmetic @term", "- @term", "#@string"],
        ["expression"] = ["@value", "@term", "@expression @operator @expression", "(@expression)", "not @expression", "# @value"],
        ["math"] = Words(
            "abs acos asin atan atan2 ceil cos cosh deg exp floor fmod frexp ldexp log log10 max min mod modf pow rad "
            + "sin sinh sqrt tan tanh"),
        ["bit"] = Words("band bor bxor bnot bswap tobit lshift rshift arshift rol ror"),
        ["subject"] = ["@string", "'@letters@letters@letters@letters'", @"'a\0g @letters'", "12.5"],
        ["pattern"] = ["'@item'", "'@item@item'", "'@item@item@item'", "'^@item@item'", "'@item@item$'", "''", "'@item@oddItem@item'"],
        ["item"] = ["@class", "@class@times", "@class@times", "(@item)", "(@item@item)", "()", "%b()", "%f[%w]", "%f[%z]", "(.)%1"],
        ["oddItem"] = Words(@"( ) % [ [^ %b %ba %f %fa %0 %1 %2 \0 ^ $ * + - ? ] [] [a- [%"),
        ["class"] = Words(
            "a b g . . %a %A %c %d %D %l %p %s %S %u %w %W %x %z %Z %g %G %. %% %( [ab] [^a] []a] [a-g] [%d(] [%z%g-] [^%Z] [a-]"),
        ["times"] = Words("* + - ?"),
        ["replacement"] =
        [
            "'x'", "'<%0>'", "'%1%1'", "'%2'", "'%%'", "'a%'", "'%x'", "7", "{a = 1, b = false, [1] = 'one'}", "{a = {}}", "string.upper",
            "logged('r', @value)", "nil",
        ],
        ["conversion"] = ["%@flags@width@precision@letter", "%@letter", "%@width@letter"],
        ["flags"] = ["", "-", "+", " ", "#", "0", "-0", "+ #", "------"],
        ["width"] = ["", "", "1", "8", "25", "100"],
        ["precision"] = ["", "", ".", ".0", ".3", ".17", ".99", ".100"],
        ["letter"] = Words("c d d i o u x X e E f f g G q s s % a p l"),
        ["event"] = Words(
            "__add __sub __mul __div __mod __pow __unm __concat __len __eq __lt __le __index __newindex __call __tostring __metatable "
            + "__gc __pairs __name __close __idiv"),
        ["handler"] = ["logged('h', @scalar)", "logged('h', @scalar)", "same", "same", "{5, 6, 7, x = 8}", "@scalar"],
        ["metatable"] = ["{@event = @handler, @metafields}", "{__eq = same, __lt = same, @metafields}", "{@metafields, @metafields}"],
        ["metafields"] = ["@event = @handler, @event = @handler, @event = @handler"],
        ["operand"] = ["a", "a", "b", "b", "@value"],
        ["use"] =
        [
            "@operand @operator @operand", "@operand @operator @operand", "a .. 1 .. 2 .. b", "-a", "#a", "a.x", "a[3]", "a(@values)",
            "tostring(a)", "gather(pairs(a))", "gather(ipairs(a))", "unpack(a, 1, 3)", "table.concat(a)", "table.insert(a, 1, 9)",
            "table.remove(a, 1)", "table.sort({a, b, a})", "getmetatable(a) == m", "setmetatable(a, nil)", "rawequal(a, b)", "rawget(a, 3)",
            "(function() a[@value] = 1 end)()", "cjson.encode(a)", "cmsgpack.pack(a)", "gather(next, a, nil, b)", "('abx'):gsub('.', a)",
        ],
        ["order"] =
            ["nil", "function(x, y) return x > y end", "function(x, y) return x % 3 < y % 3 end", "function(x, y) return x <= y end"],
        ["index"] = ["k", "k", "-k", "(k)", "t.k", "@key", "#t + 1", "log[k] or k", "-k * (function() t.u[-k] = 5 return 1 end)()"],
        ["place"] = ["t[@index]", "t[@index]", "t.u[@index]", "(t)[@index]", "t.u.v[@index]"],
        ["data"] = ["@scalar", "@scalar", "nil", "cjson.null", "none", "{}", "{@data, @data}", "{[@key] = @data}", "{@elements}"],
        ["key"] = ["@string", "@digit", "@number", "true"],
        ["json"] =
        [
            "@numberText", "-@numberText", "+1", "true", "false", "null", "nul", "\"@letters\"", "\"@jsonEscape\"", "[@json]", "[]", "{}",
            "[@json, @json]", "{\"a\":@json}", "{ \"a\" : @json , \"b\":@json}", " @json\t", "[@json,]", "{1:2}", "@json @json", "@json\0x",
        ],
        ["jsonEscape"] = Words(@"\n \/ \\ \u0041 \u00e9 \u0000 \ud83d\ude00 \ud83d \ude00 \u12 \x \"),
        ["setting"] = Words(
            "encode_max_depth decode_max_depth encode_number_precision encode_invalid_numbers decode_invalid_numbers encode_sparse_array"),
        ["option"] = ["@small", "true", "false", "'on'", "'off'", "'null'", "true, 1, 2", ""],
        ["bytes"] = [@"\@byte", @"\@byte@bytes", @"\@byte\@byte\@byte@bytes", @"\@byte\255\255\255\255\255\255\255\255"],
        ["byte"] = Words(
            "0 1 2 127 128 129 145 146 161 192 193 194 195 196 202 203 204 205 206 207 208 209 210 211 217 218 220 222 224 255"),
        ["layout"] = ["@field", "@field@field", "@field@field@field", "!@field@field", "!4@field@field", ">@field@field"],
        ["field"] = [.. Words("b B h H i I l L T f d x s c c0 c2 i3 I1 I8 < > !2 !3 q b2"), " "],
        ["statement"] =
        [
            "for i = @term, @small, @small do log[#log + 1] = i if #log > 20 then break end end",
            "for i = @number, @number, @number do log[#log + 1] = i if #log > 20 then break end end",
            "for i = @value, @value do log[#log + 1] = i i = 0 if #log > 20 then break end end",
            "for k, v in @iterator(@list) do if k ~= 'x' then log[#log + 1] = k * v end end",
            "local a, b, c = @values0 log[#log + 1] = {a, b, c}", "if @expression then @statement else @statement end",
            "repeat local n = #log log[n + 1] = n until n > 2", "while #log < 3 do log[#log + 1] = function() end end",
            "do @statement end", "@statement @statement", "@statement; @statement",
            "log[#log + 1] = (function(...) return arg end)(@values)", "log[#log + 1] = (function(a, ...) return {arg, ...} end)(@values)",
            "log[#log + 1] = all(xpcall(function() error(@problem, 0) end, logged('h', @value)))",
            "log[#log + 1] = all(pcall(function() error(@problem, @level) end))",
            "log[#log + 1] = all(pcall(function() return assert(@condition, @string) end))",
            "log[#log + 1] = all(pcall(error, @problem))",
        ],
        ["values0"] = ["@value", "@value, @value", "none()", "unpack(@list)", "(unpack(@list))"],
        ["few"] = ["@value", "none()", "@small, @value", "1, 2, 3"],
        ["iterator"] = Words("pairs ipairs"),
        ["problem"] = ["@string", "@number", "nil", "{1}", "{err = 'x'}", "{err = 1}", "true"],
        ["level"] = Words("nil 0 1 2"),
        ["condition"] = Words("nil false 1"),
        ["token"] =
        [
            .. Words("a b 1 2 1 0x 1e 3..2 'x' ' [[ ]] [=[ -- ( ) ( ) { } [ ] = == , ; : :: . .. ... + - // & | ~ << ! # < > const"),
            .. Words("local function end do if then else for in while repeat until return break not nil continue \n \\ \"\\300\""),
        ],
        ["tokens"] = ["@token", "@token @token", "@token @tokens", "@token @token @tokens"],
        ["step"] =
        [
            "log[#log + 1] = all(coroutine.yield(@values))", "log[#log + 1] = (pcall(coroutine.yield, 1))",
            "error({@digit})", "@step @step",
            "log[#log + 1] = redis.call('echo', @digit)", "for i = 1, 30000 do end",
            "log[#log + 1] = coroutine.status(coroutine.running())",
            "for x in coroutine.wrap(function() coroutine.yield(redis.call('ping')) end) do coroutine.yield(x) end",
            "log[#log + 1] = (coroutine.resume(coroutine.running()))",
        ],
        ["reply"] =
        [
            "@scalar", "nil", "none", "{@reply, @reply}", "{@reply, nil, 1}", "{ok = @numeral}", "{ok = 1}",
            @"{err = 'MY\r\n@digit\n'}", "{double = @double}",
            "{big_number = @value}", "{map = {[@digit] = @reply}}", "{set = {[@string] = @reply}}", "{map = @scalar, 1}",
            "{verbatim_string = {format = @string, string = @value}}", "{verbatim_string = {format = 'txt', string = @string}}",
            "redis.error_reply(@message)", "redis.status_reply(@message)", "redis.sha1hex(@value)", "redis.pcall('echo', @value)",
        ],
        ["message"] = ["", "''", "'a'", "'-a'", "'A b'", @"'-A \nb\r\n'", @"'a\0b'", "1", "'a', 'b'"],
        ["double"] = Words("1 -2.5 0.125 1e999 -1e999 '1' 4294967296"),
        ["command"] =
        [
            "'get', k", "'set', k, @scalar", "'incrby', k, @small", "'del', k", "'type', k", "'hset', k, 'f', @scalar", "'hgetall', k",
            "'hmget', k, 'f', 'g', 'f'", "'hmget', k, 'g', 'f', 'g', 'g', 'f'", "'sadd', k, 1", "'smembers', k", "'zadd', k, 1.5, 'm'",
            "'zscore', k, 'm'", "'zrange', k, 0, -1, 'withscores'", "'zpopmin', k", "'rpush', k, @number", "'lpop', k, 2", "'ping'",
        ],
        ["call"] = ["log[#log + 1] = try(function() local r = redis.call(@command) return r, type(r) == 'table' and #r end)"],
    };

    // Each is the body of a function whose results are shown.
    private static readonly Dictionary<string, string[]> Bodies = new(StringComparer.Ordinal)
    {
        ["operators"] = ["return @expression", "return @term", "return @number % @number", "return @number ^ 2, '' .. @term"],
        ["statements"] = ["@statement"],
        ["syntax"] = ["return loadstring([==[@tokens ]==]) ~= nil", "return loadstring([==[local a = @tokens ]==]) ~= nil"],
        ["base"] =
        [
            "return tonumber(@numeral)", "return tonumber(@values)", "return tonumber(@numeral, 16), tonumber(@numeral, 36)",
            "return tonumber(@numeral, @small)", "return tostring(@values)", "return type(@values)", "return select(@small, @values0)",
            "return select('#', @values0)", "return unpack(@list, @small, @small)", "return unpack(@value)", "return next(@list, @digit)",
            "return gather(@iterator(@values))", "return rawget(@values)", "return rawset(@values)", "return rawequal(@values)",
            "return assert(@values)", "return getmetatable(@values) ~= nil", "return setmetatable(@values)", "return (pcall(@values))",
            "return loadstring('return ..., ' .. @number)(@values)", "return (xpcall(@values))", "return redis.log(@values)",
            "local parts = {'return ', @digit, ' % ', @digit} return load(function() return table.remove(parts, 1) end)()",
        ],
        ["strings"] =
        [
            "return string.sub(@subject, @small, @small)", "return string.byte(@subject, @small, @small)", "return string.char(@numbers)",
            "return string.rep(@value, @small)", "return string.len(@values)", "return (@string):upper(), (@string):lower()",
            "return string.reverse(@values)", "return string.sub(@subject, @numbers)", "return @string < @string, (@string).x",
        ],
        ["format"] = ["return string.format('@conversion', @value)", "return string.format('a@conversion|@conversion', @numbers)"],
        ["patterns"] =
        [
            "return string.find(@subject, @pattern, @small)", "return string.find(@subject, @string, @small, @value)",
            "return string.match(@subject, @pattern, @small)", "return gather(string.gmatch(@subject, @pattern))",
            "return gather(string.gfind(@subject, @pattern))", "return string.gsub(@subject, @pattern, @replacement, @small)",
            "return string.gsub(@subject, @pattern, @replacement)",
        ],
        ["tables"] =
        [
            "local t = @list return t, table.insert(t, @small, @value)", "local t = @list return t, table.remove(t, @small)",
            "local t = @list return t, table.insert(t, @few)", "return table.concat(@list, @value, @small, @small)",
            "local t = {@elements} return t, table.sort(t, @order)", "local t = @list return t, table.sort(t, logged('less', @scalar))",
            "return table.getn(@values), table.maxn({[@key] = 1})", "return table.foreach({@elements}, logged('f', @value))",
            "return table.foreachi(@value, logged('f', @small))", "return table.setn(@values)", "return table.concat(@values)",
        ],

        // No key is removed. In Redis, a key that is stored again keeps its old sign of 0 only until the table grows.
        ["stores"] =
        [
            "local k, t = tonumber(@small or '-0'), {u = {v = {}}} t.k = k; @place = @digit; @place, t.x = 2, 3 return t",
            "local k, t = tonumber('-0'), {u = {v = {}}} t.k = k; @place = 1; @place, k = 2, 3 return t, type{[@index] = 1}",
            "local k, t = tonumber('-0'), {u = {}} t.k = k return {[@index] = {[@index] = @value}, x = 1, @digit}",
        ],
        ["holes"] =
        [
            "local t = {@holes} return #t, unpack(t)", "local t = {unpack({@holes}, 1, @digit)} return #t",
            "local t = {@holes} @change return #t, t", "local t = {} @change @change return #t, t",
            "local from, t = {@holes, @holes}, {} for i = 1, @digit + @digit do t[i] = from[i] end return #t, t",
        ],
        ["large"] =
        [
            "local t = large(@digit, @digit@digit) table.sort(t, @order) return redis.sha1hex(table.concat(t, ','))",
            "local t = large(@digit, 1e6) for i = 1, #t do t[i] = t[i] .. '' end table.sort(t) return redis.sha1hex(cjson.encode(t))",
            "local t = large(@digit, 1e9) "
            + "return redis.sha1hex(cmsgpack.pack(cjson.decode(cjson.encode(cmsgpack.unpack(cmsgpack.pack(t))))))",
            "local t = large(@digit, 99) for i = 1, 500 do table.insert(t, i, table.remove(t, @digit)) end "
            + "return redis.sha1hex(cjson.encode(t))",
            "local s = table.concat(large(@digit, 1e5), ' ') "
            + "return redis.sha1hex((s:gsub('(%d)(%d+)', '%2%1'))), s:find('@digit@digit@digit ')",
            "local sum = 0 for k, v in @iterator(large(@digit, 1e9)) do sum = (sum * 31 + k * v) % 1e9 end return sum",
            "return select('#', unpack(large(1, 9), @digit, 799@digit + @digit))",
            "local t = large(@digit, 9) for i = 1, #t do if t[i] < @digit then t[i] = nil end end return #t, table.maxn(t)",
        ],
        ["math"] = ["return math.@math(@numbers)", "math.randomseed(@number) return math.random(), math.random(@numbers), math.random(9)"],
        ["bit"] = ["return bit.@bit(@numbers)", "return bit.tohex(@number), bit.tohex(@number, @small)"],
        ["metatables"] =
        [
            "local m = @metatable local a, b = setmetatable({1, 2}, m), setmetatable({3}, @metatable) return a, @use",
            "local m = {} local a, b = setmetatable({1, 2}, m), setmetatable({}, m) m.@event, m.@event = @handler, @handler return a, @use",
        ],
        ["coroutines"] =
        [
            "local c = coroutine.create(function(...) @step return ... end) "
            + "return all(coroutine.resume(c, @values0)), coroutine.status(c), all(coroutine.resume(c, @values0)), coroutine.running()",
            "local next = coroutine.wrap(function() @step end) return all(next()), next(@values)", "return coroutine.create(@values)",
        ],
        ["cjson"] =
        [
            "return cjson.encode(@data)", "return cjson.decode([==[@json]==])", "return cjson.encode(@values)",
            "local f = cjson.@setting local old = {f()} "
            + "local shown = {try(f, unpack({@option})), try(cjson.encode, @data), try(cjson.decode, [==[@json]==])} "
            + "f(unpack(old)) return shown",
        ],
        ["cmsgpack"] =
        [
            "return cmsgpack.pack(@data, @data)", "return cmsgpack.unpack(cmsgpack.pack(@data, @data))", "return cmsgpack.pack(@values)",
            "return cmsgpack.unpack('@bytes')", "return cmsgpack.unpack_one('@bytes', @small)",
            "return cmsgpack.unpack_limit('@bytes', @small, @small)",
        ],
        ["struct"] =
        [
            "return struct.pack('@layout', @number, @scalar, @numbers)", "return struct.size('@layout')",
            "return struct.unpack('@layout', '@bytes@bytes', @small)",
        ],
        ["commands"] = ["local k = KEYS[1] redis.call('del', k) redis.setresp(@digit % 2 + 2) @call @call @call @call"],
    };

    private readonly Random _random = new(seed);

    public static IEnumerable<string> Kinds => [.. Bodies.Keys, "replies"];

    [GeneratedRegex("@(?<name>[a-zA-Z]+0?)", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Reference { get; }

    /// <summary>A script, and the part of it that is random.</summary>
    public (string Script, string Body) Next(string kind)
    {
        if (kind is "replies")
        {
            var script = Expand("local none = type redis.setresp(@digit % 2 + 2) return {@reply}", depth: 0);
            return (script, script);
        }

        var body = Expand(_random.GetItems(Bodies[kind], 1)[0], depth: 0);
        return ($"{Prelude}\nreturn try(function() {body}\nend) .. show(log, 0)", body);
    }

    private static string[] Words(string words) => words.Split(' ');

    /// <summary>Deep in the text, only the first two choices are taken. At least one of them does not lead back to its rule.</summary>
    private string Expand(string rule, int depth) => Reference.Replace(rule, reference =>
    {
        var choices = Choices[reference.Groups["name"].Value];
        var isRecursive = choices.Any(choice => choice.Contains(reference.Value, StringComparison.Ordinal));
        return Expand(choices[_random.Next(isRecursive && depth >= DepthMax ? 2 : choices.Length)], depth + 1);
    });
}
