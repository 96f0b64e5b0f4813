using Microsoft.Data.Sqlite;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Keeps the databases of a data directory as SQL text.</summary>
internal static class DataDump
{
    private static readonly string[] Databases = ["log", "snapshots", "values"];

    public static void Save(string folder, string prefix)
    {
        foreach (var name in Databases.Where(name => File.Exists(Path.Combine(folder, $"{name}.db"))))
        {
            using var database = Open(folder, name);
            List<string> lines = ["PRAGMA auto_vacuum = INCREMENTAL", "PRAGMA journal_mode = WAL", "BEGIN", .. Run(database, "SELECT sql FROM sqlite_master WHERE name NOT LIKE 'sqlite%'")];
            foreach (var table in Run(database, "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%'"))
            {
                var columns = Run(database, $"SELECT 'quote([' || name || '])' FROM pragma_table_info('{table}')");
                lines.AddRange(Run(database, $"SELECT 'INSERT INTO {table} VALUES (' || {string.Join(" || ',' || ", columns)} || ')' FROM {table}"));
            }

            File.WriteAllLines($"{prefix}.{name}.sql", lines.Append("COMMIT").Select(line => line + ";"));
        }
    }

    public static void Restore(string prefix, string folder)
    {
        Directory.CreateDirectory(folder);
        foreach (var name in Databases.Where(name => File.Exists($"{prefix}.{name}.sql")))
        {
            using var database = Open(folder, name);
            using var command = new SqliteCommand(File.ReadAllText($"{prefix}.{name}.sql"), database);
            command.ExecuteNonQuery();
        }
    }

    private static SqliteConnection Open(string folder, string name)
    {
        var database = new SqliteConnection($"Data Source={Path.Combine(folder, name)}.db;Pooling=false");
        database.Open();
        return database;
    }

    private static List<string> Run(SqliteConnection database, string sql)
    {
        using var command = new SqliteCommand(sql, database);
        using var rows = command.ExecuteReader();
        List<string> texts = [];
        while (rows.Read()) texts.Add(rows.GetString(0));
        return texts;
    }
}
