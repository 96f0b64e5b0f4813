using System.Runtime.InteropServices;
using KeraLua;

namespace GossipCluster.Actors.Scripts;

/// <summary>The C API of the Lua 5.4 library in the package KeraLua, with spans and function pointers.</summary>
/// <remarks>
/// Lua raises errors with longjmp, which must not cross managed frames. So managed code raises none: it uses only raw access, which runs
/// no metamethod, and the allocator never refuses memory to it.
/// </remarks>
internal static unsafe partial class LuaApi
{
    private const string Name = "lua54";

    [LibraryImport(Name)]
    public static partial nint lua_newstate(delegate* unmanaged<nint, void*, nuint, nuint, void*> allocate, nint budget);
    [LibraryImport(Name)] public static partial void lua_close(nint state);
    [LibraryImport(Name)] public static partial void luaL_openlibs(nint state);
    [LibraryImport(Name)]
    public static partial int luaL_loadbufferx(nint state, ReadOnlySpan<byte> text, nint length, ReadOnlySpan<byte> name, nint mode);
    [LibraryImport(Name)]
    public static partial int lua_pcallk(nint state, int arguments, int results, int handler, nint context, nint continuation);
    [LibraryImport(Name)] public static partial int lua_resume(nint state, nint from, int arguments, out int results);
    [LibraryImport(Name)] public static partial int lua_yieldk(nint state, int results, nint context, nint continuation);
    [LibraryImport(Name)] public static partial int lua_isyieldable(nint state);
    [LibraryImport(Name), SuppressGCTransition] public static partial nint lua_getallocf(nint state, nint* budget);
    [LibraryImport(Name)] public static partial void lua_sethook(nint state, nint hook, int mask, int count);
    [LibraryImport(Name)] public static partial int lua_checkstack(nint state, int count);
    [LibraryImport(Name), SuppressGCTransition] public static partial void lua_settop(nint state, int index);
    [LibraryImport(Name)] public static partial LuaType lua_type(nint state, int index);
    [LibraryImport(Name)] public static partial int lua_toboolean(nint state, int index);
    [LibraryImport(Name)] public static partial double lua_tonumberx(nint state, int index, nint isNumber);
    [LibraryImport(Name)] public static partial byte* lua_tolstring(nint state, int index, out nint length);
    [LibraryImport(Name)] public static partial nint lua_tothread(nint state, int index);
    [LibraryImport(Name)] public static partial byte* lua_topointer(nint state, int index);
    [LibraryImport(Name)] public static partial void lua_pushinteger(nint state, long value);
    [LibraryImport(Name)] public static partial void lua_pushcclosure(nint state, delegate* unmanaged<nint, int> function, int upvalues);
    [LibraryImport(Name)] public static partial void lua_setglobal(nint state, ReadOnlySpan<byte> name);
    [LibraryImport(Name)] public static partial void lua_pushnil(nint state);
    [LibraryImport(Name)] public static partial void lua_pushboolean(nint state, int value);
    [LibraryImport(Name)] public static partial void lua_pushnumber(nint state, double value);
    [LibraryImport(Name)] public static partial nint lua_pushlstring(nint state, ReadOnlySpan<byte> bytes, nint length);
    [LibraryImport(Name)] public static partial void lua_pushvalue(nint state, int index);
    [LibraryImport(Name)] public static partial void lua_createtable(nint state, int elements, int fields);
    [LibraryImport(Name)] public static partial LuaType lua_rawget(nint state, int index);
    [LibraryImport(Name), SuppressGCTransition] public static partial LuaType lua_rawgeti(nint state, int index, long position);
    [LibraryImport(Name)] public static partial void lua_rawset(nint state, int index);
    [LibraryImport(Name)] public static partial void lua_rawseti(nint state, int index, long position);
    [LibraryImport(Name)] public static partial int lua_next(nint state, int index);

    /// <summary>The string at a place in the stack. It is valid while it stays there.</summary>
    public static ReadOnlySpan<byte> BytesAt(nint state, int index) => new(lua_tolstring(state, index, out var length), (int)length);
}
