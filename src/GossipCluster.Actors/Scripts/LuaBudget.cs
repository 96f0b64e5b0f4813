using System.Diagnostics;
using System.Runtime.InteropServices;
using GossipCluster.Redis;
using KeraLua;
using static GossipCluster.Actors.Scripts.LuaApi;

namespace GossipCluster.Actors.Scripts;

/// <summary>Counts the memory and the work of an interpreter. A step is an instruction, or as much work inside a function.</summary>
/// <remarks>
/// A custom allocator and Lua's instruction hook measure both exactly, but the hook cannot interrupt a function that is written in C. So
/// library functions are written in Lua, or charge their work to the budget. Patterns, JSON and MessagePack are therefore slower than in
/// Redis.
/// </remarks>
internal sealed unsafe class LuaBudget(ScriptMemory memory, int stepsMax)
{
    private const int StepsPerHook = 32;
    private const int StepsPerAllocation = 4;
    private const int AllocatedBytesPerStep = 64;
    private const int CollectedBytesPerStep = 16;

    // A script pauses after either. Pauses change no result.
    private const int StepsPerPause = 32 << 10;
    private const int MillisecondsPerPause = 4;

    // One instruction can copy a whole string, so strings are limited to the largest value.
    private const int StringBytesMax = (4 << 20) + 64;

    // The memory of a script that has read nothing.
    private const long OwnBytesMax = 64 << 20;

    // The budget grows with each command and with the size of its reply. The caller limits the number of commands.
    private const int BytesPerRepliedByte = 4;
    private const int StepsPerCommand = 1000;
    private const int StepsPerElement = 200;

    // Memory is taken from that of all scripts in such portions.
    private const int PortionBytes = 64 << 10;

    // Nothing outside of Lua can count the search in a table whose keys collide, or whose slots are empty. This ends such a script.
    private static readonly TimeSpan ProcessorTimeMax = TimeSpan.FromSeconds(5);

    // Asking for the processor time is a system call, which short scripts are spared.
    private static readonly TimeSpan UnmeasuredTime = TimeSpan.FromMilliseconds(10);

    private long _takenBytes;
    private long _earnedSteps;
    private long _earnedBytes;
    private long _pauseAtSteps;
    private long _pauseAtMilliseconds;
    private TimeSpan _elapsed;
    private TimeSpan _processorTime;
    private ScriptAbortedException? _end;

    // Lua answers a refusal by collecting garbage and asking again. Only a refusal that stands ends the script.
    private (nuint Size, ScriptAbortedException Reason)? _refusal;

    public long Bytes { get; private set; }

    public long Steps { get; private set; }

    /// <summary>False while managed code uses the interpreter, because a refusal raises an error.</summary>
    public bool MayRefuse { get; set; }

    private bool MustPause => _end is not null || Steps >= _pauseAtSteps;

    public static LuaBudget Of(nint state)
    {
        nint handle;
        _ = lua_getallocf(state, &handle);
        return GCHandle<LuaBudget>.FromIntPtr(handle).Target;
    }

    [UnmanagedCallersOnly]
    public static void* Allocate(nint handle, void* block, nuint oldSize, nuint size)
    {
        var budget = GCHandle<LuaBudget>.FromIntPtr(handle).Target;

        // For a new block, Lua passes the type of the object in place of the old size.
        var growth = (long)size - (block is null ? 0 : (long)oldSize);
        var isString = block is null && oldSize == (nuint)LuaType.String;
        if (growth > 0 && budget.MayRefuse && !budget.Allows(size, growth, isString)) return null;

        budget.Bytes += growth;
        if (size > 0) return NativeMemory.Realloc(block, size);
        NativeMemory.Free(block);
        return null;
    }

    /// <summary>Begins to count the instructions of a coroutine, and of those that it creates.</summary>
    public static void Watch(nint thread) =>
        lua_sethook(thread, (nint)(delegate* unmanaged<nint, nint, void>)&Hook, (int)LuaHookMask.Count, StepsPerHook);

    public void Renew()
    {
        Steps = 0;
        _earnedSteps = 0;
        _earnedBytes = 0;
        _elapsed = TimeSpan.Zero;
        _processorTime = TimeSpan.Zero;
    }

    /// <summary>A script that goes through much data may compute and keep more than one that works for itself.</summary>
    public void Reward(RedisReply reply)
    {
        var elementCount = (reply as RedisReply.Aggregate)?.Items.Count ?? 0;
        _earnedSteps += StepsPerCommand + ((long)StepsPerElement * elementCount);
        _earnedBytes += BytesPerRepliedByte * reply.Size;
    }

    /// <summary>Counts work. Returns true if the script must yield.</summary>
    public bool Spend(long steps)
    {
        Steps += steps;
        _end ??= _refusal?.Reason;
        if (Steps > stepsMax + _earnedSteps) _end ??= ScriptAbortedException.Exceeded($"its limit of {stepsMax} steps of computing");
        return MustPause;
    }

    /// <summary>The script ends when it yields next.</summary>
    public void End(ScriptAbortedException reason) => _end ??= reason;

    public void ThrowIfEnded()
    {
        if (_end is not null) throw _end;
    }

    /// <summary>Ends the script unless there is room for what managed code is about to allocate.</summary>
    public void Require(long bytes)
    {
        if (TryTake(Bytes + bytes) is { } shortage) throw shortage;
    }

    /// <summary>Makes the share in the memory of all scripts as large as what the interpreter has.</summary>
    public void Settle()
    {
        var needed = InPortions(Bytes);
        if (needed != _takenBytes) memory.Change(needed - _takenBytes);
        _takenBytes = needed;
    }

    /// <summary>Runs the coroutine until it yields, and returns how many values it has yielded: none for a pause.</summary>
    public int Resume(nint thread, int arguments)
    {
        _pauseAtSteps = Steps + StepsPerPause;
        _pauseAtMilliseconds = Environment.TickCount64 + MillisecondsPerPause;
        var startedAt = Stopwatch.GetTimestamp();
        TimeSpan? before = _elapsed > UnmeasuredTime ? ProcessorTime.OfThisThread : null;
        MayRefuse = true;
        var status = (LuaStatus)lua_resume(thread, 0, arguments, out var results);
        MayRefuse = false;
        _elapsed += Stopwatch.GetElapsedTime(startedAt);
        if (before is not null) _processorTime += ProcessorTime.OfThisThread - before.Value;

        Settle();
        Spend(0);
        ThrowIfEnded();
        if (_processorTime > ProcessorTimeMax * (1 + ((double)_earnedSteps / stepsMax)))
            throw ScriptAbortedException.Exceeded($"its limit of {ProcessorTimeMax.TotalSeconds} s of processor time");
        return status == LuaStatus.Yield ? results : throw ScriptAbortedException.Exceeded("the limits of the interpreter");
    }

    /// <summary>In a hook, lua_yieldk returns normally. No C function of the library calls Lua code, so scripts can always yield.</summary>
    [UnmanagedCallersOnly]
    private static void Hook(nint thread, nint record)
    {
        var budget = Of(thread);
        var mustPause = budget.Spend(StepsPerHook) || Environment.TickCount64 > budget._pauseAtMilliseconds;
        if (mustPause && lua_isyieldable(thread) != 0) _ = lua_yieldk(thread, 0, 0, 0);
    }

    private static long InPortions(long bytes) => (bytes + PortionBytes - 1) / PortionBytes * PortionBytes;

    private bool Allows(nuint size, long growth, bool isString)
    {
        if (_refusal is { } earlier)
        {
            if (earlier.Size != size) End(earlier.Reason);
            Steps += Bytes / CollectedBytesPerStep;
            _refusal = null;
        }

        var shortage = isString && size > StringBytesMax
            ? ScriptAbortedException.Exceeded("its limit of 4 MiB in a string")
            : TryTake(Bytes + growth);
        if (shortage is null) Steps += StepsPerAllocation + (growth / AllocatedBytesPerStep);
        else _refusal = (size, shortage);
        return shortage is null;
    }

    /// <summary>Returns null if the interpreter may have so many bytes in all.</summary>
    private ScriptAbortedException? TryTake(long bytes)
    {
        if (bytes <= _takenBytes) return null;
        if (bytes > memory.ScriptBytesMax) return OutOfMemory($"its limit of {memory.ScriptBytesMax >> 20} MiB of memory");
        if (bytes > OwnBytesMax + _earnedBytes) return ScriptAbortedException.Exceeded($"its limit of {OwnBytesMax >> 20} MiB of memory");

        var needed = InPortions(bytes);
        if (!memory.TryTake(needed - _takenBytes, isLarge: needed > ScriptMemory.SmallBytes))
            return OutOfMemory($"what other scripts have left of their common {memory.BytesMax >> 20} MiB of memory");

        _takenBytes = needed;
        return null;

        static ScriptAbortedException OutOfMemory(string limit) => ScriptAbortedException.Exceeded(
            $"{limit}, which follows the memory limit of the node: DOTNET_GCHeapHardLimit, or that of its container");
    }
}
