using System.Text;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Json.Tests.Conditions;

public sealed class TimeSpellingsTests
{
    [Theory]
    [InlineData("2027-03-01 10:30:00")]
    [InlineData("2027-03-01 10:30:00.000000+00")]
    [InlineData("2027-03-01 16:00:00+05:30")]
    [InlineData("2027-03-01 11:23:28+00:53:28")]
    [InlineData("2027-02-28 23:30:00-11")]
    [InlineData("2027-02-28 24:00:00-10:30")]
    [InlineData("2027-03-01 10:30:00 UTC")]
    [InlineData("2027-03-01 12:30:00.0000000 +02:00")]
    [InlineData("2027-03-01 12:30:00 +0200 EET")]
    [InlineData("2027-03-01 10:30:00,000")]
    [InlineData("2027-03-01T03:30:00.000-0700")]
    [InlineData("2027-03-01T10:30")]
    [InlineData("2027-03-01T10:30Z[UTC]")]
    [InlineData("2027-03-01t10:30:00z")]
    [InlineData("2027-03-01T12:30:00+02:00[Europe/Athens][u-ca=iso8601]")]
    [InlineData("Mon, 1 Mar 2027 11:30:00 +0100")]
    [InlineData("Mon, 01 Mar 2027 10:30:00 GMT")]
    [InlineData("Mon Mar 01 2027 11:30:00 GMT+0100 (Mitteleuropäische Normalzeit)")]
    [InlineData("Mon Mar 01 10:30:00 UTC 2027")]
    [InlineData("Mon Mar  1 10:30:00 2027")]
    public void A_spelling_gives_its_moment(string text) => Assert.Equal("2027-03-01T10:30:00", MomentOf(text));

    [Theory]
    [InlineData("2027-03-01 09:00-10:00")]
    [InlineData("2027-03-01 14:00:00-15:00:00")]
    public void The_end_of_a_period_is_no_offset(string text) => Assert.Equal(text.Replace(' ', 'T'), MomentOf(text));

    [Fact]
    public void A_fraction_keeps_all_its_digits() =>
        Assert.Equal("2027-03-01T10:30:00.123456789", MomentOf("2027-03-01 12:30:00.1234567890+02"));

    [Theory]
    [InlineData("2027-03-01")]
    [InlineData("2027-03-01T10:30:00.5")]
    [InlineData("2027-03-01T12:30:00+02:00")]
    [InlineData("2027-02-30T10:30")]
    [InlineData("2027-03-01T25:30")]
    [InlineData("0001-01-01T00:00+02")]
    [InlineData("9999-12-31T24:00")]
    [InlineData("2027-03-01T10:30\n")]
    [InlineData("Mon Mar 01 10:30:00 CST 2027")]
    [InlineData("Ann said: hello")]
    public void Other_text_needs_no_second_entry(string text) => Assert.Null(MomentOf(text));

    [Theory]
    [InlineData("2027-03-01 12:30:00 02", "2027-03-01 12:30:00+02")]
    [InlineData("2027-03-01 12:30", "2027-03-01 12:30")]
    [InlineData("2027-03-01 12", "2027-03-01 12")]
    [InlineData("room 12", "room 12")]
    public void Only_the_space_before_an_offset_was_a_plus_sign(string text, string meant) =>
        Assert.Equal(meant, TimeSpellings.WithPlusSign(text));

    private static string? MomentOf(string text) =>
        TimeSpellings.MomentOf(Encoding.UTF8.GetBytes(text)) is { } moment ? Encoding.UTF8.GetString(moment) : null;
}
