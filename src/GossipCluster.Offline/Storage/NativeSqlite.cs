using System.Runtime.InteropServices;

namespace GossipCluster.Offline.Storage;

/// <summary>Loads a build of SQLite so that it calls only its own functions.</summary>
/// <remarks>
/// On Linux, a library looks for its own exported functions first among the global ones of the process. Desktop toolkits load the
/// system's SQLite globally. Two builds that call each other crash the process.
/// <para>
/// The package calls SQLite3 Multiple Ciphers directly, so an application can have two builds. Microsoft.Data.Sqlite has one library for
/// the whole process, and a library without ciphers ignores a key.
/// </para>
/// </remarks>
internal static partial class NativeSqlite
{
    private const string Loader = "libdl.so.2";
    private const int BindNow = 0x2, PreferOwnSymbols = 0x8;

    /// <summary>Call it before the first use of the library. A library that is missing or already in use stays as it is.</summary>
    public static void Load(string name)
    {
        if (!OperatingSystem.IsLinux() || !NativeLibrary.TryLoad(Loader, out _)) return;
        if (FindFile(name) is not { } path) return;

        // Preferring own symbols also bypasses LD_PRELOAD, so it is used only where it is needed.
        var hasRival = dlsym(library: 0, "sqlite3_initialize") != 0;

        // The runtime later finds this instance, which is never unloaded.
        _ = dlopen(path, hasRival ? BindNow | PreferOwnSymbols : BindNow);
    }

    /// <summary>Only the runtime knows where the application has its native libraries.</summary>
    private static string? FindFile(string name)
    {
        if (!NativeLibrary.TryLoad(name, typeof(NativeSqlite).Assembly, searchPath: null, out var library)) return null;
        try
        {
            if (!NativeLibrary.TryGetExport(library, "sqlite3_initialize", out var function)) return null;
            return dladdr(function, out var origin) == 0 ? null : Marshal.PtrToStringUTF8(origin.File);
        }
        finally
        {
            NativeLibrary.Free(library);
        }
    }

    [LibraryImport(Loader, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint dlopen(string path, int flags);

    [LibraryImport(Loader, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint dlsym(nint library, string symbol);

    [LibraryImport(Loader)]
    private static partial int dladdr(nint address, out Origin origin);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Origin(nint File, nint FileStart, nint Symbol, nint SymbolStart);
}
