using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using Predicate = System.Linq.Expressions.Expression<System.Func<GossipCluster.Embedded.Tests.Queries.Ticket, bool>>;

namespace GossipCluster.Embedded.Tests.Queries;

/// <summary>Makes documents and conditions from few values, so that they often meet.</summary>
internal sealed class RandomTickets(Random random)
{
    private static readonly DateTimeOffset Noon = new(2030, 1, 1, 12, 0, 0, TimeSpan.Zero);

    /// <summary>A document that lacks some members at any depth, as if an older class had written it.</summary>
    public JsonElement Document(JsonSerializerOptions options)
    {
        var document = JsonNode.Parse(JsonSerializer.Serialize(Ticket(), options.GetTypeInfo<Ticket>()))!;
        if (random.Next(4) == 0) document["named"] = (int)State();
        DropMembers(document);
        return JsonElement.Parse(document.ToJsonString());
    }

    public Predicate Condition()
    {
        var ticket = Expression.Parameter(typeof(Ticket), "t");
        return Expression.Lambda<Func<Ticket, bool>>(Body(random.Next(3)), ticket);

        Expression Body(int depth)
        {
            var body = depth == 0
                ? new Rebinding(ticket).Visit(Pick(OnScalars, OnScalars, OnTexts, OnCollections, OnObjects, OnFunctions, OnPairs)().Body)
                : Expression.MakeBinary(Pick(ExpressionType.AndAlso, ExpressionType.OrElse), Body(depth - 1), Body(random.Next(depth)));
            return random.Next(4) == 0 ? Expression.Not(body) : body;
        }
    }

    public T Pick<T>(params T[] values) => values[random.Next(values.Length)];

    private Predicate OnScalars()
    {
        var (number, state, price, time, id) = (Number(), State(), Price(), Time(), Id());
        var (rank, former) = (Pick<long?>(null, Number()), Pick<State?>(null, State()));
        var real = Pick(0.1, 0.1f, 1.5, 2, double.NaN, double.PositiveInfinity, -1e300);
        var shape = Pick<Predicate>(
            t => t.Priority == number, t => number == t.Priority, t => t.Priority == real, t => t.Priority == price, t => t.Rank == rank,
            t => (t.Rank ?? 1) == number, t => t.State == state, t => t.Named == state, t => t.Former == former, t => t.Price == price,
            t => t.Score == real, t => t.Grade == (char)('a' + number), t => t.Owner == id, t => t.Created == time, t => t.Seen == time,
            t => t.Due == time.UtcDateTime, t => t.Shipped == DateOnly.FromDateTime(time.Date), t => t.Price.CompareTo(price) == 0,
            t => t.Opens == TimeOnly.FromTimeSpan(time.TimeOfDay));
        return WithAnyOperator(shape);
    }

    private Predicate OnTexts()
    {
        var (text, maybe) = (Text(), TextOrNull());
        return Pick(
            t => t.Assignee == maybe, t => t.Title != text, t => string.IsNullOrEmpty(t.Assignee), t => (t.Assignee ?? "bob") == text,
            t => t.Title.StartsWith(text, StringComparison.Ordinal), t => t.Title.StartsWith('a'),
            t => t.Assignee != null && t.Assignee.StartsWith(text, StringComparison.OrdinalIgnoreCase),
            t => string.Equals(t.Assignee, maybe, StringComparison.OrdinalIgnoreCase),
            t => text.Equals(t.Title, StringComparison.OrdinalIgnoreCase),
#pragma warning disable CA1862, CA2251 // Applications write these forms, so the builder must translate them.
            t => t.Title.ToLowerInvariant() == text, t => t.Title.ToUpperInvariant() == text,
            t => maybe == null || t.Title == maybe.Trim(),
            WithAnyOperator(t => string.CompareOrdinal(t.Assignee, maybe) == 0),
            WithAnyOperator(t => string.CompareOrdinal(maybe, t.Title) == 0));
#pragma warning restore CA1862, CA2251
    }

    private Predicate OnCollections()
    {
        var (text, maybe, number) = (Text(), TextOrNull(), Number());
        var (texts, states, ids) = (Some(TextOrNull), Some(State), Some(Id).ToList());
        var names = Some(Text).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var keys = names.ToDictionary(name => name, names.Comparer).Keys;
        return Pick<Predicate>(
            t => texts.Contains(t.Assignee), t => states.Contains(t.State), t => states.Contains(t.Named), t => ids.Contains(t.Owner),
            t => names.Contains(t.Title), t => keys.Contains(t.Title),
            t => texts.Contains(t.Assignee, StringComparer.OrdinalIgnoreCase),
            t => texts.Contains(text) || states.Contains(Queries.State.Open) || t.IsUrgent, t => ids.Any(id => id == t.Owner),
            t => t.Tags == null, t => t.Tags != null && t.Tags.Contains(maybe), t => t.Tags != null && t.Tags.Length == 0,
            t => t.Tags != null && texts.All(one => t.Tags.Contains(one)), t => t.Tags != null && t.Tags.Any(tag => tag != maybe),
            t => t.Labels.Contains(text), t => t.Parts.Count > 0, t => t.Parts.Any(part => part.Sku == maybe && part.Quantity > number),
            t => t.Parts.All(part => part.Quantity != number), t => t.Parts.Exists(part => part.Sizes.Contains(number)),
            t => t.Parts.Any(part => part.Quantity > number) && t.Parts.Any(part => part.Quantity <= number),
            t => t.Counts.ContainsKey(text), t => t.Counts.ContainsKey("ann") && t.Counts["ann"] >= number);
    }

    private Predicate OnObjects()
    {
        var (maybe, number, flag) = (TextOrNull(), Number(), Pick<bool?>(null, false, true));
        return Pick<Predicate>(
            t => t.IsUrgent, t => t.IsUrgent != flag, t => t.IsPaid == flag, t => t.IsPaid ?? false,
            t => t.Rank.HasValue && t.Rank.Value < number, t => t.IsUrgent ? t.Priority > number : t.Assignee == maybe,
            t => t.Main == null, t => t.Main != null && t.Main.Quantity == number, t => t.Main == null || t.Main.Sku != maybe,
            t => t.Spare != null && t.Spare.Quantity <= number, t => t.Main != null && t.Main.Sizes.Any(size => size > number),
            t => t.Pet is Dog, t => t.Pet is Puppy, t => t.Pet != null && t.Pet.Legs > number,
            t => t.Pet is Dog && ((Dog)t.Pet).Age == number, t => t.Pet is Bird && ((Bird)t.Pet).Age == number);
    }

    private Predicate OnFunctions()
    {
        var (text, number, marks, time) = (Text(), Number(), Marks(), Time());
        var day = Pick(time.Date, time.DateTime, DateTime.MinValue, DateTime.MaxValue);
        var wanted = Pick<int?>(null, number);
        var search = Pick(null, " ", "an", "ANN b", "bob ann", "text", "no t", "42", "?");
        return Pick(
#pragma warning disable CA1862 // Applications write this form.
            t => t.Body.Trim() == text, t => t.Body.Trim().ToLowerInvariant() == text.ToLowerInvariant(),
#pragma warning restore CA1862
            t => string.IsNullOrWhiteSpace(t.Body), t => t.Body.Contains(text), t => t.Body.Contains('n'),
            t => t.Body.Contains(text, StringComparison.OrdinalIgnoreCase), t => t.Title.EndsWith(text, StringComparison.Ordinal),
            t => t.Tags != null && t.Tags.Any(tag => tag != null && tag.Length > number && tag.EndsWith('n')),
            t => t.Marks.HasFlag(marks), t => t.NamedMarks.HasFlag(marks), t => (t.Marks & marks) != Queries.Marks.None,
            t => (t.NamedMarks & marks) == Queries.Marks.Paid, t => (t.Priority & 1) == 0,
            t => t.Team == new TeamId(number), t => t.Team.Value > number, t => t.Room != new RoomId(number),
            t => SearchText.Of(t.Title, t.Body, t.Assignee).Matches(search),
            t => t.Parts.Any(part => SearchText.Of(part.Sku).Matches(search)),
            WithAnyOperator(t => t.Room.Value == number), WithAnyOperator(t => t.Body.Trim().Length == number),
            WithAnyOperator(t => t.Parts.Count == number), WithAnyOperator(t => t.Counts.Count == number),
            t => t.Tags != null && t.Tags.Length == 2, t => t.Parts.Any(part => part.Sizes.Count > number),
            WithAnyOperator(t => t.Created.Year == 2029 + number), WithAnyOperator(t => t.Rank.GetValueOrDefault() == number),
            t => t.Priority == (wanted ?? t.Priority), t => t.Assignee == (search ?? t.Assignee),
            WithAnyOperator(t => t.Created.Date == day), t => t.Due != null && t.Due.Value.Date == day);
    }

    private Predicate OnPairs() => Pick(
        WithAnyOperator(t => t.Priority == t.Rank), WithAnyOperator(t => t.Price == t.Priority), WithAnyOperator(t => t.State == t.Named),
        WithAnyOperator(t => t.Former == t.State), WithAnyOperator(t => t.Title.Length == t.Parts.Count),
        t => t.Assignee == t.Title, t => t.Title != t.Body, t => string.Equals(t.Title, t.Assignee, StringComparison.OrdinalIgnoreCase),
        t => t.IsUrgent == t.IsPaid, t => t.Main != null && t.Spare != null && t.Main.Quantity > t.Spare.Quantity,
        t => t.Main != null && t.Main.Sku == t.Assignee, t => t.Pet != null && t.Pet.Legs <= t.Priority,
        t => t.Parts.Any(part => part.Quantity < part.Sizes.Count));

    private Predicate WithAnyOperator(Predicate shape)
    {
        var equal = (BinaryExpression)shape.Body;
        var other = Pick(
            ExpressionType.Equal, ExpressionType.NotEqual, ExpressionType.LessThan, ExpressionType.LessThanOrEqual,
            ExpressionType.GreaterThan, ExpressionType.GreaterThanOrEqual);
        return shape.Update(Expression.MakeBinary(other, equal.Left, equal.Right), shape.Parameters);
    }

    private Ticket Ticket() => new()
    {
        Assignee = TextOrNull(),
        Title = Text(),
        State = State(),
        Named = State(),
        Former = Pick<State?>(null, State()),
        Priority = Number(),
        Rank = Pick<long?>(null, Number(), 9_007_199_254_740_993),
        IsUrgent = Pick(false, true),
        IsPaid = Pick<bool?>(null, false, true),
        Price = Price(),
        Score = Pick(0.1f, 1.5f, -2e30f, 0),
        Grade = (char)('a' + Number()),
        Owner = Id(),
        Created = Time(),
        Due = Pick<DateTime?>(null, Time().UtcDateTime),
        Shipped = DateOnly.FromDateTime(Time().Date),
        Opens = TimeOnly.FromTimeSpan(Time().TimeOfDay),
        Seen = Time(),
        Tags = Pick(null, Some(TextOrNull), Some(TextOrNull)),
        Labels = Some(Text).ToHashSet(StringComparer.OrdinalIgnoreCase),
        Parts = [.. Some(Part)],
        Counts = Some(Text).Distinct(StringComparer.Ordinal).ToDictionary(name => name, _ => Number(), StringComparer.Ordinal),
        Main = Pick(null, Part(), Part()),
        Spare = Pick(null, Part(), Part()),
        Pet = Pick<Animal?>(null, new Dog(Number(), Number()), new Puppy(Number(), Number()), new Bird(Number(), Number())),
        Body = Pick(Text(), $" {Text()}\t", $"{Text()}, {Text()}"),
        Marks = Marks(),
        NamedMarks = Marks(),
        Team = new TeamId(Number()),
        Room = new RoomId(Number()),
    };

    private void DropMembers(JsonNode? node)
    {
        foreach (var element in node as JsonArray ?? []) DropMembers(element);
        foreach (var (name, value) in (node as JsonObject ?? []).ToList())
        {
            if (name != "$type" && random.Next(4) == 0) node!.AsObject().Remove(name);
            else DropMembers(value);
        }
    }

    private T[] Some<T>(Func<T> one) => [.. Enumerable.Range(0, random.Next(4)).Select(_ => one())];

    private Part Part() => new(TextOrNull(), Number()) { Sizes = [.. Some(Number)] };

    private int Number() => random.Next(-1, 4);

    // The last one has no name.
    private State State() => (State)random.Next(4);

    // The bit 4 has no name.
    private Marks Marks() => (Marks)Pick(0, 1, 2, 3, 6, 10, 11);

    private string Text() => Pick("", "ann", "Ann", "ANN", "anna", "bob", "Änn", "änn", "42", "a\"_");

    private string? TextOrNull() => Pick(null, Text(), Text());

    private decimal Price() => Pick(-0.5m, 0, 1.5m, 1.50m, 2, 10, 1.5000000000000000000001m);

    private Guid Id() => Pick(Guid.Empty, Guid.AllBitsSet, new Guid(1, 0, 0, new byte[8]), new Guid(256, -1, 0, new byte[8]));

    private DateTimeOffset Time() =>
        Pick(Noon, Noon.AddTicks(1), Noon.AddSeconds(0.5), Noon.AddHours(11), Noon.AddDays(-1)).ToOffset(TimeSpan.FromHours(Number()));

    private sealed class Rebinding(ParameterExpression ticket) : ExpressionVisitor
    {
        protected override Expression VisitParameter(ParameterExpression node) => node.Type == ticket.Type ? ticket : node;
    }
}
