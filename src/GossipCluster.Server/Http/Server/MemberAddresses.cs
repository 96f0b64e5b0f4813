using System.Collections.Immutable;
using GossipCluster.Actors.Store;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Node.Http.Server;

/// <summary>Keeps the HTTP addresses of the other members in a file, so that a starting node knows them before it has read its data.</summary>
/// <remarks>The file has one URL on each line. Nothing else depends on it: a node without the file answers 503 until it has started.</remarks>
/// <param name="store">Lists the members.</param>
/// <param name="directory">The data directory; null to keep the addresses only in memory.</param>
/// <param name="clock">The clock for the update interval.</param>
internal sealed class MemberAddresses(IStore store, string? directory, TimeProvider clock) : BackgroundService
{
    private const string FileName = "members";
    private static readonly TimeSpan UpdateInterval = TimeSpan.FromSeconds(1);

    private ImmutableArray<Uri> _all = directory is null ? [] : Read(directory);

    // The addresses of the last update, as text. They are parsed again only if they have changed.
    private (string? Http, string? Remote)[]? _known;

    /// <summary>The addresses of all members except this node.</summary>
    public ImmutableArray<Uri> All => _all;

    /// <summary>Replaces the addresses by those that the node knows now.</summary>
    public void Update()
    {
        var status = store.Status;
        if (!status.RingKnown && !status.HasLeft) return;
        var others = status.Members.Where(member => member.Name != status.Name).Select(member => (member.Http, member.Remote)).ToArray();
        if (_known?.SequenceEqual(others) == true) return;
        _known = others;
        ImmutableArray<Uri> now = [.. others.Select(member => MemberUrl.Of(member.Http, member.Remote)).OfType<Uri>()];
        if (now.SequenceEqual(_all)) return;
        _all = now;
        if (directory is not null) Write(directory, now);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(UpdateInterval, clock);
        while (await timer.WaitForNextTickAsync(stoppingToken)) Update();
    }

    private static ImmutableArray<Uri> Read(string directory)
    {
        try
        {
            return [.. File.ReadLines(Path.Combine(directory, FileName)).Select(line => Uri.TryCreate(line, UriKind.Absolute, out var url) ? url : null).OfType<Uri>()];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private static void Write(string directory, ImmutableArray<Uri> urls)
    {
        var (file, next) = (Path.Combine(directory, FileName), Path.Combine(directory, FileName + ".next"));
        try
        {
            File.WriteAllLines(next, urls.Select(url => url.ToString()));
            File.Move(next, file, overwrite: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The disk may be full. The previous file stays, and the storage reports the problem.
        }
    }
}
