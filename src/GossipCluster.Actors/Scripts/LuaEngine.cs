using System.Collections.Concurrent;
using System.Security.Cryptography;
using GossipCluster.Redis;

namespace GossipCluster.Actors.Scripts;

/// <summary>Runs scripts written for Redis (docs/develop/scripts.md). Interpreters are reused, with their compiled scripts.</summary>
/// <param name="heapBytesMax">The memory limit of the process, of which scripts get a part.</param>
public sealed class LuaEngine(long heapBytesMax) : IScriptEngine
{
    private readonly ConcurrentStack<LuaInterpreter> _idle = [];

    /// <summary>The engine of this process.</summary>
    public static LuaEngine Shared { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <inheritdoc/>
    public long ScriptBytesMax => Memory.ScriptBytesMax;

    internal ScriptMemory Memory { get; } = new(heapBytesMax);

    /// <summary>How much one script may compute. It takes about a second to reach the default.</summary>
    internal int StepsMax { get; init; } = 100_000_000;

    /// <summary>Idle interpreters hold at most an eighth of the memory of scripts, unless there is only one.</summary>
    private long IdleCountMax => Math.Max(1, Memory.BytesMax / 8 / ScriptMemory.SmallBytes);

    /// <summary>The name of a script: its SHA-1 in lower-case hexadecimal digits.</summary>
#pragma warning disable CA5350 // The protocol prescribes it.
    public static string Sha1Of(ReadOnlySpan<byte> script) => Convert.ToHexStringLower(SHA1.HashData(script));
#pragma warning restore CA5350

    /// <inheritdoc/>
    public IScriptRun Start(
        ReadOnlySpan<byte> script, ReadOnlySpan<ReadOnlyMemory<byte>> keys, ReadOnlySpan<ReadOnlyMemory<byte>> arguments, int seed) =>
        Begin(script, keys, arguments, seed);

    /// <summary>Returns why a script does not compile; null if it does.</summary>
    public string? ErrorOf(ReadOnlySpan<byte> script)
    {
        try
        {
            using var run = Begin(script, [], [], seed: null);
            RedisReply? result = null;
            while (result is null) result = run.Advance(null).Result;
            return (result as RedisReply.Failure)?.Text;
        }
        catch (ScriptAbortedException aborted)
        {
            return aborted.Message;
        }
    }

    private Run Begin(
        ReadOnlySpan<byte> script, ReadOnlySpan<ReadOnlyMemory<byte>> keys, ReadOnlySpan<ReadOnlyMemory<byte>> arguments, int? seed)
    {
        var interpreter = Take();
        try
        {
            interpreter.Start(script, keys, arguments, seed);
            return new Run(this, interpreter);
        }
        catch (ScriptAbortedException)
        {
            interpreter.Dispose();
            throw;
        }
    }

    private LuaInterpreter Take()
    {
        try
        {
            return _idle.TryPop(out var idle) ? idle : new LuaInterpreter(Memory, StepsMax);
        }
        catch (DllNotFoundException)
        {
            throw new RedisCommandException("ERR This node cannot load the library lua54. On Linux, scripts need glibc, on x64 or Arm64.");
        }
    }

    private sealed class Run(LuaEngine engine, LuaInterpreter interpreter) : IScriptRun
    {
        private bool _hasEnded;

        public long Steps => interpreter.Steps;

        public ScriptStep Advance(RedisReply? reply) => interpreter.Advance(reply);

        public void Dispose()
        {
            if (_hasEnded) return;
            _hasEnded = true;
            if (interpreter.IsReusable && engine._idle.Count < engine.IdleCountMax) engine._idle.Push(interpreter);
            else interpreter.Dispose();
        }
    }
}
