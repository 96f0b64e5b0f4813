using GossipCluster.Cli.DataTypes;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.Tests.DataTypes;

public sealed class ValueFormTests
{
    [Fact]
    public void Every_data_type_has_a_form_and_a_command()
    {
        var names = Enum.GetNames<DataType>().Select(name => name.ToLowerInvariant()).ToList();

        Assert.All(names, name => Assert.NotNull(ValueForm.Find(name)));
        Assert.Equivalent(names, GossipCluster.Commands.Data.DataTypes.Names.ToList(), strict: true);
    }
}
