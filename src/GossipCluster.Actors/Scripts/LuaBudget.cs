using System.Runtime.InteropServices;
using GossipCluster.Core.Data.Redis;
using KeraLua;
using static GossipCluster.Actors.Scripts.LuaApi;

namespace GossipCluster.Actors.Scripts;

/// <summary>Counts the memory, instructions and time of an interpreter. It is in native memory, where Lua's callbacks find it.</summary>
internal unsafe struct LuaBudget
{
    /// <summary>An interpreter that has more is not reused, and counts towards the limit for all scripts.</summary>
    public const int SmallBytes = 2 << 20;

    public const int MillisecondsMax = 1000;

    private const int BytesMax = 64 << 20;
    private const int ProcessBytesMax = 256 << 20;
    private const int InstructionsMax = 30_000_000;
    private const int StepInstructions = 32 << 10;

    // One instruction can compare or copy whole strings. So strings are limited to the largest value, and time is checked often.
    private const int StringBytesMax = (4 << 20) + 64;
    private const int StepMilliseconds = 4;
    private const int CheckedInstructions = 32;

    private static long _processBytes;

    private long _instructions;
    private long _milliseconds;
    private long _resumedAt;
    private bool _isRunning;
    private bool _lacksMemory;
    private nint _raisingHook;

    public long Bytes { get; private set; }

    [UnmanagedCallersOnly]
    public static void* Allocate(LuaBudget* budget, void* block, nuint oldSize, nuint size)
    {
        // For a new block, Lua passes the type of the object in place of the old size.
        var growth = (long)size - (block is null ? 0 : (long)oldSize);
        var sizeMax = block is null && oldSize == (nuint)LuaType.String ? StringBytesMax : BytesMax;
        var shared = Math.Max(budget->Bytes + growth, SmallBytes) - Math.Max(budget->Bytes, SmallBytes);
        if (budget->_isRunning && (size > oldSize || block is null)
            && (size > (nuint)sizeMax || budget->Bytes + growth > BytesMax || (shared > 0 && _processBytes + shared > ProcessBytesMax)))
        {
            budget->_lacksMemory = true;
            return null;
        }

        budget->Bytes += growth;
        if (shared != 0) Interlocked.Add(ref _processBytes, shared);
        if (size > 0) return NativeMemory.Realloc(block, size);
        NativeMemory.Free(block);
        return null;
    }

    /// <summary>Begins to count for a coroutine, whose present hook must raise an error.</summary>
    public void Watch(nint thread)
    {
        _raisingHook = lua_gethook(thread);
        lua_sethook(thread, (nint)(delegate* unmanaged<nint, nint, void>)&Check, (int)LuaHookMask.Count, CheckedInstructions);
    }

    public void Renew() => (_instructions, _milliseconds) = (0, 0);

    /// <summary>Counts bytes that were hashed for the script. Returns true if it should pause.</summary>
    public bool Charge(int bytes) =>
        _instructions / StepInstructions != (_instructions += (8 + (bytes / 64)) * CheckedInstructions) / StepInstructions;

    /// <summary>Runs the coroutine until it yields, and returns how many values it has yielded: none for a pause.</summary>
    public int Resume(nint thread, int arguments)
    {
        (_isRunning, _resumedAt) = (true, Environment.TickCount64);
        var status = (LuaStatus)lua_resume(thread, 0, arguments, out var results);
        (_isRunning, _milliseconds) = (false, _milliseconds + Environment.TickCount64 - _resumedAt);
        if (_lacksMemory) throw ScriptAbortedException.Exceeded("its memory: 4 MiB a string, 64 MiB a script, 256 MiB for all scripts");
        if (IsSpent(0)) throw ScriptAbortedException.Exceeded($"{InstructionsMax} instructions or {MillisecondsMax} ms");
        return status == LuaStatus.Yield ? results : throw ScriptAbortedException.Exceeded("the limits of the interpreter");
    }

    [UnmanagedCallersOnly]
    private static void Check(nint thread, nint record)
    {
        LuaBudget* budget;
        _ = lua_getallocf(thread, &budget);
        budget->_instructions += CheckedInstructions;
        var elapsed = Environment.TickCount64 - budget->_resumedAt;
        var isSpent = budget->IsSpent(elapsed);
        if (!isSpent && elapsed <= StepMilliseconds && budget->_instructions % StepInstructions != 0) return;

        // In a hook, lua_yieldk returns normally. Code that a C function has called cannot yield, so there every instruction must fail.
        if (lua_isyieldable(thread) != 0) _ = lua_yieldk(thread, 0, 0, 0);
        else if (isSpent) lua_sethook(thread, budget->_raisingHook, (int)LuaHookMask.Count, 1);
    }

    private readonly bool IsSpent(long elapsed) =>
        _lacksMemory || _instructions > InstructionsMax || _milliseconds + elapsed > MillisecondsMax;
}
