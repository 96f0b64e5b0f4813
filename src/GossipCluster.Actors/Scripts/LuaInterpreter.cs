using System.IO.Hashing;
using System.Runtime.InteropServices;
using GossipCluster.Redis;
using static GossipCluster.Actors.Scripts.LuaApi;

namespace GossipCluster.Actors.Scripts;

/// <summary>A Lua state whose coroutine in sandbox.lua runs one script after another. The finalizer frees an abandoned run.</summary>
internal sealed unsafe class LuaInterpreter : SafeHandle
{
    // The memory that a new state uses once its libraries are loaded.
    private const int LibraryBytes = 384 << 10;

    // The memory that each key or argument needs in addition to its own bytes.
    private const int WordBytes = 48;

    private static readonly string[] Modules =
    [
        "values", "operators", "base", "coroutine", "string", "patterns", "table", "math", "bit", "cjson", "cmsgpack", "struct", "redis",
        "sandbox",
    ];

    private readonly LuaBudget _budget;
    private readonly nint _thread;

    // The sources that the state has, by their hashes. Lua would hash a long text byte by byte in each run.
    private readonly Dictionary<long, byte[]> _sources = [];
    private GCHandle<LuaBudget> _budgetHandle;
    private Request _last;
    private int _pushed;

    public LuaInterpreter(ScriptMemory memory, int stepsMax)
        : base(0, ownsHandle: true)
    {
        // This fails if the library is missing, before anything is taken that would have to be given back.
        Marshal.Prelink(typeof(LuaApi).GetMethod(nameof(lua_close))!);
        _budget = new LuaBudget(memory, stepsMax);
        _budget.Require(LibraryBytes);
        _budgetHandle = new GCHandle<LuaBudget>(_budget);
        handle = lua_newstate(&LuaBudget.Allocate, GCHandle<LuaBudget>.ToIntPtr(_budgetHandle));
        luaL_openlibs(handle);
        LuaHost.Register(handle);
        Array.ForEach(Modules, Load);
        _thread = lua_tothread(handle, -1);
    }

    /// <summary>The last value that the coroutine yields. The same numbers are in redis.lua and sandbox.lua.</summary>
    private enum Request
    {
        None = 0,
        Resp2Command = 2,
        Resp3Command = 3,
        Resp2Result = 4,
        Resp3Result = 5,
    }

    public override bool IsInvalid => handle == 0;

    public bool IsReusable => _last is Request.Resp2Result or Request.Resp3Result && _budget.Bytes <= ScriptMemory.SmallBytes;

    public long Steps => _budget.Steps;

    /// <summary>Without a seed, the script is only compiled.</summary>
    public void Start(
        ReadOnlySpan<byte> script, ReadOnlySpan<ReadOnlyMemory<byte>> keys, ReadOnlySpan<ReadOnlyMemory<byte>> arguments, int? seed)
    {
        _last = Request.None;
        _budget.Renew();
        _budget.Require(script.Length + BytesOf(keys) + BytesOf(arguments));
        LuaBudget.Watch(_thread);

        var stack = new LuaStack(_thread);
        PushSource(script);
        stack.Push(keys);
        stack.Push(arguments);
        if (seed is { } number) lua_pushinteger(_thread, number);
        _pushed = seed is null ? 4 : 5;
    }

    /// <inheritdoc cref="IScriptRun.Advance"/>
    public ScriptStep Advance(RedisReply? reply)
    {
        if (reply is not null)
        {
            _budget.Reward(reply);
            _budget.Require(reply.Size);
            new LuaStack(_thread).Push(reply, isResp3: _last == Request.Resp3Command);
        }

        var count = _budget.Resume(_thread, _pushed);
        _pushed = count == 0 ? 0 : 1;
        if (count == 0) return default;

        var request = (Request)lua_tonumberx(_thread, -1, 0);
        var stack = new LuaStack(_thread) { KeepsBooleans = request == Request.Resp3Result };
        stack.Pop();
        var isCommand = request is Request.Resp2Command or Request.Resp3Command;
        var step = isCommand ? new ScriptStep(stack.PopWords()) : new ScriptStep(Result: stack.PopReply());
        _budget.Settle();
        _last = request;
        return step;
    }

    protected override bool ReleaseHandle()
    {
        lua_close(handle);
        _budget.Settle();
        _budgetHandle.Dispose();
        return true;
    }

    private static long BytesOf(ReadOnlySpan<ReadOnlyMemory<byte>> words)
    {
        long bytes = 0;
        foreach (var word in words) bytes += WordBytes + word.Length;
        return bytes;
    }

    /// <summary>Pushes the hash, and then the text, or nil if the state has it.</summary>
    private void PushSource(ReadOnlySpan<byte> script)
    {
        var hash = unchecked((long)XxHash3.HashToUInt64(script));
        lua_pushinteger(_thread, hash);
        if (_sources.TryGetValue(hash, out var known) && script.SequenceEqual(known))
        {
            lua_pushnil(_thread);
            return;
        }

        _sources[hash] = script.ToArray();
        new LuaStack(_thread).Push(script);
    }

    private void Load(string module)
    {
        using var resource = typeof(LuaInterpreter).Assembly.GetManifestResourceStream($"{module}.lua")!;
        var text = new byte[resource.Length];
        resource.ReadExactly(text);
        if (luaL_loadbufferx(handle, text, text.Length, "=library\0"u8, 0) != 0 || lua_pcallk(handle, 0, 1, 0, 0, 0) != 0)
            throw new InvalidOperationException($"{module}.lua: {new LuaStack(handle).PopText()}");
    }
}
