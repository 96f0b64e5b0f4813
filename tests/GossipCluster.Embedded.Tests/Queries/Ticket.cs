using System.Text.Json;
using System.Text.Json.Serialization;
using GossipCluster.Client;

namespace GossipCluster.Embedded.Tests.Queries;

internal enum State : byte
{
    Open,
    Waiting,
    Closed,
}

[Flags]
internal enum Marks
{
    None = 0,
    Urgent = 1,
    Paid = 2,
    Late = 8,
}

[KeyPrefix("ticket/")]
internal sealed class Ticket
{
    public string? Assignee { get; set; }

    [JsonPropertyName("a/b (c)")]
    public string Title { get; set; } = "Ann";

    public State State { get; set; }

    [JsonConverter(typeof(JsonStringEnumConverter<State>))]
    public State Named { get; set; } = State.Waiting;

    public State? Former { get; set; }

    public int Priority { get; set; } = 2;

    public long? Rank { get; set; }

    public bool IsUrgent { get; set; }

    public bool? IsPaid { get; set; } = true;

    public decimal Price { get; set; } = 1.5m;

    public float Score { get; set; }

    public char Grade { get; set; } = 'b';

    public Guid Owner { get; set; }

    public DateTimeOffset Created { get; set; }

    public DateTime? Due { get; set; }

    public DateOnly Shipped { get; set; }

    public TimeOnly Opens { get; set; }

    [JsonConverter(typeof(UnixSeconds))]
    public DateTimeOffset Seen { get; set; }

    public string?[]? Tags { get; set; } = ["bob"];

    public HashSet<string> Labels { get; set; } = new(StringComparer.OrdinalIgnoreCase);

    public List<Part> Parts { get; set; } = [];

    public Dictionary<string, int> Counts { get; set; } = new(StringComparer.Ordinal) { ["ann"] = 1 };

    public Part? Main { get; set; } = new("bob", Quantity: 3);

    public Part? Spare { get; set; }

    public Animal? Pet { get; set; } = new Dog();

    public string Body { get; set; } = "No text";

    public Marks Marks { get; set; } = Marks.Paid;

    [JsonConverter(typeof(JsonStringEnumConverter<Marks>))]
    public Marks NamedMarks { get; set; } = Marks.Urgent;

    public TeamId Team { get; set; } = new(1);

    public RoomId Room { get; set; } = new(2);
}

/// <summary>An id that is stored as an object.</summary>
internal readonly record struct TeamId(int Value);

/// <summary>An id that is stored as its number.</summary>
[JsonConverter(typeof(RoomNumbers))]
internal readonly record struct RoomId(int Value);

internal sealed class RoomNumbers : JsonConverter<RoomId>
{
    public override RoomId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => new(reader.GetInt32());

    public override void Write(Utf8JsonWriter writer, RoomId value, JsonSerializerOptions options) => writer.WriteNumberValue(value.Value);
}

internal sealed record Part(string? Sku, int Quantity = 1)
{
    public List<int> Sizes { get; init; } = [2];
}

[KeyPrefix("user/")]
internal sealed record User(string Email, int Priority = 0);

[JsonDerivedType(typeof(Dog), "dog")]
[JsonDerivedType(typeof(Puppy), "puppy")]
[JsonDerivedType(typeof(Bird), "bird")]
internal abstract record Animal(int Legs);

internal record Dog(int Legs = 4, int Age = 3) : Animal(Legs);

internal sealed record Puppy(int Legs = 4, int Age = 0) : Dog(Legs, Age);

internal sealed record Bird(int Legs = 2, int Age = 1) : Animal(Legs);

internal sealed class UnixSeconds : JsonConverter<DateTimeOffset>
{
    public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        DateTimeOffset.FromUnixTimeSeconds(reader.GetInt64());

    public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) =>
        writer.WriteNumberValue(value.ToUnixTimeSeconds());
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(Ticket))]
[JsonSerializable(typeof(User))]
[JsonSerializable(typeof(JsonElement))]
internal sealed partial class TicketJson : JsonSerializerContext;
