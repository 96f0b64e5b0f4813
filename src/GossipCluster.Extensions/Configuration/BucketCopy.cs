using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Configuration;

namespace GossipCluster.Extensions.Configuration;

/// <summary>The last known values of a bucket, in memory and in a file. <see cref="BucketMirror"/> keeps them up to date.</summary>
internal sealed class BucketCopy : ConfigurationProvider, IConfigurationSource
{
    // The application may have turned the default resolver off.
    private static readonly JsonSerializerOptions Json = new() { TypeInfoResolver = new DefaultJsonTypeInfoResolver() };

    private bool _usesFile = true;

    public BucketCopy(string file)
    {
        File = file;
        try
        {
            Data = WithoutCase(JsonSerializer.Deserialize<Dictionary<string, string?>>(System.IO.File.ReadAllBytes(file), Json) ?? []);
            WasOnDisk = true;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or JsonException)
        {
            // The application starts without these values, and gets them from the store.
        }
    }

    public string File { get; }

    public bool WasOnDisk { get; private set; }

    public ICollection<string> Keys => Data.Keys;

    public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

    /// <exception cref="AggregateException">The application cannot bind or validate the values. The old ones stay.</exception>
    /// <remarks>If the old values are invalid too, the new ones stay. They may be valid together with those of another bucket.</remarks>
    public void Replace(IEnumerable<KeyValuePair<string, string?>> values)
    {
        var next = WithoutCase(values);
        if (next.Count == Data.Count && next.All(Data.Contains)) return;
        var before = Data;
        try
        {
            Data = next;
            OnReload();
        }
        catch (AggregateException)
        {
            if (TryUse(before)) throw;
            TryUse(next);
        }
    }

    /// <summary>Drops the values from the file, and never writes it. Otherwise a test would see the values of other tests.</summary>
    public void IgnoreFile()
    {
        _usesFile = false;
        WasOnDisk = false;
        _ = TryUse(WithoutCase([]));
    }

    /// <summary>Replaces the file in one step. Only this user can read it, because settings may be secret.</summary>
    public void Save()
    {
        if (!_usesFile) return;
        var next = $"{File}.{Environment.ProcessId}.next";
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        Directory.CreateDirectory(Path.GetDirectoryName(File)!);
        using (var stream = new FileStream(next, options))
        {
            JsonSerializer.Serialize(stream, Data, Json);
            stream.Flush(flushToDisk: true);
        }

        System.IO.File.Move(next, File, overwrite: true);
    }

    private bool TryUse(IDictionary<string, string?> values)
    {
        try
        {
            Data = values;
            OnReload();
            return true;
        }
        catch (AggregateException)
        {
            return false;
        }
    }

    /// <summary>Keys of the configuration ignore case, and keys of the store do not. Every instance chooses the same one.</summary>
    private static Dictionary<string, string?> WithoutCase(IEnumerable<KeyValuePair<string, string?>> values) =>
        new(values.OrderBy(pair => pair.Key, StringComparer.Ordinal).DistinctBy(pair => pair.Key, StringComparer.OrdinalIgnoreCase), StringComparer.OrdinalIgnoreCase);
}
