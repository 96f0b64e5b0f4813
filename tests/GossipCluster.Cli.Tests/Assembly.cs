using Xunit.Sdk;
using Xunit.v3;

// Many tests start processes. Running them one after another takes no longer, and no test delays another.
[assembly: Parallelization(Mode = ParallelMode.None)]
