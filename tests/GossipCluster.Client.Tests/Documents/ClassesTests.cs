using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client.Tests.Documents;

public sealed class ReflectedClassesTests() : ClassesTests(Resolver)
{
    private static readonly DefaultJsonTypeInfoResolver Resolver = new();

    [Fact]
    public void An_anonymous_object_is_written_with_the_discriminators_of_its_members() => Assert.Equal(
        """{"a":{"kind":"dog","tricks":1},"b":[{"kind":"dog","tricks":2}]}""",
        Json().Write(new { A = new Dog(1), B = new object[] { new Dog(2) } }).ToJsonString());
}

public sealed class GeneratedClassesTests() : ClassesTests(ClassesJson.Default);

public sealed class ReflectedPagesTests() : ClassesTests(new DefaultJsonTypeInfoResolver(), readsPages: true);

public sealed class GeneratedPagesTests() : ClassesTests(ClassesJson.Default, readsPages: true);

/// <summary>A document gives the same object, whether it is read alone or in a page.</summary>
public abstract class ClassesTests(IJsonTypeInfoResolver resolver, bool readsPages = false)
{
    [Fact]
    public void A_subclass_is_read_as_itself_and_as_each_of_its_bases()
    {
        var json = Json(options => options.UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow);
        var stored = Stored(json, new Dog(3));

        Assert.Equal(new Dog(3), json.Read<Animal>(stored, "k"));
        Assert.Equal(new Dog(3), json.Read<Pet>(stored, "k"));
        Assert.Equal(new Dog(3), json.Read<Dog>(stored, "k"));
        Assert.Equal([new Dog(1), new Cat(9)], Back(json, new Box<List<Pet>>([new Dog(1), new Cat(9)])).Value);
    }

    [Fact]
    public void A_subclass_that_was_stored_without_a_discriminator_is_read_as_itself()
    {
        Assert.Equal(new Dog(3), Read<Dog>("""{"tricks":3}"""));
        Assert.Matches("'kind'.*put it again", Assert.Throws<JsonException>(() => Read<Animal>("""{"tricks":3}""")).Message);
    }

    [Fact]
    public void A_subclass_whose_members_would_be_dropped_is_refused() => Assert.Matches(
        "Parcel at '/value/1'.*Grams.*JsonDerivedType",
        Assert.Throws<NotSupportedException>(() => Json().Write(new Box<Letter[]>([new Letter("a"), new Parcel("b", 5)]))).Message);

    [Fact]
    public void An_interface_can_be_written_and_its_read_names_the_cure() => Assert.Matches(
        "'/value'.*JsonDerivedType", Assert.Throws<JsonException>(() => Back(Json(), new Box<IAddressed>(new Letter("a")))).Message);

    [Theory]
    [InlineData(JsonObjectCreationHandling.Replace)]
    [InlineData(JsonObjectCreationHandling.Populate)]
    public void Members_without_a_public_setter_come_back(JsonObjectCreationHandling handling)
    {
        var account = new Account("ann") { Tags = { "b" }, Days = { 2 }, Limits = { [1] = 2 }, Shelf = { Stock = 3 }, Labels = { "y" } };
        account.Pay(5);
        account.Pay(6);

        var read = Back(Json(options => options.PreferredObjectCreationHandling = handling), account);

        Assert.Equal(Json().Write(account).ToJsonString(), Json().Write(read).ToJsonString());
        Assert.Equal([5, 6], read.Payments);
    }

    [Fact]
    public void A_static_collection_is_never_filled()
    {
        Assert.Equal(["b"], Read<Account>("""{"roles":["b"],"tags":null}""").Roles);
        Assert.Equal(["user"], new Account("ann").Roles);
    }

    [Fact]
    public void Computed_members_are_computed_again()
    {
        var read = Read<Invoice>("""{"prices":[2,3],"total":1,"count":7,"text":"old","day":"2020-01-01T00:00:00","notes":["n"]}""");

        Assert.Equal((5, 2, "2+3", 2020, 19), (read.Total, read.Count, read.Text, read.Day.Year, read.Tax));
        Assert.Equal(["n"], Back(Json(), read with { Prices = [1] }).Notes);
    }

    [Fact]
    public void State_that_cannot_be_restored_is_refused()
    {
        var wallet = new Wallet();
        wallet.Add(150);

        Assert.Matches("Wallet.Euros.*setter", Assert.Throws<NotSupportedException>(() => Json().Write(wallet)).Message);
    }

    [Fact]
    public void A_view_is_filled_whatever_its_field_is_called_unless_another_member_stores_that()
    {
        var read = Read<Wallet>("""{"entries":[1,2],"files":[{}]}""");

        Assert.Equal((3, 0), (read.Sum, read.Files.Count));
    }

    [Fact]
    public void An_edit_does_not_take_private_state_for_a_stale_computed_member() => Assert.Equal(
        "sum", Assert.Single(Json().ClassOf(typeof(Wallet)).Recomputed, member => member.Name is "sum" or "euros").Name);

    [Fact]
    public void An_immutable_array_without_a_value_is_named() => Assert.Matches(
        "'value' of Box", Assert.Throws<InvalidOperationException>(() => Json().Write(new Box<ImmutableArray<int>>(default))).Message);

    [Fact]
    public void A_member_that_remembers_an_argument_is_not_computed_again()
    {
        var debt = Back(Json(), new Debt(100, 0) with { Total = 80, Paid = 50 });

        Assert.Equal((30, 100), (debt.Open, debt.FirstTotal));
        Assert.Equal(500, Back(Json(), new Offer(5) { Price = 4 }).FirstCents);
    }

    [Theory]
    [InlineData(typeof(Debt), "open")]
    [InlineData(typeof(Offer), "isOver")]
    public void An_edit_corrects_only_what_follows_from_stored_members(Type type, string name) =>
        Assert.Equal(name, Assert.Single(Json().ClassOf(type).Recomputed).Name);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_options_decide_about_the_fields_of_a_class(bool includes) =>
        Assert.Equal(includes, Json(options => options.IncludeFields = includes).Write(new Offer(1)).ContainsKey("password"));

    [Fact]
    public void Elements_that_were_never_readable_do_not_stop_a_read_but_are_not_stored_again()
    {
        var offer = Read<Offer>("""{"events":[{}]}""");
        offer.Events.Add(new Letter("a"));

        Assert.Matches("Offer.Events.*JsonIgnore", Assert.Throws<NotSupportedException>(() => Json().Write(offer)).Message);
    }

    [Fact]
    public void Structs_and_tuples_come_back()
    {
        var box = new Box<(Point, Point?)>((new Point(1, 2), new Point(3, 4)));

        Assert.Equal(box, Back(Json(), box));
    }

    [Fact]
    public void Collections_keep_their_order_and_comparer()
    {
        const string stored = """
            {"stack":[3,2,1],"stacks":[[2,1]],"names":["a"],"counts":{"a":1},"fixed":{"a":1},"letters":[{"to":"b"},{"to":"a"}],
            "set":["a"],"view":["a"],"map":{"a":"b"},"frozen":["a"],"array":[1],"queue":[1,2],"any":{"a":1}}
            """;

        var read = Read<Assortment>(stored);

        Assert.Equal(stored.ReplaceLineEndings(string.Empty), Json().Write(read).ToJsonString());
        Assert.True(read.Names.Contains("A") && read.Counts.ContainsKey("A") && read.Fixed.ContainsKey("A"));
    }

    [Fact]
    public void An_ignored_default_is_written_if_the_initializer_differs()
    {
        var json = Json(options => options.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault);

        Assert.Equal("""{"stock":0,"unit":null}""", json.Write(new Shelf { Stock = 0, Unit = null }).ToJsonString());
    }

    [Fact]
    public void A_missing_init_member_keeps_its_initializer() => Assert.Equal("kg", Read<Shelf>("{}").Unit);

    [Fact]
    public void Only_constants_are_defaults() => Assert.Equal(
        ["size=5", "state=open"], Json().ConstantsOf(typeof(Ticket)).Select(constant => $"{constant.Key}={constant.Value}"));

    [Fact]
    public void Preserved_references_come_back_and_are_not_edited()
    {
        var json = Json(options => options.ReferenceHandler = ReferenceHandler.Preserve);
        var root = new Folder { Parent = new Folder() };
        root.Children = [root.Parent, root];

        var read = Back(json, root);

        Assert.Equal([read.Parent!, read], read.Children);
        Assert.Matches("/children.*JsonIgnore", Assert.Throws<NotSupportedException>(() => json.WriteForEdit(read)).Message);
        Assert.Equal("""{"parent":null,"children":[]}""", json.Write(new Folder()).ToJsonString());
        Assert.Single(json.Read<Folder>(JsonElement.Parse("""{"$id":"1","children":{"$id":"2","$values":[{"$id":"1"}]}}"""), "k").Children);
    }

    [Fact]
    public void A_cycle_is_refused_with_its_members()
    {
        var root = new Folder();
        root.Children.Add(new Folder { Parent = root });

        Assert.Matches("Folder.Children.Parent is a cycle.*JsonIgnore", Assert.Throws<JsonException>(() => Json().Write(root)).Message);
    }

    private protected DocumentJson Json(Action<JsonSerializerOptions>? adjust = null)
    {
        var options = new JsonSerializerOptions(JsonSerializerDefaults.Web) { TypeInfoResolver = resolver };
        adjust?.Invoke(options);
        return DocumentJson.Of(options);
    }

    private static JsonElement Stored<T>(DocumentJson json, T value) =>
        JsonElement.Parse(StoredReferences.InStoredOrder(json.Write(value))!.ToJsonString());

    private T Back<T>(DocumentJson json, T value) => Read<T>(json, Stored(json, value));

    private T Read<T>(string stored) => Read<T>(Json(), JsonElement.Parse(stored));

    private T Read<T>(DocumentJson json, JsonElement stored) =>
        readsPages && json.TryReadAll<T>([new("j", stored), new("k", stored)]) is [_, var second] ? second : json.Read<T>(stored, "k");
}
