using System.Collections.Concurrent;
using Xunit.Sdk;

namespace GossipCluster.Tests;

/// <summary>Reports one skipped test for each reason, because <c>dotnet test</c> would print three lines for each of hundreds.</summary>
/// <remarks>The hidden tests are missing from the counts.</remarks>
internal sealed class SkippedOnce(IMessageSink messages) : IMessageSink
{
    private readonly ConcurrentDictionary<string, bool> _reported = new(StringComparer.Ordinal);

    public bool OnMessage(IMessageSinkMessage message)
    {
        var isRepeated = message is ITestSkipped skipped && !_reported.TryAdd(skipped.Reason, true);
        return isRepeated || messages.OnMessage(message);
    }
}
