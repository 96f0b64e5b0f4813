using System.Text.Json.Nodes;
using GossipCluster.Documents.Data;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Core.Data.Types;

internal enum ListVerb
{
    Append,
    Insert,
    Remove,
    Move,
    Note,
    Retitle,
    Count,
    Tag,
    Untag,
    Reset,
}

/// <summary>One write of a <see cref="ListWorkload"/>.</summary>
/// <param name="Verb">What it does.</param>
/// <param name="Id">The element that it changes, or the first that it adds.</param>
/// <param name="Mark">Shows in the element that the write has taken effect.</param>
/// <param name="Operation">The request.</param>
internal sealed record ListWrite(ListVerb Verb, int Id, long Mark, Operation Operation);

/// <summary>Random writes to the list l of one document. Each element and each write leaves a trace of its own.</summary>
/// <param name="random">Chooses the writes.</param>
/// <param name="resets">True to also set the list and delete the document. Otherwise each write creates it by the same default.</param>
/// <param name="mutant">A wrong way to change an element.</param>
internal sealed class ListWorkload(Random random, bool resets, DocumentMutant mutant)
{
    public const int InitialCount = 3;

    // Each increment of an element is half of another power of four, so that a sum shows which increments it contains, and how often.
    private const int AmountsMax = 30;

    private readonly bool _replacesWhole = resets && random.Next(2) == 0;
    private int _lastId = InitialCount;

    public bool Resets => resets;

    public List<ListWrite> Writes { get; } = [];

    public static List<JsonNode> ElementsOf(JsonNode? document) => [.. document?["l"]?.AsArray().OfType<JsonNode>() ?? []];

    public static int IdOf(JsonNode element) => (int)element["id"]!;

    /// <summary>The write of a client that has read this document.</summary>
    public ListWrite Next(JsonNode? read)
    {
        var isReset = resets && (read is null || random.Next(8) == 0);
        var write = isReset ? new ListWrite(ListVerb.Reset, _lastId + 1, Mark: 0, Reset(read)) : Change(read);
        Writes.Add(write);
        return write;
    }

    private static string TextOf(int id) => $"{{'id':{id},'n':0,'s':['first','second'],'t':{{'of':{id}}}}}";

    private static string MatchOf(int id) => $"{{'id':{id}}}";

    private static DocumentStep SetAll(IEnumerable<JsonNode> elements) => Set($"[{string.Join(',', elements.Select(Compact))}]");

    private static string Compact(JsonNode element) => element.ToJsonString();

    private Operation Reset(JsonNode? read)
    {
        var list = $"[{NewElement()},{NewElement()}]";
        return random.Next(read is null ? 2 : 5) switch
        {
            0 when _replacesWhole => new EditDocument(Whole($"{{'a':'x','l':{list}}}")),
            0 or 1 => Put($"{{'a':'x','l':{list}}}"),
            2 => Operation.Delete.Instance,
            _ => Edit("/l", Set(list)),
        };
    }

    private ListWrite Change(JsonNode? read)
    {
        var initial = Initial();
        var elements = ElementsOf(read ?? JsonNode.Parse(initial.Replace('\'', '"')));
        var verb = elements.Count == 0 ? ListVerb.Append : (ListVerb)random.Next((int)ListVerb.Reset);
        if (random.Next(30) < elements.Count) verb = ListVerb.Remove;

        var id = verb <= ListVerb.Insert ? _lastId + 1 : IdOf(elements[random.Next(elements.Count)]);
        var mark = verb == ListVerb.Count ? NextAmount(id) : Writes.Count;
        var root = Enter(("l", WrongStep(verb, id, mark, elements) ?? StepOf(verb, id, mark, elements)));
        var edit = new EditDocument(resets ? root : Default(initial, root));

        // A remove succeeds even if its node lacks the element. With a guard, success shows that it has found the element.
        if (verb == ListVerb.Remove && id > InitialCount) edit = edit with { IsLocal = true, Expect = [Present($"/l/~={MatchOf(id)}")] };
        return new ListWrite(verb, id, mark, edit);
    }

    private DocumentStep StepOf(ListVerb verb, int id, long mark, List<JsonNode> elements)
    {
        var index = elements.FindIndex(each => IdOf(each) == id);
        var element = mutant == DocumentMutant.NamesByIndex ? $"/~={{}}#{index + 1}" : $"/~={MatchOf(id)}";
        var anchor = random.Next(-1, elements.Count) is >= 0 and var other ? MatchOf(IdOf(elements[other])) : null;
        return verb switch
        {
            ListVerb.Append => random.Next(3) == 0 ? Append(NewElement(), NewElement()) : Append(NewElement()),
            ListVerb.Insert => Arrange(Insert(NewElement(), anchor)),
            ListVerb.Remove => Edit(element, Remove).Root,
            ListVerb.Move => Arrange(Move(MatchOf(id), anchor)),
            ListVerb.Note => Edit($"{element}/m{mark}", Set("true")).Root,
            ListVerb.Retitle when random.Next(2) == 0 => Edit($"{element}/t", Set($"{{'by':{mark},'of':{id}}}")).Root,
            ListVerb.Retitle => Edit($"{element}/t/by", Set($"{mark}")).Root,
            ListVerb.Count => Edit($"{element}/n", Increment(mark * .5m)).Root,
            ListVerb.Tag => Edit($"{element}/s", Append($"{mark}")).Root,
            _ => Edit($"{element}/s/~='first'", Remove).Root,
        };
    }

    private DocumentStep? WrongStep(ListVerb verb, int id, long mark, List<JsonNode> elements)
    {
        if ((mutant, verb) is (DocumentMutant.ReordersByRewriting, ListVerb.Move))
            return SetAll(elements.OrderBy(each => IdOf(each) != id));
        if ((mutant, verb) is not (DocumentMutant.RewritesArray or DocumentMutant.ReplacesElement, ListVerb.Note)) return null;

        var element = elements.Find(each => IdOf(each) == id)!;
        element[$"m{mark}"] = true;
        if (mutant == DocumentMutant.RewritesArray) return SetAll(elements);
        return new DocumentStep.OnElements([new(Selector(MatchOf(id)), Remove)]) { Placements = [Insert(Compact(element), MatchOf(id))] };
    }

    /// <summary>Elements are named by their text. So a text that differs in each default names them by their version.</summary>
    private string Initial()
    {
        var version = mutant == DocumentMutant.NamesByVersion ? $"'version':{Writes.Count}," : string.Empty;
        var elements = Enumerable.Range(1, InitialCount).Select(id => TextOf(id).Insert(1, version));
        return $"{{'a':'x','l':[{string.Join(',', elements)}]}}";
    }

    private string NewElement()
    {
        _lastId++;
        return TextOf(_lastId);
    }

    private long NextAmount(int id)
    {
        var count = Writes.Count(write => write.Verb == ListVerb.Count && write.Id == id);
        return count < AmountsMax ? 1L << (2 * count) : 0;
    }
}
