using GossipCluster.Commands.Data;

namespace GossipCluster.Commands.Tests.Data;

public sealed class IndexNamesTests
{
    [Theory]
    [InlineData("/a", "$key", "/b")]
    [InlineData("/size(", "/inch\"", "/b)")]
    [InlineData("(/state,desc(/priority))", "unique(/tenant,lower(/email))", "/b")]
    [InlineData("""("/a),\",b",/c{)""", "/d")]
    [InlineData("""(/a) where {"/b":{"in":[1,"},"]},"lower(/c)":"\\"}""", "$key")]
    public void Only_commas_between_names_divide_them(params string[] names)
    {
        Assert.Equal(names, IndexNames.Split(string.Join(" , ", names)));
        Assert.Equal(string.Join(',', names), IndexNames.Join(names));
    }

    [Fact]
    public void A_bare_pointer_with_a_comma_takes_a_JSON_array()
    {
        Assert.Equal("""["/a,b","/c"]""", IndexNames.Join("/a,b", "/c"));
        Assert.Equal(["/a,b", "/c"], IndexNames.Split("""["/a,b","/c"]"""));
        Assert.Equal(ExitCode.Usage, Assert.Throws<CommandException>(() => IndexNames.Split("[/a]")).ExitCode);
    }
}
