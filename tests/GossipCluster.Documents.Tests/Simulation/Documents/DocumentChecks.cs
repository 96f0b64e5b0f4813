using System.Text;
using System.Text.Json.Nodes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Data;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Documents;

/// <summary>Compares the documents of a <see cref="DocumentRun"/> with what its clients have written.</summary>
internal sealed class DocumentChecks(Simulation world)
{
    public const string Husk = "is a husk";

    public static readonly Promise AreWhole = new("objects have the members of their creation", _ => true);
    public static readonly Promise CountOnce = new("increments and appends count once", _ => true);
    public static readonly Promise EditsStay = new("edits that nobody replaced stay", _ => false);
    public static readonly Promise LastWritesShow = new("a write that has seen all others shows", _ => false);
    public static readonly Promise RemovesHold = new("removed elements do not return", _ => false);
    public static readonly Promise LeaveNothing = new("deleted documents have no items", _ => true);

    private const long PowersOfFour = 0x5555_5555_5555_5555;

    private readonly HashSet<string> _checked = new(StringComparer.Ordinal);

    /// <summary>For the answer to a read, and for the copy of any node at any time.</summary>
    public void CheckValue(Key key, DataValue? value)
    {
        var text = Simulation.Render(value);
        if (!_checked.Add(text)) return;

        var document = DocumentSteps.NodeOf(value);
        world.Checks.That(AreWhole, !DocumentSteps.HasHusk(document), $"{key} {Husk}: {text}");
        for (var inner = document; inner is JsonObject; inner = inner["o"])
        {
            var elements = ElementsOf(inner);
            var isOnce = ((long)inner["n"]! & ~PowersOfFour) == 0 && elements.ToHashSet(StringComparer.Ordinal).Count == elements.Count;
            world.Checks.That(CountOnce, isOnce, $"{key} counts a write twice: {text}");
        }
    }

    /// <summary>Call it when all copies are equal.</summary>
    public void CheckEnd(Key key)
    {
        var value = world.PrimaryOf(key).Read(key);
        CheckValue(key, value);
        if (world.Expires(key)) return;

        var document = DocumentSteps.NodeOf(value);
        CheckLastWrite(key, document);
        foreach (var attempts in world.Ops.Where(op => op.Key == key).GroupBy(op => op.Repeats ?? op))
        {
            var root = (attempts.Key.Operation as EditDocument)?.Root;
            if (root is DocumentStep.Default { Then: DocumentStep.Enter added }) CheckCart(document, added, [.. attempts]);
            if (root is DocumentStep.Enter { Members: [{ Step: DocumentStep.Append } append] }) CheckAppend(key, document, append);
        }
    }

    /// <summary>Deletes the documents while another primary edits them. When all is settled, no node may have an item.</summary>
    public void DeleteAll(IReadOnlyList<Key> keys, DocumentStep edit)
    {
        foreach (var key in keys)
        {
            var primaries = world.Nodes.Where(node => node.Protocols[world.PartitionOf(key)].IsPrimary).ToList();
            ClientOp[] ops =
            [
                world.Write(primaries[0], key, DataType.Document, Operation.Delete.Instance),
                world.Write(primaries[^1], key, DataType.Document, new EditDocument(edit)),
            ];
            world.AdvanceUntil(() => Array.TrueForAll(ops, op => op.Reply is not null));
        }

        world.SettleWhile(HasKeys, world.Plan.RetryWindow ?? TimeSpan.FromDays(1));
        foreach (var node in world.Nodes) world.Checks.That(LeaveNothing, !HasKeys(node), $"{node.Name} keeps items of a deleted document");
    }

    private static bool HasKeys(SimNode node) => node.Protocols.Any(protocol => protocol.Replica.KeyCount > 0);

    private static List<string> ElementsOf(JsonNode inner) => [.. inner["l"]!.AsArray().Select(element => element!.ToJsonString())];

    private static bool HasEffect(JsonNode? value, DocumentStep step) => step switch
    {
        DocumentStep.Default given => HasEffect(value, given.Then!),
        DocumentStep.Set set => JsonNode.DeepEquals(value, JsonNode.Parse(set.Json.Span)),
        DocumentStep.Increment increment => ((long?)value & (long)increment.By) == increment.By,
        DocumentStep.Append append =>
            value is JsonArray array && array.Any(element => HasEffect(element, new DocumentStep.Set(append.Elements[0]))),
        DocumentStep.OnMembers inner => value is JsonObject found
            && (step is not DocumentStep.SetObject || found.Count == inner.Members.Count)
            && inner.Members.All(member => HasEffect(found[Encoding.UTF8.GetString(member.Name.Span)], member.Step)),
        _ => value is null,
    };

    /// <summary>If the last write of a client has seen all earlier writes, no sweep or merge may undo it.</summary>
    private void CheckLastWrite(Key key, JsonNode? document)
    {
        var oracle = world.Oracles[world.PartitionOf(key)];
        var writes = WritesOf(key);
        if (writes.LastOrDefault(write => write.Op is not null) is not { Attempt: { } attempt } last) return;

        // An attempt that did not learn its outcome has no known write, and may have come later.
        var attempts = world.Ops.Where(op => op.Key == key).SelectMany(op => op.Attempts);
        var hasUnknown = attempts.Any(other => other.MayBeApplied && !other.IsCommitted);
        var others = writes.Where(write => write != last && (write.Op is not null || hasUnknown));
        if (!others.All(write => write.IsIn(attempt.Before, oracle))) return;

        var shows = HasEffect(document, (attempt.Op.Operation as EditDocument)?.Root ?? DocumentSteps.Remove);
        if (world.Checks.Excuses(LastWritesShow, !shows && HasLostWrite(key))) return;
        world.Checks.That(LastWritesShow, shows, $"{key} does not show op {attempt.Op.Number}: {document?.ToJsonString()}");
    }

    private void CheckCart(JsonNode? cart, DocumentStep.Enter added, List<ClientOp> attempts)
    {
        if (attempts.Find(op => op.IsAcknowledged) is not { } acknowledged) return;

        var isThere = HasEffect(cart, added);
        var ownName = added.Members[^1].Name;
        var isLost = WritesOf(DocumentRun.Cart).Where(write => write.HadNoCopy).SelectMany(write => write.Items)
            .Any(item => item.MakesKeyExist || DocumentPath.PlaceOf(item.Path).EndsWith(ownName.Span));
        if (world.Checks.Excuses(EditsStay, !isThere && isLost)) return;
        world.Checks.That(EditsStay, isThere, $"the cart lacks op {acknowledged.Number}: {cart?.ToJsonString()}");
    }

    /// <summary>An element is gone if a client has superseded any attempt of its append. It stays if none was superseded.</summary>
    private void CheckAppend(Key key, JsonNode? document, MemberStep append)
    {
        var oracle = world.Oracles[world.PartitionOf(key)];
        var clock = world.PrimaryOf(key).Clock;
        var text = DocumentText.ArrayOf(((DocumentStep.Append)append.Step).Elements);
        var items = oracle.WritesOf(key, clock).SelectMany(write => write.Items)
            .Where(item => item.Path is [_, ItemPath.Field, _, _, _, ItemPath.Element, ..] && item.Payload.AsSpan().EndsWith(text))
            .ToList();
        if (items.Count == 0 || document is null) return;

        var killers = items.SelectMany(item => oracle.KillersOf(item.Dot, clock)).ToList();
        var isThere = HasEffect(document["l"], append.Step);
        if (killers.Count == 0) world.Checks.That(EditsStay, isThere, $"{key} lacks the append {items[0].Dot}");
        else if (killers.Exists(killer => killer.Op is not null) && !world.Checks.Excuses(RemovesHold, isThere && HasLostWrite(key)))
            world.Checks.That(RemovesHold, !isThere, $"{key} has the removed append {items[0].Dot}");
    }

    /// <summary>True if every disk that had some write was lost. Another check decides whether that was allowed.</summary>
    private bool HasLostWrite(Key key) => WritesOf(key).Any(write => write.HadNoCopy);

    private IReadOnlyList<Write> WritesOf(Key key) => world.Oracles[world.PartitionOf(key)].WritesOf(key);
}
