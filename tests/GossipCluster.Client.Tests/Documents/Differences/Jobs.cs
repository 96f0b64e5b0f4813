using System.Collections.Immutable;
using System.ComponentModel.DataAnnotations;
using System.ComponentModel.DataAnnotations.Schema;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using GossipCluster.Client.Differences;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client.Tests.Documents.Differences;

/// <summary>Classes of many forms, and the requests of their edits as short texts.</summary>
internal static partial class Jobs
{
    [GeneratedRegex("[0-9a-f]{32}", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Hash { get; }

    public static JsonElement Parse(string json) => JsonElement.Parse(json.Replace('\'', '"'));

    public static DocumentDifference Edit<T>(string stored, Func<T, T> edit)
        where T : class => ObjectEdit.Run(Parse(stored), initial: null, edit, DocumentJson.Of(JobsJson.Default), "b/k").Difference;

    public static string Sent(string stored, Action<Job> edit, EditMode mode = EditMode.Merge) =>
        Sent(Edit(stored, ObjectEdit.InPlace(edit)), mode);

    public static string Sent(DocumentDifference difference, EditMode mode = EditMode.Merge)
    {
        var plan = difference.Plan(EditRoute.Direct, StepForm.Current);
        var steps = plan.ToSteps();
        new EditChecks(mode).AddTo(steps, plan, StepForm.Current, attempt: 1);
        return TextOf(steps);
    }

    public static string Steps(string stored, Action<Job> edit) => Sent(stored, edit, EditMode.LaterWins);

    public static string Uploaded(string stored, Action<Job> edit, StepForm form = StepForm.Current) =>
        TextOf(Edit(stored, ObjectEdit.InPlace(edit)).ForDevice(EditMode.Merge, form));

    /// <summary>Without quotes and the outer braces.</summary>
    private static string TextOf(DocumentSteps steps) =>
        Hash.Replace(string.Concat(DocumentOperation.Edit(steps).ToString()[1..^1].Split('"', '\\')), "HASH");

    /// <summary>All members start as null, so an edit stores no defaults.</summary>
    internal sealed class Job
    {
        public int? Stock { get; set; }

        [Sum]
        public decimal? Hours { get; set; }

        [Sum]
        public DateTime? Time { get; set; }

        [Sum]
        public Dictionary<string, int>? Votes { get; set; }

        public Money? Price { get; set; }

        public Size? Size { get; set; }

        public Spot? Spot { get; set; }

        public Discount? Discount { get; set; }

        public Cart? Cart { get; set; }

        public Step? First { get; set; }

        public List<Step>? Steps { get; set; }

        public List<Line>? Lines { get; set; }

        public List<Seat>? Seats { get; set; }

        public List<string>? Tags { get; set; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public List<string>? Notes { get; set; }

        public SortedSet<string>? Set { get; set; }

        public Stack<int>? Stack { get; set; }

        public Queue<int>? Queue { get; set; }

        public int[][]? Grid { get; set; }

        public float[]? Vector { get; set; }

        public Dictionary<string, Money>? Prices { get; set; }

        public Van? Van { get; set; }

        public List<Todo>? Todos { get; set; }

        public List<Visit>? Visits { get; set; }

        public int[]? Pixels { get; set; }

        [Whole]
        public Cart? Sealed { get; set; }
    }

    internal sealed class Van
    {
        public string? Driver { get; set; }

        [Sum]
        public int Stock { get; set; } = 10;
    }

    internal sealed class Pantry
    {
        public int Version { get; set; } = 1;

        public Dictionary<string, int> Counts { get; set; } = new(StringComparer.OrdinalIgnoreCase) { ["tea"] = 5 };
    }

    internal sealed class Step
    {
        public int Id { get; set; }

        public bool Done { get; set; }
    }

    internal sealed class Bill
    {
        public Guid Token { get; set; } = Guid.NewGuid();

        public int Net { get; set; } = 10;

        public bool IsLarge => Net > 100;
    }

    internal sealed record Todo(string Text, int OwnerId);

    internal sealed record Visit(int Floor, string Status, string? Note);

    internal sealed record Money(decimal Amount, string Currency);

    [ComplexType]
    internal sealed record Size(float Width, float Height);

    internal record struct Spot(int X, [Sum] int Visits);

    internal sealed record Cart(ImmutableArray<string> Items, int Version);

    internal sealed record Line(string Item, int Count, string? Note = null);

    internal sealed record Seat([property: Key] int Row, [property: Key] int Number, [Sum] int Sold);

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
    [JsonDerivedType(typeof(Fixed), "fixed")]
    [JsonDerivedType(typeof(Percent), "percent")]
    internal abstract record Discount(int Value);

    internal sealed record Fixed(int Value) : Discount(Value);

    internal sealed record Percent(int Value) : Discount(Value);

    [JsonSerializable(typeof(Job))]
    [JsonSerializable(typeof(Pantry))]
    [JsonSerializable(typeof(Bill))]
    internal sealed partial class JobsJson : JsonSerializerContext;
}
