using GossipCluster.Actors.Links;
using GossipCluster.Actors.Memory;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.Service;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Http.Admin;
using GossipCluster.Node.Security;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node;

/// <summary>Reads the facts about this node. Memory and disk space are current; the other facts are from its start.</summary>
internal sealed class SelfSource : ISelfSource
{
    private readonly ClusterDirectory _directory;
    private readonly ClusterClock _clock;
    private readonly SelfFacts _facts;
    private readonly HttpCertificate? _certificate;

    public SelfSource(NodeSettings settings, ClusterDirectory directory, ClusterClock clock, HttpCertificate? certificate = null)
    {
        _clock = clock;
        var options = settings.Options;
        var data = Path.GetFullPath(options.Data);
        (_directory, _certificate) = (directory, certificate);
        _facts = new SelfFacts(options.ClusterName, null, settings.Http.TokenKeys.Fingerprint, StartHistory.Read(data))
        {
            DataFolder = data,
            DiskTakesValues = settings.Storage.Provider == StorageProvider.Sqlite,
            IsOpen = options.Open,
            FormsAlone = options.SeedsToForm == 1 && IsFirstSeed(options),
            SeedCount = options.Seeds.Distinct(StringComparer.OrdinalIgnoreCase).Count(),
            HintBytesMax = settings.Repair.HintBytesMax,
        };
    }

    /// <inheritdoc/>
    public SelfFacts Read() => _facts with
    {
        ClusterId = _directory.Table.Find(MetadataName.Cluster) is { } entry ? ClusterFacts.FromValue(entry.Value.Span)?.Id : null,
        CertificateEnd = _certificate?.End,
        MachineTime = DateTimeOffset.UtcNow,
        UsesClusterTime = _clock.MachineAhead is not null,
        StartedOutsideRing = _directory.StartedOutsideRing,
        Disk = DiskReserve.Measure(_facts.DataFolder),
        MemoryPercent = HeapUse.OfProcess.Percent,
        LogShortenedAt = DataDirectory.LogShortenedAt(_facts.DataFolder),
    };

    /// <inheritdoc cref="Actors.Membership.LocalNode.IsFirstSeed"/>
    private static bool IsFirstSeed(NodeOptions options) =>
        options.Seeds is not [var first, ..] || AddressOf(first).Equals(AddressOf(options.Remote), StringComparison.OrdinalIgnoreCase);

    private static string AddressOf(string text) => HostPort.TryParse(text, out var address) ? address.ToString() : text;
}
