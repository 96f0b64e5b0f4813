using System.Runtime.InteropServices;
using System.Text;
using GossipCluster.Core.Data.Redis;
using static GossipCluster.Actors.Scripts.LuaApi;

namespace GossipCluster.Actors.Scripts;

/// <summary>A Lua state whose coroutine in sandbox.lua runs one script after another. The finalizer frees an abandoned run.</summary>
internal sealed unsafe class LuaInterpreter : SafeHandle
{
    private static readonly string[] Modules = ["lua51", "patterns", "cjson", "cmsgpack", "struct", "sandbox"];

    private readonly LuaBudget* _budget = (LuaBudget*)NativeMemory.AllocZeroed((nuint)sizeof(LuaBudget));
    private readonly nint _thread;
    private Request _last;
    private int _pushed;

    public LuaInterpreter()
        : base(0, ownsHandle: true)
    {
        handle = lua_newstate(&LuaBudget.Allocate, _budget);
        luaL_openlibs(handle);
        Array.ForEach(Modules, Load);
        _thread = lua_tothread(handle, -1);
        _budget->Watch(_thread);
    }

    /// <summary>The last value that the coroutine yields. The same numbers are in sandbox.lua.</summary>
    private enum Request
    {
        None = 0,
        Sha1 = 1,
        Resp2Command = 2,
        Resp3Command = 3,
        NextScript = 4,
    }

    public override bool IsInvalid => handle == 0;

    public bool IsReusable => _last == Request.NextScript && _budget->Bytes <= LuaBudget.SmallBytes;

    /// <summary>Without a seed, the script is only compiled.</summary>
    public void Start(
        ReadOnlySpan<byte> script, ReadOnlySpan<ReadOnlyMemory<byte>> keys, ReadOnlySpan<ReadOnlyMemory<byte>> arguments, int? seed)
    {
        var stack = new LuaStack(_thread);
        stack.Push(script);
        stack.Push(keys);
        stack.Push(arguments);
        if (seed is { } number) lua_pushnumber(_thread, number);
        (_last, _pushed) = (Request.None, seed is null ? 3 : 4);
        _budget->Renew();
    }

    /// <inheritdoc cref="IScriptRun.Advance"/>
    public ScriptStep Advance(RedisReply? reply)
    {
        if (reply is not null) new LuaStack(_thread).Push(reply, isResp3: _last == Request.Resp3Command);
        for (var count = _budget->Resume(_thread, _pushed); count > 0; count = _budget->Resume(_thread, _pushed))
        {
            var (stack, request) = (new LuaStack(_thread), (Request)lua_tonumberx(_thread, -1, 0));
            stack.Pop();
            var step = request == Request.NextScript ? new ScriptStep(Result: stack.PopReply()) : new ScriptStep(stack.PopWords());
            (_last, _pushed) = (request, 1);
            if (request != Request.Sha1) return step;
            var text = step.Command![0].Span;
            stack.Push(Encoding.ASCII.GetBytes(LuaEngine.Sha1Of(text)));
            if (_budget->Charge(text.Length)) return default;
        }

        _pushed = 0;
        return default;
    }

    protected override bool ReleaseHandle()
    {
        lua_close(handle);
        NativeMemory.Free(_budget);
        return true;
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
