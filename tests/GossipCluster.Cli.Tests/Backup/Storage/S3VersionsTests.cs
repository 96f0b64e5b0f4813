using System.Net;
using Amazon.S3;
using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Backup.Storage;
using static GossipCluster.Cli.Tests.Backup.SampleBackups;

namespace GossipCluster.Cli.Tests.Backup.Storage;

public sealed class S3VersionsTests(S3Server server) : S3Test(server)
{
    private const string Bucket = "versioned";

    private readonly List<string> _warnings = [];

    [Fact]
    public async Task Pruning_frees_the_versions_of_its_own_files_only()
    {
        await BackUpTwiceAsync();
        await Objects().PutAsync($"{IdOf(1)}/notes", [1], Cancel);

        await PruneAsync((_, forward) => forward());

        var left = (await Objects().ListVersionsAsync(string.Empty, Cancel)).Select(version => version.Name);
        Assert.Equal([$"{IdOf(1)}/notes"], left.Where(name => !name.StartsWith(IdOf(2), StringComparison.Ordinal)));
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task Versions_that_may_not_be_deleted_stay_hidden_and_are_reported_once()
    {
        await BackUpTwiceAsync();

        await PruneAsync((request, forward) => IsVersionOfData(request.RequestUri!)
            ? RefuseAsync(HttpStatusCode.Forbidden, "AccessDenied")
            : forward());

        Assert.Contains("NoncurrentVersionExpiration", Assert.Single(_warnings), StringComparison.Ordinal);

        static bool IsVersionOfData(Uri url) =>
            url.AbsolutePath.EndsWith(".gz", StringComparison.Ordinal) && url.Query.Contains("versionId=", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("<Filter/><Status>Enabled</Status>", true)]
    [InlineData("<Filter><Prefix></Prefix></Filter><Status>Enabled</Status>", true)]
    [InlineData("<Filter><Prefix>other/</Prefix></Filter><Status>Enabled</Status>", false)]
    [InlineData("<Prefix>other/</Prefix><Status>Enabled</Status>", false)]
    [InlineData("<Prefix></Prefix><Status>Enabled</Status>", true)]
    [InlineData("<Filter><And><Prefix></Prefix></And></Filter><Status>Enabled</Status>", true)]
    [InlineData("<Filter><And><Prefix></Prefix><Tag><Key>a</Key><Value>b</Value></Tag></And></Filter><Status>Enabled</Status>", false)]
    [InlineData("<Filter><ObjectSizeGreaterThan>9000</ObjectSizeGreaterThan></Filter><Status>Enabled</Status>", false)]
    [InlineData("<Filter/><Status>Disabled</Status>", false)]
    public async Task Versions_are_left_to_a_lifecycle_rule_that_covers_them(string scope, bool areLeft)
    {
        await BackUpTwiceAsync();
        var rules = $"<LifecycleConfiguration><Rule>{scope}<NoncurrentVersionExpiration><NoncurrentDays>7</NoncurrentDays>"
            + "</NoncurrentVersionExpiration></Rule></LifecycleConfiguration>";

        await PruneAsync((request, forward) => request.RequestUri!.Query.Contains("lifecycle", StringComparison.Ordinal)
            ? Task.FromResult(new HttpResponseMessage { Content = new StringContent(rules) { Headers = { ContentLength = rules.Length } } })
            : forward());

        Assert.Equal(areLeft, (await Objects().ListVersionsAsync($"{IdOf(1)}/", Cancel)).Count > 0);
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task A_list_that_an_older_server_cuts_short_is_refused()
    {
        const string Cut = "<ListBucketResult><IsTruncated>true</IsTruncated><NextMarker>a</NextMarker></ListBucketResult>";
        await BackUpTwiceAsync();
        var objects = Objects((_, _) =>
            Task.FromResult(new HttpResponseMessage { Content = new StringContent(Cut) { Headers = { ContentLength = Cut.Length } } }));

        var refused = await Assert.ThrowsAsync<IOException>(() => objects.ListAsync(string.Empty, Cancel));

        Assert.Contains("only a part of the list", refused.Message, StringComparison.Ordinal);
    }

    private async Task BackUpTwiceAsync()
    {
        using var client = Server.NewClient();
        var buckets = (await client.ListBucketsAsync(Cancel)).Buckets;
        if (!buckets.Exists(bucket => bucket.BucketName == Bucket)) await client.PutBucketAsync(Bucket, Cancel);
        await client.PutBucketVersioningAsync(
            new() { BucketName = Bucket, VersioningConfig = new() { Status = VersionStatus.Enabled } }, Cancel);

        Address = new S3Address(Bucket, Address.Prefix);
        await Folder().AddAsync(1);
        await Folder().AddAsync(2);
    }

    private async Task PruneAsync(S3Server.Intercept intercept)
    {
        var folder = new BackupFolder(Own(new S3Storage(Objects(intercept), _warnings.Add)), []);
        Assert.Equal([2], await folder.PruneAsync());
        Assert.Equal([2], await folder.SoundDaysAsync());
    }
}
