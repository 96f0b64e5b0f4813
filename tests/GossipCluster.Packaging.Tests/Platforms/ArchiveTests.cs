using System.Buffers.Binary;

namespace GossipCluster.Packaging.Tests.Platforms;

public sealed class ArchiveTests : PlatformTest
{
    private const string Mac = "osx-arm64";

    [Theory]
    [InlineData(Machine.Linux, "gossip", "lib*.so")]
    [InlineData(Machine.Arm, "gossip", "lib*.so")]
    [InlineData(Machine.Windows, "gossip.exe", "*.dll")]
    [InlineData(Mac, "gossip", "lib*.dylib")]
    public async Task An_archive_has_a_checksum_and_brings_its_runtime_and_native_libraries(string rid, string command, string library)
    {
        var unpacked = new DirectoryInfo(await Prepared.UnpackAsync(rid, Folder));
        var checksum = await Command.SucceedAsync(["sha256sum", Path.GetFileName(Prepared.ArchiveOf(rid))], Prepared.PathOf());

        Assert.Contains(checksum, await File.ReadAllTextAsync(Prepared.PathOf("SHA256SUMS"), Cancel), StringComparison.Ordinal);
        Assert.All(["LICENSE", command], name => Assert.Single(unpacked.GetFiles(name)));
        Assert.All(["coreclr", "e_sqlite3", "lua54"], name => Assert.Single(unpacked.GetFiles(library.Replace("*", name))));
    }

    /// <summary>On Arm64, macOS kills a program that has no signature.</summary>
    [Fact]
    public async Task The_programs_for_macOS_have_a_signature()
    {
        const int codeSignature = 0x1d;

        var unpacked = await Prepared.UnpackAsync(Mac, Folder);

        Assert.Contains(codeSignature, LoadCommandsOf(Path.Combine(unpacked, "gossip")));
        Assert.Contains(codeSignature, LoadCommandsOf(Path.Combine(unpacked, "GossipCluster.Node")));
    }

    /// <summary>The header of a Mach-O file is followed by commands, each of which begins with its kind and its size.</summary>
    private static IEnumerable<int> LoadCommandsOf(string program)
    {
        const int countOffset = 16;
        const int headerBytes = 32;
        var bytes = File.ReadAllBytes(program);
        var offset = headerBytes;
        for (var left = NumberAt(countOffset); left > 0; left--)
        {
            yield return NumberAt(offset);
            offset += NumberAt(offset + sizeof(int));
        }

        int NumberAt(int at) => BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(at));
    }
}
