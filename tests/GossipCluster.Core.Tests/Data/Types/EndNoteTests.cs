using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Tests.Data.Types;

public sealed class EndNoteTests
{
    private static readonly EndNote Note = new(Ring: 7, Taken: 10);

    [Theory]
    [InlineData(7, 10, true)]
    [InlineData(7, 11, true)]
    [InlineData(7, 9, false)]
    [InlineData(8, 10, false)]
    public void A_note_ends_only_rights_of_its_ring_and_only_once_the_last_sale_is_known(long ring, long taken, bool isEnded) =>
        Assert.Equal(isEnded, Note.Ends(new LimitAccount("a@1", taken, Granted: 20, Asked: 20), ring));
}
