using System.Diagnostics;
using System.Text;
using System.Text.Unicode;
using GossipCluster.Redis;
using KeraLua;
using static GossipCluster.Actors.Scripts.LuaApi;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Actors.Scripts;

/// <summary>Converts between Lua values and replies, as Redis does. One instance reads a limited amount.</summary>
internal struct LuaStack
{
    private const int ReadBytesMax = 16 << 20;
    private const int ValueBytes = 32;
    private const int TextBytesMax = 1024;
    private const int SlotsPerLevel = 4;

    private static readonly byte[] True = [(byte)'t'];
    private static readonly byte[] False = [(byte)'f'];

    private readonly nint _state;
    private readonly LuaBudget _budget;
    private long _readBytes;

    public LuaStack(nint state)
    {
        if (lua_checkstack(state, SlotsPerLevel * (DepthMax + 1)) == 0) throw ScriptAbortedException.Exceeded("its stack");
        _state = state;
        _budget = LuaBudget.Of(state);
    }

    /// <summary>Whether the script has called <c>redis.setresp(3)</c>, so that its booleans stay booleans.</summary>
    public bool KeepsBooleans { get; init; }

    private readonly ReadOnlySpan<byte> Top => BytesAt(_state, -1);

    public readonly void Push(ReadOnlySpan<byte> bytes) => _ = lua_pushlstring(_state, bytes, bytes.Length);

    public readonly void Push(ReadOnlySpan<ReadOnlyMemory<byte>> words)
    {
        lua_createtable(_state, words.Length, 0);
        for (var i = 0; i < words.Length; i++)
        {
            Push(words[i].Span);
            lua_rawseti(_state, -2, i + 1);
        }
    }

    public readonly void Push(RedisReply reply, bool isResp3)
    {
        if (isResp3 && reply is Aggregate aggregate) reply = aggregate.InResp3;
        var field = reply switch
        {
            Status => "ok"u8,
            Failure => "err"u8,
            Real when isResp3 => "double"u8,
            Aggregate { Shape: ReplyShape.Map } when isResp3 => "map"u8,
            Aggregate { Shape: ReplyShape.Set } when isResp3 => "set"u8,
            _ => default,
        };
        if (!field.IsEmpty)
        {
            lua_createtable(_state, 0, 1);
            Push(field);
        }

        switch (reply)
        {
            case Status status: Push(Encoding.UTF8.GetBytes(status.Text)); break;
            case Failure failure: Push(Encoding.UTF8.GetBytes(failure.Text)); break;
            case Bulk bulk: Push(bulk.Bytes.Span); break;
            case Whole whole: lua_pushnumber(_state, whole.Value); break;
            case Real real when isResp3: lua_pushnumber(_state, real.Value); break;
            case Real real: Push(Encoding.ASCII.GetBytes(real.Text)); break;
            case Absent when isResp3: lua_pushnil(_state); break;
            case Absent: lua_pushboolean(_state, 0); break;
            case Aggregate many: Push(many.Items, isResp3 ? many.Shape : ReplyShape.List, isResp3); break;
            default: throw new UnreachableException(reply.GetType().Name);
        }

        if (!field.IsEmpty) lua_rawset(_state, -3);
    }

    public readonly void Pop() => lua_settop(_state, -2);

    public string PopText() => Encoding.UTF8.GetString(PopBytes(TextBytesMax));

    /// <summary>Reads an array of strings.</summary>
    public ReadOnlyMemory<byte>[] PopWords()
    {
        List<ReadOnlyMemory<byte>> words = [];
        while (lua_rawgeti(_state, -1, words.Count + 1) == LuaType.String) words.Add(PopBytes());
        lua_settop(_state, -3);
        return [.. words];
    }

    /// <param name="depth">The number of arrays around the value. The result of a script travels in one.</param>
    public RedisReply PopReply(int depth = 1)
    {
        var type = lua_type(_state, -1);
        if (type == LuaType.String) return new Bulk(PopBytes());
        Count(type == LuaType.Table ? 4 * ValueBytes : ValueBytes);
        var reply = type switch
        {
            LuaType.Number => Of(Truncate(lua_tonumberx(_state, -1, 0))),
            LuaType.Boolean when KeepsBooleans => new Resp3Value(Resp3Type.Boolean, lua_toboolean(_state, -1) != 0 ? True : False),
            LuaType.Boolean when lua_toboolean(_state, -1) != 0 => Of(1),
            LuaType.Table => depth < DepthMax ? ReadTable(depth + 1) : new Failure("ERR reached lua stack limit"),
            _ => Nil,
        };
        Pop();
        return reply;
    }

    /// <summary>As C converts on x64, where a number without an equivalent becomes the lowest integer.</summary>
    private static long Truncate(double number) => number < -(double)long.MinValue ? (long)number : long.MinValue;

    private static byte[] InOneLine(byte[] text)
    {
        text.AsSpan().Replace((byte)'\r', (byte)' ');
        text.AsSpan().Replace((byte)'\n', (byte)' ');
        return text;
    }

    private static ReadOnlySpan<byte> BeforeZero(ReadOnlySpan<byte> text) =>
        text.IndexOf((byte)0) is >= 0 and var end ? text[..end] : text;

    private readonly void Push(IReadOnlyList<RedisReply> items, ReplyShape shape, bool isResp3)
    {
        // The length of a table with holes depends on how it has grown. In Redis, it grows from nothing, and also for nil.
        var hasHoles = isResp3 && items.Any(item => item is Absent);
        lua_createtable(_state, shape == ReplyShape.List && !hasHoles ? items.Count : 0, 0);
        for (var (i, position) = (0, 1); i < items.Count; position++)
        {
            if (hasHoles && shape == ReplyShape.List)
            {
                lua_pushboolean(_state, 1);
                lua_rawseti(_state, -2, position);
            }

            if (shape is ReplyShape.Map or ReplyShape.Set) Push(items[i++], isResp3: false);
            else lua_pushnumber(_state, position);
            if (shape == ReplyShape.Set) lua_pushboolean(_state, 1);
            else Push(shape == ReplyShape.Pairs ? Many([items[i++], items[i++]]) : items[i++], isResp3);
            lua_rawset(_state, -3);
        }
    }

    private RedisReply ReadTable(int depth)
    {
        if (TryPushField("err"u8, LuaType.String)) return PopFailure();
        if (TryPushField("ok"u8, LuaType.String)) return PopStatus();
        var reply = TryPushField("double"u8, LuaType.Number) ? new Real(lua_tonumberx(_state, -1, 0))
            : TryPushField("big_number"u8, LuaType.String) ? new Resp3Value(Resp3Type.BigNumber, InOneLine(ReadBytes()))
            : TryPushVerbatim() is { } verbatim ? verbatim
            : TryPushField("map"u8, LuaType.Table) ? ReadEntries(ReplyShape.Map, depth)
            : TryPushField("set"u8, LuaType.Table) ? ReadEntries(ReplyShape.Set, depth)
            : ReadUntilNil(depth);
        Pop();
        return reply;
    }

    private Failure PopFailure()
    {
        var text = BeforeZero(PopBytes(TextBytesMax)).TrimEnd("\r\n"u8);
        return new Failure(Encoding.UTF8.GetString(InOneLine([.. text])));
    }

    /// <summary>A status travels as a short line of text. Anything else would arrive changed.</summary>
    private RedisReply PopStatus()
    {
        var bytes = BeforeZero(InOneLine(PopBytes(TextBytesMax + 1)));
        var text = Encoding.UTF8.GetString(bytes);
        return bytes.Length <= TextBytesMax && Utf8.IsValid(bytes) && text.AsSpan().IndexOfAny("\f\u0085\u2028\u2029") < 0
            ? new Status(text)
            : new Failure($"ERR A status reply must be one line of UTF-8 with at most {TextBytesMax} bytes.");
    }

    /// <summary>Leaves the table with the format and the string on the stack, unless the result is null.</summary>
    private Resp3Value? TryPushVerbatim()
    {
        if (!TryPushField("verbatim_string"u8, LuaType.Table)) return null;
        var format = TryPushField("format"u8, LuaType.String) ? PopBytes("txt".Length) : null;
        if (format is null || !TryPushField("string"u8, LuaType.String))
        {
            Pop();
            return null;
        }

        var prefix = "   :"u8.ToArray();
        BeforeZero(format).CopyTo(prefix);
        return new Resp3Value(Resp3Type.Verbatim, (byte[])[.. prefix, .. PopBytes()]);
    }

    /// <summary>Leaves the nil on the stack.</summary>
    private RedisReply ReadUntilNil(int depth)
    {
        List<RedisReply> items = [];
        while (lua_rawgeti(_state, -1, items.Count + 1) != LuaType.Nil) items.Add(PopReply(depth));
        return Many(items);
    }

    private RedisReply ReadEntries(ReplyShape shape, int depth)
    {
        // The walk visits empty slots too, and a result can contain the same table many times.
        _budget.Spend(LuaTables.SlotCount(_state, -1));
        _budget.ThrowIfEnded();

        List<RedisReply> items = [];
        for (lua_pushnil(_state); lua_next(_state, -2) != 0;)
        {
            lua_pushvalue(_state, -2);
            items.Add(PopReply(depth));
            if (shape == ReplyShape.Map) items.Add(PopReply(depth));
            else Pop();
        }

        return Many(items, shape);
    }

    private readonly bool TryPushField(ReadOnlySpan<byte> name, LuaType type)
    {
        Push(name);
        if (lua_rawget(_state, -2) == type) return true;
        Pop();
        return false;
    }

    private byte[] PopBytes(int bytesMax = int.MaxValue)
    {
        var bytes = ReadBytes(bytesMax);
        Pop();
        return bytes;
    }

    private byte[] ReadBytes(int bytesMax = int.MaxValue)
    {
        var length = Math.Min(Top.Length, bytesMax);
        Count(ValueBytes + length);
        return Top[..length].ToArray();
    }

    private void Count(int bytes)
    {
        _readBytes += bytes;
        if (_readBytes > ReadBytesMax) throw ScriptAbortedException.Exceeded($"{ReadBytesMax} bytes in a command or result");
        _budget.Require(_readBytes);
    }
}
