using GossipCluster.Client;
using GossipCluster.Extensions;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace GossipCluster.TestApplication;

/// <summary>The <see cref="Technicians"/> sync through this application. Each gets all parts and bills, and their own jobs.</summary>
internal static class SyncEndpoint
{
    public const string BucketType = "service";
    public const string Bucket = "work";
    public const string UserHeader = "Technician";
    public const string Refusal = "Only the office deletes parts.";

    /// <summary>Prints its address, and serves until its input ends.</summary>
    public static async Task RunAsync(string node)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning).AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.Configuration["ConnectionStrings:store"] = $"Nodes={node}";
        builder.AddGossipClusterClient("store");
        await using var app = builder.Build();

        var store = app.Services.GetRequiredService<IGossipCluster>();
        await store.CreateAtomicTypeAsync(BucketType, "document");
        await new DocumentType(store, BucketType).AddIndexAsync(DocumentIndex.On<Job>(job => job.Assignee));

        var options = new OfflineEndpointOptions
        {
            UserName = http => http.Request.Headers[UserHeader],
            OnFailedChange = (failed, cancel) => failed is { Request.Bucket: Timekeeper.Bucket, Work: { } work }
                ? Timekeeper.ResolveAsync(work, cancel)
                : NoteAsync(store, failed, cancel),
        };
        app.MapGossipOffline("/sync", BucketType, AccessOf, options);
        app.Urls.Add("http://127.0.0.1:0");
        await app.StartAsync();

        Console.WriteLine(app.Urls.Single());
        await Console.In.ReadToEndAsync();
        await app.StopAsync();
    }

    private static OfflineAccess AccessOf(OfflineRequest request)
    {
        if (request.Bucket == Timekeeper.Bucket) return OfflineAccess.Write;
        if (request.Bucket != Bucket) return OfflineAccess.Read;

        var user = request.UserName;
        var jobs = OfflineSelection.Of<Job>(job => job.Assignee == user);
        return OfflineAccess.Write
            .Only(jobs, OfflineSelection.Of<Part>(), OfflineSelection.OfKeyPrefix("bill"))
            .Refusing(OfflineStepSet.Extended, change => change.Steps.Any(DeletesPart) ? Refusal : null);
    }

    private static bool DeletesPart(OfflineStep step) =>
        step.Kind == OfflineStepKind.Delete && step.Key.StartsWith("part/", StringComparison.Ordinal);

    private static async Task NoteAsync(IGossipCluster store, OfflineFailure failed, CancellationToken cancel)
    {
        if (failed.IsRepeated) return;

        var report = $"{failed.Request.UserName} {failed.Error} {failed.Steps[0].Key}";
        await store.Sets.AddAsync(Bucket, "failed", report, cancel: cancel);
    }
}
