namespace GossipCluster.Packaging.Tests.Images;

/// <summary>Builds the files of the image before the tests run. <c>.ci/run</c> then starts all nodes from these files.</summary>
public sealed class ImageBuild : IDisposable
{
    /// <summary>The environment variable that names the folder for the files.</summary>
    internal const string Variable = "GOSSIPCLUSTER_IMAGE_FILES";

    private readonly DirectoryInfo _source = Directory.CreateTempSubdirectory("gossip-image-");

    [Fact(Explicit = true)]
    public async Task The_Dockerfile_builds_the_files_of_the_image()
    {
        var app = Environment.GetEnvironmentVariable(Variable);
        Assert.SkipWhen(app is null, $"Set {Variable} to an empty folder.");

        await ImageFiles.BuildAsync(Dockerfile.Read(), _source.FullName, app);
    }

    public void Dispose() => _source.Delete(recursive: true);
}
