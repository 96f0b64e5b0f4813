using System.Runtime.InteropServices;
using System.Text;
using GossipCluster.Redis;
using static GossipCluster.Actors.Scripts.LuaApi;

namespace GossipCluster.Actors.Scripts;

/// <summary>The table <c>host</c>: functions that the library in Lua needs from .NET. Their callers check the arguments.</summary>
internal static unsafe class LuaHost
{
    private const int StepsPerCall = 8;
    private const int StepsPerLength = 16;
    private const int HashedBytesPerStep = 4;
    private const int StepsPerHash = 200;
    private const int StepsPerCompiledByte = 50;
    private const int StepsPerCompilation = 5000;

    public static void Register(nint state)
    {
        lua_createtable(state, 0, 0);
        Add("spend"u8, &Spend);
        Add("unsupported"u8, &Unsupported);
        Add("length"u8, &Length);
        Add("arraySize"u8, &ArraySize);
        Add("sha1"u8, &Sha1);
        Add("translate"u8, &Translate);
        Add("pow"u8, &Pow);
        Add("ldexp"u8, &Ldexp);
        Add("sinh"u8, &Sinh);
        Add("cosh"u8, &Cosh);
        Add("tanh"u8, &Tanh);
        lua_setglobal(state, "host\0"u8);

        void Add(ReadOnlySpan<byte> name, delegate* unmanaged<nint, int> function)
        {
            _ = lua_pushlstring(state, name, name.Length);
            lua_pushcclosure(state, function, 0);
            lua_rawset(state, -3);
        }
    }

    /// <summary>Counts steps, and returns true if the script must yield.</summary>
    [UnmanagedCallersOnly]
    private static int Spend(nint state)
    {
        var mustYield = LuaBudget.Of(state).Spend(StepsPerCall + (long)Math.Clamp(NumberAt(state, 1), 0, int.MaxValue));
        lua_pushboolean(state, mustYield ? 1 : 0);
        return 1;
    }

    /// <summary>Ends the script when it yields next.</summary>
    [UnmanagedCallersOnly]
    private static int Unsupported(nint state)
    {
        LuaBudget.Of(state).End(ScriptAbortedException.Unsupported(Encoding.UTF8.GetString(BytesAt(state, 1))));
        return 0;
    }

    [UnmanagedCallersOnly]
    private static int Length(nint state)
    {
        LuaBudget.Of(state).Spend(StepsPerLength);
        lua_pushinteger(state, LuaTables.Length(state, 1));
        return 1;
    }

    [UnmanagedCallersOnly]
    private static int ArraySize(nint state)
    {
        lua_pushinteger(state, LuaTables.ArraySize(state, 1));
        return 1;
    }

    [UnmanagedCallersOnly]
    private static int Sha1(nint state)
    {
        var text = BytesAt(state, 1);
        LuaBudget.Of(state).Spend(StepsPerHash + (text.Length / HashedBytesPerStep));
        return Return(state, Encoding.ASCII.GetBytes(LuaEngine.Sha1Of(text)));
    }

    /// <summary>Returns the text in Lua 5.4, or nil and the syntax error. After nil alone, the script ends when it yields.</summary>
    [UnmanagedCallersOnly]
    private static int Translate(nint state)
    {
        var source = BytesAt(state, 1);
        var budget = LuaBudget.Of(state);
        budget.Spend(StepsPerCompilation + ((long)StepsPerCompiledByte * source.Length));
        try
        {
            return Return(state, LuaTranslator.Translate(source));
        }
        catch (LuaSyntaxException error)
        {
            lua_pushnil(state);
            return 1 + Return(state, Encoding.Latin1.GetBytes(error.Message));
        }
        catch (ScriptAbortedException reason)
        {
            budget.End(reason);
            return 0;
        }
    }

    /// <summary>Lua 5.4 multiplies to get a square, which can differ in the last bit.</summary>
    [UnmanagedCallersOnly]
    private static int Pow(nint state) => Return(state, Math.Pow(NumberAt(state, 1), NumberAt(state, 2)));

    [UnmanagedCallersOnly]
    private static int Ldexp(nint state) => Return(state, Math.ScaleB(NumberAt(state, 1), (int)NumberAt(state, 2)));

    [UnmanagedCallersOnly]
    private static int Sinh(nint state) => Return(state, Math.Sinh(NumberAt(state, 1)));

    [UnmanagedCallersOnly]
    private static int Cosh(nint state) => Return(state, Math.Cosh(NumberAt(state, 1)));

    [UnmanagedCallersOnly]
    private static int Tanh(nint state) => Return(state, Math.Tanh(NumberAt(state, 1)));

    private static double NumberAt(nint state, int index) => lua_tonumberx(state, index, 0);

    private static int Return(nint state, double number)
    {
        lua_pushnumber(state, number);
        return 1;
    }

    private static int Return(nint state, ReadOnlySpan<byte> bytes)
    {
        var budget = LuaBudget.Of(state);
        budget.MayRefuse = false;
        _ = lua_pushlstring(state, bytes, bytes.Length);
        budget.MayRefuse = true;
        return 1;
    }
}
