using CsCheck;
using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Backup.Storage;
using static GossipCluster.Cli.Tests.Backup.SampleBackups;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>
/// A history has a letter for each day: F is a full backup, i builds on the one before, D is a damaged full backup, ? has an unreadable
/// manifest, and O is a full backup of another cluster. A dot is a deleted backup.
/// </summary>
public sealed class RetentionTests
{
    [Theory]
    [InlineData("FiiFiiFi", 0, 1, "......Fi")]
    [InlineData("FiiFiiFi", 0, 2, "...FiiFi")]
    [InlineData("FiiFiiFi", 2, 1, "......Fi")]
    [InlineData("FiiFiiFi", 3, 1, "...FiiFi")]
    [InlineData("Fiiiiiii", 1, 1, "Fiiiiiii")]
    [InlineData("FiFiDiDi", 1, 1, "..FiDiDi")]
    [InlineData("FFi?iFi", 1, 1, ".Fi?.Fi")]
    [InlineData("FiFiOOO", 1, 1, "..Fi..O")]
    public void A_backup_stays_if_a_rule_or_a_kept_backup_needs_it(string history, int days, int fulls, string expected)
    {
        var expired = Expired(history, new Retention(days, fulls), today: history.Length);

        Assert.Equal(expected, string.Concat(history.Select((letter, day) => expired.Contains(day) ? '.' : letter)));
    }

    [Fact]
    public void Whatever_the_clock_says_enough_stays_and_no_step_leaves_a_backup_without_its_parent() =>
        Gen.Select(Gen.Char["FiiiD?O"].Array[0, 30], Gen.Int[0, 10], Gen.Int[1, 3], Gen.Int[-50, 100]).Sample((rest, days, fulls, today) =>
        {
            char[] left = ['F', .. rest];
            var fullsNeeded = Math.Min(fulls, left.Count(letter => letter == 'F'));
            foreach (var day in Expired(new string(left), new Retention(days, fulls), today))
            {
                Assert.True(days == 0 || today - day > days);
                Assert.NotEqual('?', left[day]);
                left[day] = '.';
                Assert.DoesNotMatch(@"\.([i?]|$)", new string(left));
            }

            Assert.InRange(left.Count(letter => letter == 'F'), fullsNeeded, left.Length);
        });

    private static List<int> Expired(string history, Retention retention, int today)
    {
        var backups = history.Select((letter, day) => new CatalogEntry(
            new StoredBackup(IdOf(day), "path", IsFinished: true),
            letter == '?' ? null : ManifestOf(day, letter == 'i' ? day - 1 : null, letter == 'O' ? "other" : "c"))).ToList();
        var damaged = backups.Where((_, day) => history[day] == 'D').Select(backup => backup.Id).ToHashSet(StringComparer.Ordinal);
        return [.. retention.Expired(backups, damaged, TimeOf(today)).Select(backup => DayOf(backup.Id))];
    }
}
