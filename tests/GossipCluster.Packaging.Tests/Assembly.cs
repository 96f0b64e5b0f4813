using Xunit.Sdk;
using Xunit.v3;

// The tests of the chart mostly wait for probes and timers, so several run in parallel. ClusterTurn limits the load.
[assembly: Parallelization(Mode = ParallelMode.All, MaxThreads = 4)]
