using System.Drawing;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client.Tests.Documents;

public sealed partial class ClassLogicTests
{
    private static readonly DocumentJson Reflected =
        DocumentJson.Of(new JsonSerializerOptions(JsonSerializerDefaults.Web) { TypeInfoResolver = new DefaultJsonTypeInfoResolver() });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Setters_leave_the_stored_values(bool generated)
    {
        var read = Back(new Volume { Max = 10, Level = 5, Alarm = 4, Title = "a" }, generated);

        Assert.Equal((10, 5, 4, 1), (read.Max, read.Level, read.Alarm, read.Revision));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Setters_hash_and_append_once(bool generated)
    {
        var read = Back(new Account { Password = "pw", State = "open", Roles = ["admin"] }, generated);

        Assert.Equal("hash:pw", read.Password);
        Assert.Equal(["open"], read.History);
        Assert.Equal(["open"], read.Log);
        Assert.Equal(["user", "admin"], read.Roles);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_setters_of_a_struct_leave_the_stored_values(bool generated) =>
        Assert.Equal(5, Back(new Dial { Max = 10, Level = 5 }, generated).Level);

    [Fact]
    public void A_setter_that_converts_without_a_field_is_refused() =>
        Assert.Matches("Vault.Pin.*converts the value again", Assert.Throws<JsonException>(() => Back(new Vault { Pin = "1" })).Message);

    [Fact]
    public void A_setter_still_refuses_a_wrong_value() => Assert.Throws<ArgumentOutOfRangeException>(
        () => Reflected.Read<Volume>(JsonElement.Parse("""{"alarm":4}"""), "k"));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_constructor_converts_once(bool generated) => Assert.Equal("hash:pw", Back(new Login("a", "pw"), generated).Password);

    [Fact]
    public void A_constructor_still_normalizes() =>
        Assert.Equal("A", Reflected.Read<Login>(JsonElement.Parse("""{"name":"a"}"""), "k").Name);

    [Fact]
    public void A_collection_is_refused_only_if_it_loses_something()
    {
        Assert.Matches("'/value'.*Title.*JsonIgnore", Refusal(new Chapter { Title = "a" }));
        Assert.Matches("'/value'.*Authors", Refusal(new Chapter { Authors = { "a" } }));
        Assert.Matches("'/value'.*Page", Refusal(new Chapter { Page = 1 }));
        Assert.Matches("'/value'.*order.*list", Refusal(new OrderedDictionary<int, int> { [2] = 0, [1] = 0 }));
        Assert.Single(Back(new Box<Chapter>([1])).Value);
        Assert.Equal([1, 2], Back(new Box<OrderedDictionary<int, int>>(new() { [1] = 0, [2] = 0 })).Value.Keys);
    }

    [Fact]
    public void A_type_of_the_framework_needs_a_converter()
    {
        Assert.Matches("'/value'.*BigInteger needs a converter", Refusal(new BigInteger(4)));
        Assert.Matches("'/value'.*Color needs a converter", Refusal(Color.Red));
        Assert.Matches("'/value'.*PriorityQueue.* needs a converter", Refusal(new PriorityQueue<int, int>([(1, 1)])));
    }

    private static string Refusal<T>(T value) => Assert.Throws<NotSupportedException>(() => Back(new Box<T>(value))).Message;

    private static T Back<T>(T value, bool generated = false)
    {
        var json = generated ? DocumentJson.Of(LogicJson.Default) : Reflected;
        return json.Read<T>(JsonElement.Parse(StoredReferences.InStoredOrder(json.Write(value))!.ToJsonString()), "k");
    }

    internal sealed class Volume
    {
        public int Max { get; set; }

        public int Level { get; set => field = Math.Min(value, Max); }

        public int Alarm { get; set => field = value <= Level ? value : throw new ArgumentOutOfRangeException(nameof(value)); }

        public int Revision { get; private set; }

        public string? Title { get; set => (field, Revision) = (value, Revision + 1); }
    }

    internal sealed class Login(string name, string password)
    {
        public string Name { get; } = name.ToUpperInvariant();

        public string Password { get; } = "hash:" + password;
    }

    private sealed class Chapter : List<int>
    {
        public int Page;

        public string? Title { get; set; }

        public List<string> Authors { get; } = [];
    }

    internal sealed class Account
    {
        public string? Password { get; set => field = "hash:" + value; }

        public List<string> History { get; set; } = [];

        public List<string> Log { get; } = [];

        public List<string> Roles { get; set => field.AddRange(value); } = ["user"];

        public string State
        {
            get;
            set
            {
                field = value;
                History.Add(value);
                Log.Add(value);
            }
        } = "new";
    }

    internal record struct Dial
    {
        public int Max { get; set; }

        public int Level { get; set => field = Math.Min(value, Max); }
    }

    private sealed class Vault
    {
        private readonly string[] _values = [""];

        public string Pin { get => _values[0]; set => _values[0] = "hash:" + value; }
    }

    [JsonSerializable(typeof(Volume))]
    [JsonSerializable(typeof(Login))]
    [JsonSerializable(typeof(Account))]
    [JsonSerializable(typeof(Dial))]
    private sealed partial class LogicJson : JsonSerializerContext;
}
