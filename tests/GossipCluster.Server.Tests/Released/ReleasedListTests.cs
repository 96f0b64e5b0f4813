namespace GossipCluster.Node.Tests.Released;

public sealed class ReleasedListTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public ReleasedListTests() => File.WriteAllText(_file, "kept\r\nold\r\n");

    [Fact]
    public void A_renamed_line_is_reported_as_gone_and_as_new() =>
        Assert.Equal(["gone: old", "new: fresh"], new ReleasedList(_file).Compare(["kept", "fresh"], records: false));

    [Fact]
    public void Recording_adds_lines_in_order_and_removes_none()
    {
        var differences = new ReleasedList(_file).Compare(["kept", "fresh"], records: true);

        Assert.Equal(["gone: old"], differences);
        Assert.Equal("fresh\nkept\nold\n", File.ReadAllText(_file));
    }

    public void Dispose() => File.Delete(_file);
}
