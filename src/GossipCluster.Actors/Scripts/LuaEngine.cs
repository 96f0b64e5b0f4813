using System.Collections.Concurrent;
using System.Security.Cryptography;
using GossipCluster.Core.Data.Redis;

namespace GossipCluster.Actors.Scripts;

/// <summary>Runs scripts that were written for Redis (docs/scripts.md). Interpreters are reused, with their compiled scripts.</summary>
public sealed class LuaEngine : IScriptEngine
{
    private const int IdleCountMax = 16;

    private readonly ConcurrentStack<LuaInterpreter> _idle = [];

    /// <summary>The engine of this process.</summary>
    public static LuaEngine Shared { get; } = new();

    /// <summary>The name of a script: its SHA-1 in lower-case hexadecimal digits.</summary>
#pragma warning disable CA5350 // The protocol prescribes it.
    public static string Sha1Of(ReadOnlySpan<byte> script) => Convert.ToHexStringLower(SHA1.HashData(script));
#pragma warning restore CA5350

    /// <inheritdoc/>
    public IScriptRun Start(
        ReadOnlySpan<byte> script, ReadOnlySpan<ReadOnlyMemory<byte>> keys, ReadOnlySpan<ReadOnlyMemory<byte>> arguments, int seed)
    {
        var interpreter = Take();
        interpreter.Start(script, keys, arguments, seed);
        return new Run(this, interpreter);
    }

    /// <summary>Returns why a script does not compile; null if it does.</summary>
    public string? ErrorOf(ReadOnlySpan<byte> script)
    {
        var interpreter = Take();
        using var run = new Run(this, interpreter);
        interpreter.Start(script, [], [], seed: null);
        try
        {
            RedisReply? result = null;
            while (result is null) result = run.Advance(null).Result;
            return (result as RedisReply.Failure)?.Text;
        }
        catch (ScriptAbortedException aborted)
        {
            return aborted.Message;
        }
    }

    private LuaInterpreter Take()
    {
        try
        {
            return _idle.TryPop(out var idle) ? idle : new LuaInterpreter();
        }
        catch (DllNotFoundException)
        {
            throw new RedisCommandException("ERR This node cannot load the library lua54. On Linux, scripts need glibc, on x64 or Arm64.");
        }
    }

    private sealed class Run(LuaEngine engine, LuaInterpreter interpreter) : IScriptRun
    {
        private bool _hasEnded;

        public ScriptStep Advance(RedisReply? reply) => interpreter.Advance(reply);

        public void Dispose()
        {
            if (_hasEnded) return;
            _hasEnded = true;
            if (interpreter.IsReusable && engine._idle.Count < IdleCountMax) engine._idle.Push(interpreter);
            else interpreter.Dispose();
        }
    }
}
