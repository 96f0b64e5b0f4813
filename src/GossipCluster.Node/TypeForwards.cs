using System.Runtime.CompilerServices;
using GossipCluster.Node;

// For programs that were compiled when these types were in this assembly.
[assembly: TypeForwardedTo(typeof(BucketTypeDeclaration))]
[assembly: TypeForwardedTo(typeof(GossipClusterNodeExtensions))]
[assembly: TypeForwardedTo(typeof(GossipClusterOptions))]
[assembly: TypeForwardedTo(typeof(GossipClusterTestExtensions))]
[assembly: TypeForwardedTo(typeof(InMemoryNode))]
