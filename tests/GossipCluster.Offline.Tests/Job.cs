using GossipCluster.Client;

namespace GossipCluster.Offline.Tests;

public sealed class Job
{
    public Money Price { get; set; } = new(100, "EUR");

    public Report? Report { get; set; }

    public int Stock { get; set; } = 10;

    [Sum]
    public decimal Hours { get; set; }

    public List<Line> Lines { get; set; } = [new() { Id = 1 }, new() { Id = 2 }];

    /// <summary>The ids of the lines, with an x for a tick, and the note.</summary>
    public string Checklist() => string.Join(' ', Lines.Select(line => $"{line.Id}{(line.Done ? "x" : "")}{line.Note}"));
}

public sealed class Line
{
    public int Id { get; set; }

    public bool Done { get; set; }

    public string? Note { get; set; }
}

public sealed record Money(decimal Amount, string Currency);

public sealed record Report(string Author, string Text);
