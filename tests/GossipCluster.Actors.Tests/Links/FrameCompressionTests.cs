using System.Security.Cryptography;
using GossipCluster.Actors.Links;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Tests.Links;

public sealed class FrameCompressionTests
{
    private static readonly byte[] Repetitive = [2, .. Enumerable.Range(0, 9999).Select(i => (byte)(i % 50))];

    [Fact]
    public void A_repetitive_frame_shrinks_and_is_restored()
    {
        var sent = FrameCompression.Compress(Repetitive, new WireWriter());

        Assert.InRange(sent.Length, 1, Repetitive.Length / 10);
        Assert.Equal(Repetitive, FrameCompression.Expand(sent)!.Memory.ToArray());
    }

    [Fact]
    public void A_frame_that_would_grow_is_sent_as_it_is()
    {
        byte[] frame = [2, .. RandomNumberGenerator.GetBytes(5000)];

        Assert.Equal(frame, FrameCompression.Compress(frame, new WireWriter()).ToArray());
        Assert.Null(FrameCompression.Expand(frame));
    }

    [Fact]
    public void A_frame_that_is_cut_off_or_states_another_size_is_refused()
    {
        var sent = FrameCompression.Compress(Repetitive, new WireWriter()).ToArray();

        Assert.All(Enumerable.Range(0, sent.Length), length => Assert.Null(FrameCompression.Expand(sent.AsSpan(0, length))));
        Assert.All([0, 500, 10_001, int.MaxValue], size =>
        {
            var wrong = new WireWriter();
            wrong.WriteByte(sent[0]);
            wrong.WriteCount(size);
            wrong.WriteBytes(sent.AsSpan(3));
            Assert.Null(FrameCompression.Expand(wrong.Written));
        });
    }
}
