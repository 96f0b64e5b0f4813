using System.Text.Json;
using GossipCluster.Client.Differences;
using GossipCluster.Json;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>Turns the checks of each attempt of one edit into guards.</summary>
/// <remarks>
/// A check of a whole object would fail again and again beside a busy counter in it, so later attempts check less. An assigned object is
/// then checked member by member. If the callback has kept two different values of a member, it only copies that member.
/// <para>After an unknown outcome, the client repeats the write without its checks, so the later write wins.</para>
/// </remarks>
internal sealed class EditChecks(EditMode mode)
{
    private const int DictionaryAttemptsMax = 5;
    private const int DocumentAttemptsMax = 50;

    // A longer value is checked by its hash.
    private const int ValueBytesMax = 48;

    private readonly HashSet<string> _copied = new(StringComparer.Ordinal);
    private IReadOnlyList<Check> _previous = [];
    private List<Check> _deciding = [];

    /// <summary>The pointer for which the last attempt needed a majority; null if there was none.</summary>
    public string? DecidingPointer => _deciding is [var first, ..] ? first.Place.Pointer : null;

    /// <inheritdoc cref="EditPlan.IsRewrite"/>
    public bool IsRewrite { get; private set; }

    public void AddTo(DocumentSteps steps, EditPlan plan, StepForm form, int attempt)
    {
        IsRewrite = plan.IsRewrite;
        if (plan.IsRewrite)
        {
            _deciding = [new Check(plan.Root, CheckKind.Deciding, IsForDevices: true)];
            Expect(steps, plan.Root, form);
            return;
        }

        _deciding = [];
        if (mode == EditMode.LaterWins && plan.ReplacesRoot && !plan.Root.Stored.IsMissing())
        {
            steps.ExpectPresent(string.Empty);
            steps.CheckLocally();
        }

        // Whether a default replaces a null depends on the stored value, and the first primary has the latest one.
        if (plan.ReplacesNull) steps.WantsFirstPrimary = true;
        if (plan.ReplacesNull && mode == EditMode.LaterWins) steps.CheckLocally();
        if (mode is EditMode.LaterWins or EditMode.IfUnchanged) return;

        var decides = mode == EditMode.Merge || form == StepForm.Older;
        _deciding = [.. plan.Checks.Where(check => decides && check is { Kind: CheckKind.Deciding, Place.IsInElement: false })];
        var checks = form == StepForm.Older ? Check.Outermost(_deciding) : Choose(plan, attempt);
        foreach (var (place, _, _) in checks) Expect(steps, place, form);

        var extended = plan.Checks.Where(check => check.Kind == CheckKind.Extended && form != StepForm.Older).Take(Check.CountMax).ToList();
        foreach (var (list, _, _) in extended) steps.ExpectPresent(list.Pointer);
        if (_deciding.Count > 0 || checks.Count + extended.Count == 0) return;

        // Any primary would check the presence alone. Only the first one knows of an edit that has just removed the list.
        steps.CheckLocally();
        if (checks.Count == 0) steps.WantsFirstPrimary = true;
    }

    /// <summary>True if this document fails one of the checks for which the last attempt needed a majority.</summary>
    public bool FailsDeciding(JsonElement document) =>
        _deciding.Exists(check => !ValueAt(check.Place.Pointer, document).IsSame(check.Place.Stored));

    private static void Expect(DocumentSteps steps, Place place, StepForm form)
    {
        var stored = place.Stored;
        if (stored.IsMissing()) steps.ExpectMissing(place.Pointer);
        else if (form == StepForm.Older || stored.Text().Length <= ValueBytesMax) steps.Expect(place.Pointer, stored.ToNode());
        else steps.ExpectHash(place.Pointer, stored.Text());
    }

    private static JsonElement ValueAt(string pointer, JsonElement document) =>
        pointer.Split('/').Skip(1).Aggregate(document, (value, name) => value.Member(JsonPointer.Unescape(name)));

    private List<Check> Choose(EditPlan plan, int attempt)
    {
        if (_previous.Count > 0) NoteCopied(plan.Checks);
        _previous = plan.Checks;

        var checks = Check.Outermost(plan.Checks.Where(check => IsUsed(check, attempt)));
        return checks.Count <= Check.CountMax ? checks : [new Check(plan.Root, CheckKind.Value, IsForDevices: false)];
    }

    private bool IsUsed(Check check, int attempt) => check.Kind switch
    {
        CheckKind.Object => attempt == 1,
        CheckKind.Unchanged => !_copied.Contains(check.Place.Pointer),
        CheckKind.Dictionary => attempt <= DictionaryAttemptsMax,
        CheckKind.Document => attempt <= DocumentAttemptsMax,
        CheckKind.Present or CheckKind.Extended => false,
        _ => true,
    };

    private void NoteCopied(IReadOnlyList<Check> checks)
    {
        var earlier = UnchangedIn(_previous).ToLookup(place => place.Pointer, place => place.Stored, StringComparer.Ordinal);
        foreach (var place in UnchangedIn(checks))
        {
            if (earlier[place.Pointer].Any(value => !value.IsSame(place.Stored))) _copied.Add(place.Pointer);
        }

        static IEnumerable<Place> UnchangedIn(IEnumerable<Check> all) =>
            all.Where(check => check.Kind == CheckKind.Unchanged && !check.Place.Stored.IsMissing()).Select(check => check.Place);
    }
}
