using GossipCluster.Client;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>A form is saved against the object that it has shown.</summary>
public sealed class FormTests : DeviceTest
{
    [Fact]
    public async Task A_form_keeps_what_a_colleague_has_changed_and_agrees_with_the_same_value()
    {
        var theirs = new Job { Stock = 3, Hours = 1, Price = new(5, "EUR") };
        theirs.Lines[0].Done = true;
        await Cluster.PutAsync("shop", "job", theirs, cancel: Cancel);
        var mine = new Job { Hours = 2, Price = new(5, "EUR") };
        mine.Lines[1].Note = "!";

        var saved = (await Cluster.SaveAsync("shop", "job", new Job(), mine, cancel: Cancel)).Value!;

        var read = (await Cluster.ReadAsync<Job>("shop", "job", cancel: Cancel)).Value!;
        Assert.All([saved, read], job => Assert.Equal((3, 3m, 5m, "1x 2!"), (job.Stock, job.Hours, job.Price.Amount, job.Checklist())));
    }

    [Fact]
    public async Task A_conflict_writes_nothing_and_has_the_four_versions()
    {
        await Cluster.PutAsync("shop", "job", new Job { Stock = 3, Hours = 1 }, cancel: Cancel);
        var before = await StoredAsync("job");

        var conflict = await Assert.ThrowsAsync<SaveConflictException<Job>>(() =>
            Cluster.SaveAsync("shop", "job", new Job(), new Job { Stock = 4, Hours = 2 }, cancel: Cancel));

        Job[] versions = [conflict.Start, conflict.Mine, conflict.Present, conflict.Merged];
        Assert.Equal([(10, 0m), (4, 2m), (3, 1m), (4, 3m)], versions.Select(job => (job.Stock, job.Hours)));
        Assert.Equal(before, await StoredAsync("job"));

        await Cluster.SaveAsync("shop", "job", conflict.Present, conflict.Merged, cancel: Cancel);
        Assert.True((await Cluster.ReadAsync<Job>("shop", "job", cancel: Cancel)).Value is { Stock: 4, Hours: 3 });
    }

    [Fact]
    public async Task A_change_of_an_element_that_is_gone_is_a_conflict()
    {
        await Cluster.PutAsync("shop", "job", new Job { Lines = [] }, cancel: Cancel);
        var mine = new Job();
        mine.Lines[0].Note = "gas leak";

        await Assert.ThrowsAsync<SaveConflictException<Job>>(() => Cluster.SaveAsync("shop", "job", new Job(), mine, cancel: Cancel));
        await Assert.ThrowsAsync<ArgumentException>(() => Cluster.SaveAsync("shop", "job", mine, mine, cancel: Cancel));
    }

    [Fact]
    public async Task With_IfUnchanged_a_double_click_saves_once()
    {
        var options = new EditOptions { Mode = EditMode.IfUnchanged };
        await Cluster.PutAsync("shop", "k", new Effort(1), cancel: Cancel);

        await SaveAsync();
        await Assert.ThrowsAsync<SaveConflictException<Effort>>(SaveAsync);

        Assert.Equal("""{"hours":3}""", await StoredAsync("k"));

        Task SaveAsync() => Cluster.SaveAsync("shop", "k", new Effort(1), new Effort(3), options, Cancel);
    }

    private sealed record Effort([Sum] int Hours);
}
