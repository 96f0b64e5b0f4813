namespace GossipCluster.Benchmarks.BesidePostgres;

/// <summary>Three servers that each keep a copy of every order, with the program that sends them requests.</summary>
internal interface IContender
{
    /// <summary>The CPU time of all servers so far.</summary>
    TimeSpan Cpu { get; }

    /// <summary>Does nothing if the set is there.</summary>
    Task LoadAsync(OrderSet set);

    /// <summary>Sends requests to one server. Throws if one of them fails.</summary>
    Task<(double Count, double PerSecond)> RunAsync(Row row, int connections, int seconds);
}
