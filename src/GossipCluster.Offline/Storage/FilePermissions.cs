using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace GossipCluster.Offline.Storage;

/// <summary>Gives a new file the permissions of the file that it replaces or copies.</summary>
internal static partial class FilePermissions
{
    private const int WorkingFolder = -100;
    private const uint WantsOwners = 0x8 | 0x10;
    private const uint Unchanged = uint.MaxValue;

    // The size of Linux's struct statx and the places of two members, in units of 32 bits. They are the same on all processors.
    private const int StatusLength = 64, UserAt = 5, GroupAt = 6;

    /// <summary>Creates an empty file. On Windows, it gets the permissions of its folder.</summary>
    public static void CreateLike(string model, string path)
    {
        var creation = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) creation.UnixCreateMode = File.GetUnixFileMode(model);
        using var file = File.Open(path, creation);
        if (OperatingSystem.IsWindows()) return;

        if (OperatingSystem.IsLinux()) TryCopyOwners(model, file.SafeFileHandle);
        try
        {
            // The umask has removed permissions from the new file.
            File.SetUnixFileMode(file.SafeFileHandle, File.GetUnixFileMode(model));
        }
        catch (Exception refused) when (refused is UnauthorizedAccessException or IOException)
        {
            // A backup can go to a file system without permissions, such as FAT.
        }
    }

    /// <summary>Only root may give a file away. Others may choose among their groups.</summary>
    private static void TryCopyOwners(string model, SafeFileHandle file)
    {
        var status = new uint[StatusLength];
        try
        {
            if (statx(WorkingFolder, model, flags: 0, WantsOwners, status) != 0) return;
        }
        catch (EntryPointNotFoundException)
        {
            // The C library is older than this function.
            return;
        }

        if (fchown(file, status[UserAt], status[GroupAt]) != 0) _ = fchown(file, Unchanged, status[GroupAt]);
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int folder, string path, int flags, uint wanted, [Out] uint[] status);

    [LibraryImport("libc")]
    private static partial int fchown(SafeFileHandle file, uint user, uint group);
}
