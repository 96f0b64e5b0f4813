using System.Text.Json;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Client.Queries;

/// <content>The tests that read more than one member.</content>
internal static partial class MissingMembers
{
    private static bool ReadsSeveral(Clause.Test test) => test is Clause.Comparison || test.Subject.IsWords;

    /// <summary>A missing member has the words of its default.</summary>
    private static Clause ResolveWord(Clause.Test word, IReadOnlyDictionary<string, DocumentMember> members)
    {
        var absences = word.Subject.Pointers.SelectMany(pointer => AbsencesOf(members[pointer]));
        return Clause.AnyOf([word, .. absences.Where(absence => word.HoldsFor(absence.Value)).Select(absence => absence.When)]);
    }

    /// <summary>Where one member is missing, the other one is compared with its default.</summary>
    private static Clause Resolve(Clause.Comparison comparison, IReadOnlyDictionary<string, DocumentMember> members)
    {
        var (left, side, right) = comparison;
        var ofLeft = AbsencesOf(members[left.Pointer]);
        var ofRight = AbsencesOf(members[right.Pointer]);
        var ifLeftMissing = ofLeft.Select(absence =>
            Clause.AllOf(absence.When, Resolve(Against(right, side?.Opposite, ResultOf(left, absence.Value)), right, ofRight)));
        var ifRightMissing = ofRight.Select(absence => Clause.AllOf(absence.When, Against(left, side, ResultOf(right, absence.Value))));

        // The default that a query sends for its order also applies here, but it holds for only one cause.
        (Subject Subject, List<Absence> Absences)[] sides = [(left, ofLeft), (right, ofRight)];
        var present = from one in sides where one.Absences.Count > 1 select new Clause.Missing(one.Subject).Negated();
        return Clause.AnyOf([Clause.AllOf([comparison, .. present]), .. ifLeftMissing, .. ifRightMissing]);
    }

    /// <summary>Undefined if the subject has no scalar for the value of its member.</summary>
    public static JsonElement ResultOf(Subject subject, JsonElement value)
    {
        if (subject is { IsComputed: false, IgnoresCase: false } || value.ValueKind == JsonValueKind.Undefined) return value;

        var result = subject.ToOperand().ResultOf(Scalars.TextOf(value).ToArray());
        return result[0] < IndexValue.Null ? default : JsonElement.Parse(IndexValue.ToJson(result));
    }

    private static Clause Against(Subject subject, Side? side, JsonElement value) => (side, value.ValueKind) switch
    {
        (_, JsonValueKind.Undefined or JsonValueKind.Object or JsonValueKind.Array) => Clause.False,
        (null, _) => Clause.OneOf(subject, value),
        (_, JsonValueKind.Null) => Clause.False,
        ({ } one, _) => new Clause.Bound(subject, one, value),
    };
}
