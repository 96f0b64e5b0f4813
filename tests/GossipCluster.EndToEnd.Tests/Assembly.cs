using Xunit.Sdk;
using Xunit.v3;

// These tests mostly wait for processes, so they run in parallel. Tests that measure something or load a cluster fully set DisableParallelization.
[assembly: Parallelization(Mode = ParallelMode.All, MaxThreads = 3)]
