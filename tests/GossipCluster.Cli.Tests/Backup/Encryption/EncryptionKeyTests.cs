using GossipCluster.Cli.Backup.Encryption;
using GossipCluster.Commands.Security;

namespace GossipCluster.Cli.Tests.Backup.Encryption;

public sealed class EncryptionKeyTests
{
    // 32 zeros with their checksum.
    private const string Zeros = "gcs_AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAABmaHqt";

    [Theory]
    [InlineData("<new>,<old>")]
    [InlineData("\uFEFF<new>\r\n\r\n \uFEFF<old> \r\n")]
    public void Keys_are_read_as_people_save_them(string form)
    {
        var text = form.Replace("<new>", Zeros, StringComparison.Ordinal)
            .Replace("<old>", ClusterSecret.Create(), StringComparison.Ordinal);

        var keys = EncryptionKey.ParseAll(text, "The file");

        Assert.Equal((2, "6524eb0ef380de03"), (keys.Count, keys[0].Id));
    }

    [Theory]
    [InlineData("")]
    [InlineData("AAAA password")]
    [InlineData(Zeros + "x")]
    [InlineData(Zeros + "\nAAAA")]
    public void Another_text_is_refused_and_not_shown(string text)
    {
        var refusal = Assert.Throws<CommandException>(() => EncryptionKey.ParseAll(text, "The file"));

        Assert.DoesNotContain("AAAA", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>If the derivation of keys or the associated data changed, no stored backup would open.</summary>
    [Fact]
    public async Task A_stored_file_opens()
    {
        var file = Convert.FromBase64String("KHGGQVnj4L8Evp71tcCrEskWpdvVOEecJESFtsRTb7sa8MyDDftMEoVzEOJAt33bsdfpwWUXIl1xjBI=");

        using var text = new StreamReader(EncryptionKey.ParseAll(Zeros, "The file")[0].Decrypt(new MemoryStream(file), "id", "name"));

        Assert.Equal("tea", await text.ReadToEndAsync(TestContext.Current.CancellationToken));
    }
}
