namespace GossipCluster.Node;

/// <summary>An application in which the node runs. GossipCluster.Embedded implements it.</summary>
internal interface IEmbedder
{
    /// <summary>Replaces the parts of the node's host that belong to the application: settings, signals and logs.</summary>
    void Configure(WebApplicationBuilder node);

    /// <summary>The first middleware of the node. It gets the rest of the request pipeline, and returns what the server calls.</summary>
    RequestDelegate Receive(RequestDelegate pipeline);
}
