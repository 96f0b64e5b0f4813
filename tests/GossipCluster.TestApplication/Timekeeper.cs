using GossipCluster.Client;
using GossipCluster.Extensions;
using GossipCluster.Offline;

namespace GossipCluster.TestApplication;

/// <summary>Tom keeps a timesheet on a laptop. The office resolves his refused changes, and migrates it while he is offline.</summary>
/// <remarks><see cref="WorkAsync"/> leaves a file with a change from before the migration, which <see cref="ResumeAsync"/> opens.</remarks>
internal sealed class Timekeeper(GossipClusterClient store, Uri endpoint, string folder)
{
    public const string Bucket = "timesheets";

    private const string Key = "sheet/1";

    private readonly DocumentType _office = new(store, SyncEndpoint.BucketType);

    /// <summary>What the endpoint does with a refused change: it keeps the texts of both sides.</summary>
    public static Task ResolveAsync(FailedWork work, CancellationToken cancel) => work.ResolveAsync<Sheet>(
        OfflineAccess.Write,
        conflict => WithText(conflict.Merged, $"{conflict.Present.Lines[0].Text} {conflict.Mine.Lines[0].Text}"),
        cancel);

    public async Task WorkAsync()
    {
        await using var tom = await OpenAsync();
        var sheets = tom.Copy.Bucket(Bucket);
        await _office.PutAsync(Bucket, Key, new Sheet(Hours: 1, Minutes: 0, Version: 0, [new(1, "")]));
        await sheets.SyncAsync();

        await Check.PartAsync("resolutions", () => ResolutionsAsync(sheets));
        await Check.PartAsync("migration", () => MigrationAsync(sheets));
    }

    public async Task ResumeAsync()
    {
        await using var tom = await OpenAsync();
        await Check.PartAsync("conversion", () => ConversionAsync(tom.Copy.Bucket(Bucket)));
    }

    private async Task ResolutionsAsync(OfflineBucket sheets)
    {
        await sheets.EditAsync<Sheet>(Key, sheet => WithText(sheet, "Pump."));
        await _office.EditAsync<Sheet>(Bucket, Key, sheet => WithText(sheet, "Valve."));

        // The refusal, its report to the endpoint, and the download of the result can each take a sync.
        for (var sync = 0; sync < 3; sync++) await sheets.SyncAsync();

        Check.Equal("Valve. Pump.", (await sheets.ReadAsync<Sheet>(Key))?.Lines[0].Text);
        Check.Equal(0, sheets.FailedChanges().Count);
    }

    private async Task MigrationAsync(OfflineBucket sheets)
    {
        await sheets.EditAsync<Sheet>(Key, sheet => sheet with { Hours = sheet.Hours + 2 });
        await _office.MigrateAsync<Sheet>(Bucket, sheet => sheet.Version, from: 0, to: 1, InMinutes);

        Check.Equal(60, (await _office.ReadAsync<Sheet>(Bucket, Key)).Value?.Minutes);
        Check.Equal(1, sheets.WaitingChanges().Count);
    }

    private async Task ConversionAsync(OfflineBucket sheets)
    {
        sheets.OnMigration<Sheet>(sheet => sheet.Version, from: 0, to: 1, InMinutes);

        await sheets.SyncAsync();

        var expected = new Sheet(Hours: 0, Minutes: 180, Version: 1, [new(1, "Valve. Pump.")]);
        Check.Equal(expected, (await _office.ReadAsync<Sheet>(Bucket, Key)).Value);
        Check.True(sheets.Status is { WaitingCount: 0, FailedCount: 0 });
    }

    private Task<Laptop> OpenAsync() => Laptop.OpenAsync(endpoint, folder, "tom", new OfflineOptions { SyncsInBackground = false });

    private static Sheet InMinutes(Sheet sheet) => sheet with { Hours = 0, Minutes = sheet.Minutes + (60 * sheet.Hours) };

    private static Sheet WithText(Sheet sheet, string text) => sheet with { Lines = [sheet.Lines[0] with { Text = text }] };

    [KeyPrefix("sheet/")]
    private sealed record Sheet([property: Sum] int Hours, [property: Sum] int Minutes, int Version, List<Line> Lines);

    private sealed record Line(int Id, string Text);
}
