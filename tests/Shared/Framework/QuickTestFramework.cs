using System.Reflection;
using GossipCluster.Tests;
using Xunit.Sdk;
using Xunit.v3;

[assembly: Xunit.TestFramework(typeof(QuickTestFramework))]

namespace GossipCluster.Tests;

/// <summary>Skips slow tests before their fixtures start. With GOSSIPCLUSTER_LONG=1, it changes nothing.</summary>
internal sealed class QuickTestFramework : XunitTestFramework
{
    private const string SkipReason = "This is not a quick test. To run it, set GOSSIPCLUSTER_LONG=1.";

    protected override ITestFrameworkExecutor CreateExecutor(Assembly assembly)
    {
        var executor = base.CreateExecutor(assembly);
        return Environment.GetEnvironmentVariable("GOSSIPCLUSTER_LONG") == "1" ? executor : new Executor(executor);
    }

    private static bool IsSlow(IXunitTestCase test)
    {
        var method = test.TestMethod.Method;
        if (test.Explicit || method.IsDefined(typeof(QuickAttribute))) return false;

        var owner = test.TestClass;
        MemberInfo[] places = [method, owner.Class, .. owner.ClassFixtureTypes, .. test.TestCollection.CollectionFixtureTypes];
        return places.Any(place => place.IsDefined(typeof(SlowAttribute)));
    }

    private static ITestCase SkipIfSlow(ITestCase testCase) => testCase is IXunitTestCase test && IsSlow(test)
        ? new XunitTestCase(test.TestMethod, test.TestCaseDisplayName, test.UniqueID, @explicit: false, skipReason: SkipReason)
        : testCase;

    private sealed class Executor(ITestFrameworkExecutor executor) : ITestFrameworkExecutor
    {
        public ValueTask RunTestCases(
            IReadOnlyCollection<ITestCase> testCases,
            IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions,
            CancellationToken? cancellationToken = null)
        {
            var messages = new SkippedOnce(executionMessageSink);
            return executor.RunTestCases([.. testCases.Select(SkipIfSlow)], messages, executionOptions, cancellationToken);
        }
    }
}
