using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;
using Npgsql;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Keeps the PostgreSQL tables of the node n3 as SQL text.</summary>
internal static class PostgresDump
{
    public const string FileName = "n3.postgres.sql";

    /// <summary>Needs pg_dump.</summary>
    public static async Task SaveTablesAsync(this Recording recording, NpgsqlConnectionStringBuilder database, CancellationToken cancel)
    {
        string[] arguments = ["--inserts", "--no-owner", "-h", database.Host!, "-p", $"{database.Port}", "-U", database.Username!];
        var start = new ProcessStartInfo("pg_dump", arguments) { UseShellExecute = false, RedirectStandardOutput = true };
        start.Environment["PGDATABASE"] = database.Database;
        start.Environment["PGPASSWORD"] = database.Password;
        using var dump = Platform.Start(start);
        var lines = (await dump.StandardOutput.ReadToEndAsync(cancel)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        await dump.WaitForExitAsync(cancel);
        Assert.Equal(0, dump.ExitCode);

        // Comments, commands of psql and session settings depend on the version of the server.
        recording.Save(FileName, lines.Where(line => line is not (['-', '-', ..] or ['\\', ..] or ['S', 'E', 'T', ' ', ..])));
    }

    public static async Task RestoreTablesAsync(this Recording recording, NpgsqlConnectionStringBuilder database, CancellationToken cancel)
    {
        await using var source = NpgsqlDataSource.Create(database);
        await using var command = source.CreateCommand(await File.ReadAllTextAsync(recording.PathOf(FileName), cancel));
        await command.ExecuteNonQueryAsync(cancel);
    }
}
