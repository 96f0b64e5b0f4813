using System.Security.Cryptography;
using GossipCluster.Cli.Backup.Encryption;

namespace GossipCluster.Cli.Tests.Backup.Encryption;

public sealed class SegmentCipherTests
{
    private const string Name = "id/name";
    private const int Segment = SegmentCipher.SegmentBytes;

    private static readonly byte[] Key = Counting(32);

    /// <summary>Tink for Java has encrypted the same bytes. These are the headers that it chose, and the hashes of its files.</summary>
    [Theory]
    [InlineData(0, "KMoIJ/n3zMZtW8PeStAAJwL5Ucq1CEKK1Cg5wvJ9AXV88oDOqURiPg==", "s7zEQS3Q7/UoDwlh6mPBGBDy7PU56ftKT9qdGiLhBE0=")]
    [InlineData(4040, "KAV6Dow4bEVNP40zV4GDyz9ZOaj8CGqwvO6lzLWWcMoDHQDhlh79pA==", "rwmPvR5rey6mKINe6py/Dl0eh2SZi6rc5HQHn+Gbk6M=")]
    [InlineData(4041, "KEIg6xrBdnUxcTRql7N9Nx0iG7bC974JElUXI/dwjKahQTs+rOdFbw==", "O9sHQMV5y2UjBvxdMSne24LE62st9sII2gADpaffETM=")]
    [InlineData(8120, "KJuWKgd4z+2KfCiCSiVJNZP51No6mZchBl2z5NlCDGatoVuo6phFRQ==", "5rrWqXfNCXVjfL8bU6b2IEz0IqfZRBImzeDBndjL5gE=")]
    [InlineData(10000, "KPNN1TN+kcofqdCNwZJvyYGhCoEYFxvpGdKmwilWueD+xLSEg6gs6g==", "NkHlfiosFWmay3VzO6deIGh1EGSE44xFHjUxld/AzNQ=")]
    public async Task A_file_has_the_same_bytes_as_that_of_Tink(int length, string header, string hash)
    {
        var file = Encrypt(Counting(length), Convert.FromBase64String(header));

        Assert.Equal(hash, Convert.ToBase64String(SHA256.HashData(file)));
        Assert.Equal(Counting(length), await DecryptAsync(file, Key, Name));
    }

    [Fact]
    public async Task A_cut_or_a_changed_byte_is_found_in_the_header_and_around_the_end_of_each_segment()
    {
        var file = Encrypt(Counting(2 * Segment), SegmentCipher.NewHeader());

        foreach (var at in Enumerable.Range(0, file.Length).Where(at => at % Segment is < 100 or > Segment - 20))
        {
            await AssertRefusedAsync(file[..at], Key, Name);
            await AssertRefusedAsync([.. file[..at], (byte)(file[at] ^ 1), .. file[(at + 1)..]], Key, Name);
        }
    }

    [Fact]
    public async Task Segments_cannot_be_moved_and_a_file_opens_only_with_its_key_and_name()
    {
        var file = Encrypt(Counting(3 * Segment), SegmentCipher.NewHeader());
        var parts = file.Chunk(Segment).ToArray();

        await AssertRefusedAsync([.. parts[0], .. parts[2], .. parts[1], .. parts[3]], Key, Name);
        await AssertRefusedAsync([.. parts[0], .. parts[1], .. parts[3]], Key, Name);
        await AssertRefusedAsync([.. file, 0], Key, Name);
        await AssertRefusedAsync(file, new byte[32], Name);
        await AssertRefusedAsync(file, Key, "id/other");
    }

    [Fact]
    public void Each_file_has_another_salt() => Assert.NotEqual(SegmentCipher.NewHeader(), SegmentCipher.NewHeader());

    private static byte[] Counting(int length) => [.. Enumerable.Range(0, length).Select(number => (byte)number)];

    private static byte[] Encrypt(byte[] plain, byte[] header)
    {
        using var file = new MemoryStream();
        using (var stream = new EncryptingStream(file, Key, Name, header))
        {
            foreach (var piece in plain.Chunk(1010)) stream.Write(piece);
        }

        return file.ToArray();
    }

    private static async Task<byte[]> DecryptAsync(byte[] file, byte[] key, string name)
    {
        using var plain = new MemoryStream();
        await using var stream = new DecryptingStream(new MemoryStream(file), key, name);
        await stream.CopyToAsync(plain, 1000, TestContext.Current.CancellationToken);
        return plain.ToArray();
    }

    private static Task<InvalidDataException> AssertRefusedAsync(byte[] file, byte[] key, string name) =>
        Assert.ThrowsAsync<InvalidDataException>(() => DecryptAsync(file, key, name));
}
