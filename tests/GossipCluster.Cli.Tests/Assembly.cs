using Xunit.v3;

// Many tests wait for their nodes, so more run in parallel than there are processors. ClusterTurn limits the load.
[assembly: Parallelization(MaxThreads = 3)]
