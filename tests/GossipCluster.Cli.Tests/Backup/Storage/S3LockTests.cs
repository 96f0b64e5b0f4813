using System.Net;
using System.Xml.Linq;
using GossipCluster.Cli.Backup.Storage;

namespace GossipCluster.Cli.Tests.Backup.Storage;

public sealed class S3LockTests(S3Server server) : S3Test(server)
{
    [Fact]
    public async Task Of_commands_that_start_together_at_most_one_gets_the_lock()
    {
        var attempts = Enumerable.Range(0, 4).Select(_ => S3Lock.TakeAsync(Objects(), Cancel)).ToList();

        await Assert.ThrowsAsync<CommandException>(() => Task.WhenAll(attempts));

        var winners = attempts.FindAll(attempt => attempt.IsCompletedSuccessfully);
        Assert.InRange(winners.Count, 0, 1);
        foreach (var winner in winners) await (await winner).DisposeAsync();
        Assert.Empty(await Objects().ListAsync(string.Empty, Cancel));
    }

    [Fact]
    public async Task The_lock_of_a_killed_command_holds_until_it_expires()
    {
        var killed = $".lock-{Guid.NewGuid():N}";
        await Objects().PutAsync(killed, [], Cancel);
        await Assert.ThrowsAsync<CommandException>(() => Folder().AddAsync(1));

        await Folder(Later(key => !key.EndsWith(killed, StringComparison.Ordinal))).AddAsync(1);

        Assert.Empty(await Objects().ListAsync(".lock", Cancel));
    }

    [Fact]
    public async Task A_command_that_was_paused_for_too_long_finishes_and_deletes_nothing()
    {
        await Folder().AddAsync(1);
        var wasPaused = false;
        var folder = Folder(Later(_ => wasPaused));
        await using var alone = await folder.Storage.LockAsync(Cancel);
        var earlier = Assert.Single(await folder.Storage.ListAsync(Cancel));
        var draft = await folder.BeginAsync(SampleBackups.IdOf(2), Cancel);

        wasPaused = true;

        await Assert.ThrowsAsync<IOException>(() => draft.CompleteAsync(SampleBackups.ManifestOf(2, parent: 1), Cancel));
        await Assert.ThrowsAsync<IOException>(() => folder.Storage.DeleteAsync(earlier, Cancel));
        Assert.Equal([1], await Folder().SoundDaysAsync());
    }

    [Fact]
    public async Task A_lock_from_the_future_blocks_nobody()
    {
        var killed = $".lock-{Guid.NewGuid():N}";
        await Objects().PutAsync(killed, [], Cancel);

        await Folder(Later(key => key.EndsWith(killed, StringComparison.Ordinal), seconds: 9000)).AddAsync(1);

        Assert.Empty(await Objects().ListAsync(".lock", Cancel));
    }

    [Fact]
    public async Task A_hold_keeps_a_backup_and_its_parent_until_it_expires()
    {
        await Folder().AddAsync(1);
        await Folder().AddAsync(2, parent: 1);
        await using var hold = await Folder().Storage.HoldAsync(SampleBackups.IdOf(2), Cancel);
        await Folder().AddAsync(3);

        Assert.Equal([1, 2, 3], await Folder().PruneAsync());
        Assert.Equal([3], await Folder(Later(key => key.Contains(".lock", StringComparison.Ordinal), seconds: 9000)).PruneAsync());
    }

    [Fact]
    public async Task Credentials_that_only_read_get_no_hold_and_no_error()
    {
        var folder = Folder((_, _) => RefuseAsync(HttpStatusCode.Forbidden, "AccessDenied"));

        Assert.Null(await folder.Storage.HoldAsync(SampleBackups.IdOf(1), Cancel));
    }

    /// <summary>Listings show some objects as if they were written after a lock's time has passed.</summary>
    private static S3Server.Intercept Later(Func<string, bool> isLater, int seconds = 1) => async (request, forward) =>
    {
        var answer = await forward();
        if (!request.RequestUri!.Query.Contains("list-type", StringComparison.Ordinal)) return answer;

        var listing = XElement.Parse(await answer.Content.ReadAsStringAsync(Cancel));
        var names = listing.Name.Namespace;
        foreach (var entry in listing.Elements(names + "Contents").Where(entry => isLater(entry.Element(names + "Key")!.Value)))
        {
            var time = entry.Element(names + "LastModified")!;
            time.SetValue(((DateTimeOffset)time).Add(S3Lock.Expiry).AddSeconds(seconds));
        }

        answer.Content = new StringContent(listing.ToString(SaveOptions.DisableFormatting));
        return answer;
    };
}
