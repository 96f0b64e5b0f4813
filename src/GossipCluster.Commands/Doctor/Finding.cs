using System.Collections.Immutable;

namespace GossipCluster.Commands.Doctor;

/// <summary>How serious a finding is. Findings with the same <see cref="Impact"/> are listed in this order.</summary>
internal enum Gravity
{
    /// <summary>Data is lost, wrong or at risk.</summary>
    Data,

    /// <summary>Some requests fail or will fail soon.</summary>
    Service,

    /// <summary>Clients are not affected, but an operator should check it.</summary>
    Care,
}

/// <summary>What clients notice now. Problems are listed in this order.</summary>
internal enum Impact
{
    /// <summary>No node can write, or half of the requests fail.</summary>
    Outage,

    /// <summary>Plain requests fail, or miss keys.</summary>
    Failures,

    /// <summary>Requests that need nodes that are away are refused, as they must be.</summary>
    Refusals,

    /// <summary>Requests are served late.</summary>
    Delays,

    /// <summary>Clients notice nothing.</summary>
    None,
}

/// <summary>A finding in one short sentence, as the overview and the banner of the dashboard show it.</summary>
/// <param name="Id">The kind of sentence, for programs.</param>
/// <param name="Text">The sentence.</param>
/// <param name="Command">The command that helps.</param>
internal sealed record Statement(string Id, string Text, string? Command = "gossip doctor");

/// <summary>Names a finding that can be the cause of another one: the finding of this check about this node.</summary>
internal readonly record struct Blame(string Check, string Node);

/// <summary>What a check found.</summary>
/// <param name="Id">Identifies the kind of problem for programs; it never changes.</param>
/// <param name="Gravity">How serious it is.</param>
/// <param name="Nodes">The affected nodes.</param>
/// <param name="What">What is wrong.</param>
/// <param name="Means">What it means for the data or for clients.</param>
/// <param name="Remedy">What to do: one sentence or command in each entry.</param>
internal sealed record Finding(
    string Id, Gravity Gravity, ImmutableArray<string> Nodes, string What, string Means, params ImmutableArray<string> Remedy)
{
    public Impact Impact { get; init; } = Impact.None;

    /// <summary>Null if the finding says nothing about requests or copies now. Required with an <see cref="Impact"/>.</summary>
    public Statement? Headline { get; init; }

    /// <summary>Its possible causes, the most likely first. If one of them is found too, both are one <see cref="Problem"/>.</summary>
    public ImmutableArray<Blame> Blames { get; init; } = [];

    /// <summary>Its text below its cause, if <see cref="What"/> and <see cref="Means"/> would repeat the cause. Empty for none.</summary>
    public string? AsEffect { get; init; }

    /// <summary>What helps while the cause lasts. Below its cause, a finding shows these, and not its <see cref="Remedy"/>.</summary>
    public ImmutableArray<string> Workarounds { get; init; } = [];
}
