using System.Collections.Concurrent;
using System.Reflection;
using GossipCluster.Tests;
using Xunit.Sdk;
using Xunit.v3;

[assembly: Xunit.TestFramework(typeof(SkippedOnce))]

namespace GossipCluster.Tests;

/// <summary>Reports one skipped test for each reason: <c>dotnet test</c> prints three lines for each, and a hundred tests lack the same database or the same time.</summary>
/// <remarks>The hidden tests are missing from the counts. So with CI=true, as in <c>.ci/run</c>, all are reported.</remarks>
internal sealed class SkippedOnce : XunitTestFramework
{
    protected override ITestFrameworkExecutor CreateExecutor(Assembly assembly) =>
        Environment.GetEnvironmentVariable("CI") == "true" ? base.CreateExecutor(assembly) : new Executor(base.CreateExecutor(assembly));

    private sealed class Executor(ITestFrameworkExecutor executor) : ITestFrameworkExecutor
    {
        public ValueTask RunTestCases(IReadOnlyCollection<ITestCase> testCases, IMessageSink executionMessageSink, ITestFrameworkExecutionOptions executionOptions, CancellationToken? cancellationToken = null) =>
            executor.RunTestCases(testCases, new OncePerReason(executionMessageSink), executionOptions, cancellationToken);
    }

    private sealed class OncePerReason(IMessageSink messages) : IMessageSink
    {
        private readonly ConcurrentDictionary<string, bool> _reported = new(StringComparer.Ordinal);

        public bool OnMessage(IMessageSinkMessage message) => (message is ITestSkipped skipped && !_reported.TryAdd(skipped.Reason, true)) || messages.OnMessage(message);
    }
}
