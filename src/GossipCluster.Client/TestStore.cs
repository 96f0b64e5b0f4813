namespace GossipCluster.Client;

/// <summary>A service that says that a test has replaced the application's cluster. Nothing of its data may outlast the test.</summary>
internal sealed class TestStore;
