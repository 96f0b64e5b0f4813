using Xunit.Sdk;
using Xunit.v3;

// These tests mostly wait for their nodes, so many run in parallel. ClusterTurn limits the load.
// A test that loads its nodes fully sets DisableParallelization.
[assembly: Parallelization(Mode = ParallelMode.All, MaxThreads = 10)]
