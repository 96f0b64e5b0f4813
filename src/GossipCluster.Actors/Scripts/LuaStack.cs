using System.Diagnostics;
using System.Text;
using GossipCluster.Core.Data.Redis;
using KeraLua;
using static GossipCluster.Actors.Scripts.LuaApi;
using static GossipCluster.Core.Data.Redis.RedisReply;

namespace GossipCluster.Actors.Scripts;

/// <summary>Converts between Lua values and replies, as Redis does. One instance reads a limited amount.</summary>
internal unsafe struct LuaStack
{
    private const int ReadBytesMax = 16 << 20;
    private const int ValueBytes = 32;
    private const int TextBytesMax = 1024;
    private const int SlotsPerLevel = 4;

    private readonly nint _state;
    private readonly long _endsAt = Environment.TickCount64 + LuaBudget.MillisecondsMax;
    private long _readBytes;

    public LuaStack(nint state) =>
        _state = lua_checkstack(state, SlotsPerLevel * (DepthMax + 1)) != 0 ? state : throw ScriptAbortedException.Exceeded("its stack");

    private readonly ReadOnlySpan<byte> Top => new(lua_tolstring(_state, -1, out var length), (int)length);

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
            case Real real: Push(Encoding.ASCII.GetBytes(RedisText.Format(real.Value))); break;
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
            LuaType.Number => Of((long)lua_tonumberx(_state, -1, 0)),
            LuaType.Boolean when lua_toboolean(_state, -1) != 0 => Of(1),
            LuaType.Table => depth < DepthMax ? ReadTable(depth + 1) : new Failure("ERR reached lua stack limit"),
            _ => Nil,
        };
        Pop();
        return reply;
    }

    private readonly void Push(IReadOnlyList<RedisReply> items, ReplyShape shape, bool isResp3)
    {
        lua_createtable(_state, shape == ReplyShape.List ? items.Count : 0, 0);
        for (var (i, position) = (0, 1); i < items.Count; position++)
        {
            if (shape is ReplyShape.Map or ReplyShape.Set) Push(items[i++], isResp3: false);
            else lua_pushnumber(_state, position);
            if (shape == ReplyShape.Set) lua_pushboolean(_state, 1);
            else Push(shape == ReplyShape.Pairs ? Many([items[i++], items[i++]]) : items[i++], isResp3);
            lua_rawset(_state, -3);
        }
    }

    private RedisReply ReadTable(int depth)
    {
        if (TryPushField("err"u8, LuaType.String)) return new Failure(PopText());
        if (TryPushField("ok"u8, LuaType.String)) return new Status(PopText());
        var reply = TryPushField("double"u8, LuaType.Number) ? new Real(lua_tonumberx(_state, -1, 0))
            : TryPushField("map"u8, LuaType.Table) ? ReadEntries(ReplyShape.Map, depth)
            : TryPushField("set"u8, LuaType.Table) ? ReadEntries(ReplyShape.Set, depth)
            : ReadUntilNil(depth);
        Pop();
        return reply;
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
        var length = Math.Min(Top.Length, bytesMax);
        Count(ValueBytes + length);
        var bytes = Top[..length].ToArray();
        Pop();
        return bytes;
    }

    private void Count(int bytes)
    {
        if ((_readBytes += bytes) > ReadBytesMax) throw ScriptAbortedException.Exceeded($"{ReadBytesMax} bytes in a command or result");

        // Walking a table takes long if it once had many entries, and a result can contain the same table many times.
        if (Environment.TickCount64 > _endsAt) throw ScriptAbortedException.Exceeded($"{LuaBudget.MillisecondsMax} ms");
    }
}
