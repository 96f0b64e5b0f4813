using System.Buffers.Text;
using System.Net;
using System.Text;
using GossipCluster.Client;
using GossipCluster.Client.Queries;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Offline.Queries;

/// <summary>The order of a query. The <i>position</i> of a document has one value for each part, and the last part is the key.</summary>
internal sealed class ResultOrder : IComparer<byte[][]>
{
    // Begins the name in a cursor. Those of release 0.6 lack it: see OlderCursor.
    private const string Form = "2:";

    private readonly SortPart[] _parts;
    private readonly Operand[] _operands;
    private readonly byte[][] _defaults;
    private readonly string _name;
    private readonly string _olderName;

    public ResultOrder(Search search)
    {
        // An index that is read backwards also has its keys backwards.
        var byKey = new SortPart(Subject.Key, Descends: search.Order is [{ Descends: true }, ..]);
        _parts = [.. search.Order.Append(byKey).DistinctBy(part => part.Subject)];
        _operands = [.. Subjects.Select(subject => subject.ToOperand())];
        _defaults = [.. Subjects.Zip(_operands, DefaultOf)];
        var order = string.Join(',', _parts.Select(QuerySyntax.TextOf));
        _name = Base64Url.EncodeToString(Encoding.UTF8.GetBytes(Form + order));
        _olderName = Base64Url.EncodeToString(Encoding.UTF8.GetBytes(order));

        byte[] DefaultOf(Subject subject, Operand operand) =>
            operand.ResultOf(Scalars.TextOf(search.Defaults.GetValueOrDefault(subject.Pointer)).ToArray());
    }

    public SortPart First => _parts[0];

    public IEnumerable<Subject> Subjects => _parts.Select(part => part.Subject);

    public byte[][] PositionOf(Candidate candidate)
    {
        var position = new byte[_parts.Length][];
        for (var i = 0; i < _parts.Length; i++)
        {
            var values = candidate.ValuesOf(_operands[i]);
            position[i] = Placed(i, (_parts[i].Descends ? values.Max(IndexValue.Ascending) : values.Min(IndexValue.Ascending))!);
        }

        return position;
    }

    /// <summary>As much of a position as an entry in the index of the first part tells.</summary>
    public byte[][] StartOf(byte[] value, string key) =>
        _parts.Length == 2 ? [Placed(0, value), Operand.OfKey.PrefixOf(key)] : [Placed(0, value)];

    /// <summary>Compares the parts that both positions have.</summary>
    public int Compare(byte[][]? x, byte[][]? y)
    {
        for (var i = 0; i < Math.Min(x!.Length, y!.Length); i++)
        {
            var order = x[i].SequenceCompareTo(y[i]);
            if (order != 0) return _parts[i].Descends ? -order : order;
        }

        return 0;
    }

    public string CursorOf(byte[][] position) => string.Join('.', position.Select(value => Base64Url.EncodeToString(value)).Prepend(_name));

    public byte[][] PositionOf(string cursor)
    {
        var fields = cursor.Split('.', _parts.Length + 1);
        if (fields.Length > _parts.Length && Array.TrueForAll(fields, text => Base64Url.IsValid(text)))
        {
            var values = Array.ConvertAll(fields[1..], text => Base64Url.DecodeFromChars(text));
            if (fields[0] == _name) return values;

            var upgraded = values.Select(OlderCursor.ValueOf).OfType<byte[]>().ToArray();
            if (fields[0] == _olderName && upgraded.Length == values.Length) return upgraded;
        }

        const string Sentence = "'after' must be the Next of a page that a device has returned for a query with the same order.";
        throw new GossipClusterException(Failure.Refused, Sentence) { Title = "bad-parameter", Status = HttpStatusCode.BadRequest };
    }

    private byte[] Placed(int part, byte[] value)
    {
        if (_parts[part].Subject == Subject.Key) return value;
        return IndexValue.Kept(value.SequenceEqual(IndexValue.Missing) ? _defaults[part] : value).ToArray();
    }
}
