using System.Text.Json;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>A document of the model.</summary>
/// <param name="Born">The label of the change that has created it; 0 for totals that have started from defaults.</param>
/// <param name="Log">The labels of its edits.</param>
/// <param name="Owners">The users who get it, one letter each.</param>
internal sealed record Job(int Born, int[] Log, string Owners)
{
    public static readonly Job Totals = new(Born: 0, Log: [], Owners: string.Empty);

    public string Text => $$"""{"born":{{Born}},"log":[{{string.Join(',', Log)}}],"owners":{{ListOf(Owners)}}}""";

    public static string ListOf(string owners) => $"[{string.Join(',', owners.Select(owner => $"\"{owner}\""))}]";

    public static Job? Parse(string? text)
    {
        if (text is null) return null;

        var json = JsonElement.Parse(text);
        int[] log = [.. json.GetProperty("log").EnumerateArray().Select(label => label.GetInt32())];
        return new Job(json.GetProperty("born").GetInt32(), log, string.Concat(json.GetProperty("owners").EnumerateArray()));
    }
}

/// <summary>The write of one document. <paramref name="Given"/> is what it creates, or else what its author has seen.</summary>
internal sealed record Deed(Verb Verb, string Key, int Label, Job? Given)
{
    /// <summary>For an edit that also reassigns its document.</summary>
    public string? NewOwners { get; init; }

    public bool Recreates { get; init; }

    public Job? ApplyTo(Job? job)
    {
        if (Verb == Verb.Create) return Given;
        if (Verb == Verb.Delete) return null;

        job ??= Job.Totals;
        return job with { Log = [.. job.Log, Label], Owners = NewOwners ?? job.Owners };
    }

    public Step ToStep()
    {
        if (Verb == Verb.Create) return new Step(Key, StepKind.Create, Given!.Text);
        if (Verb == Verb.Delete) return Step.Delete(Key);

        var initial = Verb == Verb.AddOrCreate ? $$"""
            "default":{"":{{Job.Totals.Text}}},
            """ : null;
        var assignment = NewOwners is null ? null : $$"""
            "set":{"/owners":{{Job.ListOf(NewOwners)}}},
            """;
        return new Step(Key, StepKind.Edit, $"{{{initial}{assignment}\"append\":{{\"/log\":[{Label}]}}}}") { Recreates = Recreates };
    }

    public override string ToString() => $"{Verb} {Key} {NewOwners}".TrimEnd();
}

/// <summary>A change that an application wants once. All its repeats and all copies of its file share this object.</summary>
internal sealed class Sale(params Deed[] deeds)
{
    public IReadOnlyList<Deed> Deeds => deeds;

    public int Label => deeds[0].Label;

    public HashSet<int> SendingFiles { get; } = [];

    /// <summary>True once the application has repeated it on whatever documents it saw, or if it was sent without identities.</summary>
    public bool IsForAnyDocument { get; set; }

    public override string ToString() => $"sale {Label} ({string.Join<Deed>(", ", deeds)})";
}
