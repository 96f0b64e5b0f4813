namespace GossipCluster.Client.Tests.DataTypes;

public sealed class OperationTests
{
    [Fact]
    public void Operations_have_the_JSON_form_of_the_HTTP_API()
    {
        Assert.Equal("""{"increment":-3}""", Json(Operation.Increment(-3)));
        Assert.Equal("""{"add_all":["milk","tea"]}""", Json(Operation.Add("milk", "tea")));
        Assert.Equal("""{"remove_all":["milk"]}""", Json(Operation.Remove("milk")));
        Assert.Equal("""{"add_all":["a"],"remove_all":["b"]}""", Json(Operation.Add("a").Remove("b")));
        Assert.Equal("""{"assign":"Ünï \"x\""}""", Json(Operation.Assign("Ünï \"x\"")));
        Assert.Equal("\"enable\"", Json(Operation.Enable));
    }

    [Fact]
    public void Field_changes_become_one_operation()
    {
        var change = Operation.Map()
            .Counter("visits").Register("name", "Alice").Flag("seen", enabled: false)
            .Map("inner", Operation.Map().Set("tags", Operation.Add("new")))
            .RemoveField("old_counter");

        Assert.Equal(
            """{"update":{"visits_counter":{"increment":1},"name_register":{"assign":"Alice"},"seen_flag":"disable","inner_map":{"update":{"tags_set":{"add_all":["new"]}}}},"remove":["old_counter"]}""",
            Json(change));
    }

    private static string Json(Operation operation) => operation.ToString();
}
