using System.Diagnostics;
using System.Runtime.InteropServices;
using GossipCluster.Documents.Data;
using GossipCluster.Node.Http.Messages;
using static GossipCluster.Documents.Data.DocumentStep;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary>Arranges the changes of an edit, which have pointers, as a tree of steps.</summary>
internal sealed class StepTree
{
    private readonly List<Change> _changes = [];

    public void Add(SentPointer place, DocumentStep step) => _changes.Add(new Change(place, step));

    /// <summary>Returns a refusal if two changes do not fit together.</summary>
    public Refusal? Sort()
    {
        _changes.Sort(Change.Compare);
        for (var i = 1; i < _changes.Count; i++)
        {
            var before = _changes[i - 1];
            var next = _changes[i];
            if (before.Place.Contradicts(next.Place)) return DocumentRefusals.Contradiction(before.Place, next.Place);
            if (before.Allows(next)) continue;

            var isWhole = before is { Place.Names: [], Step: not Default };
            return isWhole ? DocumentRefusals.NotAlone : DocumentRefusals.Overlap(before.Place, next.Place);
        }

        return null;
    }

    /// <summary>The step for the document, after <see cref="Sort"/>.</summary>
    public DocumentStep Root() => StepOf(CollectionsMarshal.AsSpan(_changes), level: 0);

    /// <summary>The step for sorted changes whose pointers are equal up to this level.</summary>
    private static DocumentStep StepOf(ReadOnlySpan<Change> changes, int level)
    {
        if (changes is [var first, .. var later] && first.Place.Names.Length == level)
            return later.IsEmpty ? first.Step : Join(first.Step, StepOf(later, level));

        var areElements = !changes.IsEmpty && changes[0].Place.HasElementAt(level);
        List<MemberStep> members = [];
        while (!changes.IsEmpty)
        {
            var name = changes[0].Place.Names[level];
            var count = 1;
            while (count < changes.Length && changes[count].Place.Names[level].Span.SequenceEqual(name.Span)) count++;

            members.Add(new MemberStep(name, StepOf(changes[..count], level + 1)));
            changes = changes[count..];
        }

        if (!areElements) return new Enter(members);
        return new OnElements(members.ConvertAll(member => new ElementStep(ElementSelector.Of(member.Name)!.Value, member.Step)));
    }

    private static DocumentStep Join(DocumentStep first, DocumentStep then) => (first, then) switch
    {
        (Default given, _) => given with { Then = then },
        (Append append, OnElements elements) => elements with { Appended = append.Elements },
        (OnElements arranged, OnElements elements) => elements with { Placements = arranged.Placements },
        _ => throw new UnreachableException($"{then.GetType().Name} cannot follow {first.GetType().Name}."),
    };

    private readonly record struct Change(SentPointer Place, DocumentStep Step)
    {
        /// <summary>The order of the changes at one place.</summary>
        private int Order => Step switch
        {
            Default => 0,
            Append => 1,
            _ => 2,
        };

        public static int Compare(Change one, Change other)
        {
            var order = SentPointer.Compare(one.Place, other.Place);
            return order != 0 ? order : one.Order.CompareTo(other.Order);
        }

        /// <summary>A default allows any change at or below its place. An append or arrangement allows changes of elements.</summary>
        public bool Allows(Change next) => !Place.Overlaps(next.Place) || Step switch
        {
            Default => Compare(this, next) != 0,
            Append when next.Place.Names.Length == Place.Names.Length => next.Step is OnElements,
            Append or OnElements => next.Place.HasElementAt(Place.Names.Length),
            _ => false,
        };
    }
}
