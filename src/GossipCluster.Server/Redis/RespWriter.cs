using System.Buffers;
using System.Buffers.Text;
using System.Text;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>Writes replies in RESP2 or RESP3.</summary>
internal readonly struct RespWriter(ReplyBytes output, bool isResp3)
{
    public void Write(RedisReply reply)
    {
        switch (reply)
        {
            case RedisReply.Status status: Line('+', status.Text); break;
            case RedisReply.Failure failure: Line('-', failure.Text); break;
            case RedisReply.Whole whole: Line(':', whole.Value); break;
            case RedisReply.Real real when isResp3: Line(',', real.Text); break;
            case RedisReply.Real real: Write(RedisReply.Of(real.Text)); break;
            case RedisReply.Absent when isResp3: Line('_', string.Empty); break;
            case RedisReply.Absent absent: Line(absent.IsArray ? '*' : '$', -1); break;
            case RedisReply.Aggregate { Shape: ReplyShape.MapOfPairs } pairs when isResp3: Write(pairs.InResp3); break;
            case RedisReply.Aggregate many: Write(many.Items, isResp3 ? many.Shape : ReplyShape.List); break;
            case RedisReply.Bulk bulk: Sized('$', bulk.Bytes); break;
            case RedisReply.Resp3Value value when !isResp3: Write(value.InResp2); break;
            case RedisReply.Resp3Value { Type: Resp3Type.Verbatim } text: Sized((char)text.Type, text.Bytes); break;
            case RedisReply.Resp3Value value:
                output.Write([(byte)value.Type]);
                output.Append(value.Bytes);
                output.Write("\r\n"u8);
                break;
        }
    }

    private void Sized(char kind, ReadOnlyMemory<byte> bytes)
    {
        Line(kind, bytes.Length);
        output.Append(bytes);
        output.Write("\r\n"u8);
    }

    private void Write(IReadOnlyList<RedisReply> items, ReplyShape shape)
    {
        var kind = shape switch { ReplyShape.Set => '~', ReplyShape.Map => '%', ReplyShape.Push => '>', _ => '*' };
        Line(kind, shape is ReplyShape.Map or ReplyShape.Pairs ? items.Count / 2 : items.Count);
        for (var i = 0; i < items.Count; i++)
        {
            if (shape == ReplyShape.Pairs && i % 2 == 0) Line('*', 2);
            Write(items[i]);
        }
    }

    // An error can repeat what the client sent. A line break in it would look like the next reply.
    private void Line(char kind, string text)
    {
        var line = output.GetSpan(Encoding.UTF8.GetMaxByteCount(text.Length) + 3);
        End(line, kind, Encoding.UTF8.GetBytes(text.ReplaceLineEndings(" "), line[1..]));
    }

    private void Line(char kind, long number)
    {
        var line = output.GetSpan(24);
        _ = Utf8Formatter.TryFormat(number, line[1..], out var length);
        End(line, kind, length);
    }

    private void End(Span<byte> line, char kind, int length)
    {
        line[0] = (byte)kind;
        "\r\n"u8.CopyTo(line[(1 + length)..]);
        output.Advance(length + 3);
    }
}
