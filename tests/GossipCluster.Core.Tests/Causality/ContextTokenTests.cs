using System.Buffers.Text;
using CsCheck;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Tests.Causality;

public sealed class ContextTokenTests
{
    private const string TooLong = "characters; at most";
    private const string NotBase64 = "is not base64url";
    private const string UnknownVersion = "was not made by this version";
    private const string NotOurs = "is damaged, or was made for another key";

    private static readonly ContextToken Tokens = new(new TokenKeys("0123456789abcdef"u8.ToArray()));
    private static readonly TokenPlace Place = new(0x0123456789abcdef, 3);
    private const ulong Key = 0x0123456789abcdef;
    private static readonly DotSet Clock = DotSet.Of(TestReplicas.Id(0), 1, 300).Union(DotSet.Of(TestReplicas.Id(1), 7, 9));
    private static readonly byte[] Shares = Convert.FromHexString("010101001000000000000000010a00");

    // Clients store tokens, so a change of this form needs a new version byte.
    [Fact(DisplayName = "The text form of a token does not change")]
    public void Golden_text()
    {
        var token = Tokens.Encode(Place, Clock);

        Assert.Equal("Aql0rVQGskGIA-_Nq4lnRSMBAgFhABAAAAAAAAABAKsCAWIBEAAAAAAAAAEGAg", token);
    }

    [Fact(DisplayName = "The text form of a token with shares does not change")]
    public void Golden_text_with_shares()
    {
        var token = Tokens.Encode(Place, Clock, Shares);

        Assert.Equal("A6gq7Z1CXJTVA-_Nq4lnRSMBAgFhABAAAAAAAAABAKsCAWIBEAAAAAAAAAEGAgEBAQAQAAAAAAAAAAEKAA", token);
        Assert.True(Tokens.TryDecode(Key, token, out var clock, out var shares, out var error), error);
        Assert.Equal(Clock, clock);
        Assert.Equal(Shares, shares.ToArray());
    }

    [Fact(DisplayName = "A token with shares is refused if a byte is changed, if it is cut short, or if it is for another key")]
    public void Damaged_tokens_with_shares_are_refused()
    {
        var token = Tokens.Encode(Place, Clock, Shares);
        var bytes = Base64Url.DecodeFromChars(token);

        for (var i = 0; i < bytes.Length; i++)
        {
            AssertRefused(Key, Base64Url.EncodeToString([.. bytes[..i], (byte)(bytes[i] ^ 0x10), .. bytes[(i + 1)..]]), null);
            AssertRefused(Key, Base64Url.EncodeToString(bytes.AsSpan(0, i)), null);
        }

        Assert.False(Tokens.TryDecode(Key + 1, token, out _, out var shares, out _));
        Assert.True(shares.IsEmpty);
    }

    [Theory(DisplayName = "A token is refused if its version does not fit its content")]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void The_version_must_fit_the_content(byte version, bool hasShares)
    {
        var bytes = Base64Url.DecodeFromChars(Tokens.Encode(Place, Clock, hasShares ? Shares : []));

        bytes[0] = version;

        AssertRefused(Key, Base64Url.EncodeToString(bytes), "cannot be read");
    }

    [Fact(DisplayName = "Decoding a token returns the clock that it was made from")]
    public void Round_trip() => Property.ForAll(
        Gen.Select(Gen.ULong, Gen.Long[1, 1_000].Array[0, 40]),
        (key, counters) =>
        {
            var clock = DotSet.Of(counters.Select((counter, i) => new Dot(TestReplicas.Id(i % 5), counter)));

            Assert.True(Tokens.TryDecode(key, Tokens.Encode(new TokenPlace(key, 5), clock), out var again, out var error), error);

            Assert.Equal(clock, again);
            Assert.True(Tokens.TryDecode(Tokens.Encode(new TokenPlace(key, 5), clock), out var place, out again, out error), error);
            Assert.Equal((new TokenPlace(key, 5), clock), (place, again));
        },
        times: 500);

    [Fact(DisplayName = "A token with any bit flipped is refused")]
    public void Every_flipped_bit_is_refused()
    {
        var token = Tokens.Encode(Place, Clock);

        for (var i = 0; i < token.Length; i++)
        {
            for (var bit = 0; bit < 7; bit++)
            {
                var changed = token[..i] + (char)(token[i] ^ (1 << bit)) + token[(i + 1)..];
                Assert.False(Tokens.TryDecode(Key, changed, out var clock, out _), changed);
                Assert.True(clock.IsEmpty);
            }
        }
    }

    [Fact(DisplayName = "A token cut short or lengthened is refused")]
    public void Every_other_length_is_refused()
    {
        var token = Tokens.Encode(Place, Clock);

        for (var length = 0; length < token.Length; length++) AssertRefused(Key, token[..length], null);
        foreach (var more in (string[])["A", "AA", "AAAA", "=", " "]) AssertRefused(Key, token + more, null);
    }

    [Fact(DisplayName = "A token for another key or from another cluster is refused")]
    public void Foreign_tokens_are_refused()
    {
        AssertRefused(Key + 1, Tokens.Encode(Place, Clock), NotOurs);
        AssertRefused(0, Tokens.Encode(Place, Clock), NotOurs);
        AssertRefused(Key, new ContextToken(new TokenKeys("fedcba9876543210"u8.ToArray())).Encode(Place, Clock), NotOurs);
    }

    [Theory(DisplayName = "Text that is not base64url is refused with that reason")]
    [InlineData("not base64!")]
    [InlineData("a+/b")]
    [InlineData("AQ==")]
    [InlineData("A")]
    [InlineData("AA AA")]
    [InlineData("AAAA\nAAAA")]
    [InlineData("ÄÖÜß")]
    [InlineData("\0\0\0\0")]
    [InlineData("\ud800\ud800\ud800\ud800")]
    public void Other_text_is_refused(string text) => AssertRefused(Key, text, NotBase64);

    [Fact(DisplayName = "Text that is too long is refused without decoding it")]
    public void Huge_text_is_refused_without_work()
    {
        var text = new string('A', 10_000_000);

        // The first refusal in a process also allocates what the runtime creates only once.
        AssertRefused(Key, text, TooLong);
        var allocated = Hostile.Allocated(() => AssertRefused(Key, text, TooLong));

        Assert.InRange(allocated, 0, 10_000);
        AssertRefused(Key, text[..ContextToken.TextLengthMax], UnknownVersion);
    }

    [Theory(DisplayName = "A token with an unknown version is refused with that reason")]
    [InlineData("")]
    [InlineData("AQ")]
    [InlineData("AQAAAAAAAAAA")]
    [InlineData("AQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA")]
    [InlineData("AAAAAAAAAAAAAAAA")]
    public void Unknown_versions_are_refused(string text) => AssertRefused(Key, text, UnknownVersion);

    [Fact(DisplayName = "Every problem has its own sentence")]
    public void Every_problem_has_a_sentence()
    {
        string[] texts = [new string('A', ContextToken.TextLengthMax + 1), "?", "", Tokens.Encode(new TokenPlace(1, 3), Clock)];

        var errors = texts.Select(text => AssertRefused(Key, text, null)).ToList();

        Assert.All(errors.Zip([TooLong, NotBase64, UnknownVersion, NotOurs]), pair =>
            Assert.Contains(pair.Second, pair.First, StringComparison.Ordinal));
        Assert.Equal(4, errors.Distinct().Count());
        Assert.All(errors, error => Assert.EndsWith(".", error, StringComparison.Ordinal));
    }

    [Fact(DisplayName = "Random text never throws")]
    public void Random_text_never_throws() => Property.ForAll(
        Gen.Frequency((1, Gen.String[0, 60]), (1, Gen.String[Gen.Char.AlphaNumeric, 0, 60])),
        text => AssertRefused(Key, text, null),
        times: 5_000);

    [Fact(DisplayName = "A secret of fewer than 16 bytes throws, because it is a programming error")]
    public void A_short_secret_throws() => Assert.Throws<ArgumentOutOfRangeException>(() => new TokenKeys("short"u8.ToArray()));

    private static string AssertRefused(ulong key, string text, string? problem)
    {
        Assert.False(Tokens.TryDecode(key, text, out var clock, out var error), text);
        Assert.True(clock.IsEmpty);
        if (problem is not null) Assert.Contains(problem, error, StringComparison.Ordinal);
        return error;
    }
}
