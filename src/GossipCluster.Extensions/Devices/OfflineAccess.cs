using System.Linq.Expressions;
using GossipCluster.Extensions.Devices;
using GossipCluster.Json.Devices;
using GossipCluster.Json.Devices.Requests;

namespace GossipCluster.Extensions;

/// <summary>What a device may do with a bucket. It is immutable.</summary>
public sealed class OfflineAccess
{
    // A mark keeps no more than this.
    private const int ReasonLengthMax = 256;

    private static readonly SyncError ReadOnly = new("read-only", "This user may only read the bucket.");

    private readonly bool _canWrite;
    private readonly Func<OfflineChange, ValueTask<string?>>[] _rules;

    private OfflineAccess(bool canRead, bool canWrite, params Func<OfflineChange, ValueTask<string?>>[] rules)
    {
        CanRead = canRead;
        _canWrite = canWrite;
        _rules = rules;
    }

    /// <summary>The device gets 403. It keeps its copy, and its changes wait.</summary>
    public static OfflineAccess None { get; } = new(canRead: false, canWrite: false);

    /// <summary>The device gets all documents. Its changes are refused with the error <c>read-only</c>.</summary>
    public static OfflineAccess Read { get; } = new(canRead: true, canWrite: false);

    /// <summary>The device gets all documents, and can create, change and delete any.</summary>
    public static OfflineAccess Write { get; } = new(canRead: true, canWrite: true);

    internal bool CanRead { get; }

    internal bool NeedsBasicSteps { get; private init; }

    internal Selections Selections { get; private init; } = Selections.Whole;

    /// <summary>Limits the device to the documents of one class that meet a condition. A second call adds another condition.</summary>
    /// <param name="condition"><inheritdoc cref="OfflineSelection.Of{T}(Expression{Func{T, bool}})" path="/param"/></param>
    /// <exception cref="InvalidOperationException">An earlier call has selected something else. Use <see cref="Only"/>.</exception>
    public OfflineAccess Where<T>(Expression<Func<T, bool>> condition)
    {
        ArgumentNullException.ThrowIfNull(condition);
        return With(Selections.Where(condition));
    }

    /// <summary>Limits the device to the documents that are in any of up to 16 selections. With an empty list, it gets none.</summary>
    /// <exception cref="InvalidOperationException">An earlier call has selected documents.</exception>
    public OfflineAccess Only(params IEnumerable<OfflineSelection> selections) => With(Selections.Only(selections));

    /// <summary>Names the documents that the device may write, in place of those that it gets. This needs no index.</summary>
    /// <remarks>It gives no right to <see cref="Read"/> or <see cref="None"/>.</remarks>
    /// <exception cref="InvalidOperationException">It was called before.</exception>
    public OfflineAccess Writing(params IEnumerable<OfflineSelection> selections) => With(Selections.Writing(selections));

    /// <summary>Allows edits after which the device can no longer write the document, such as giving a job to a colleague.</summary>
    public OfflineAccess HandingOver() => With(Selections with { MayHandOver = true });

    /// <summary>Returns this access with one more rule, which knows only the <see cref="OfflineStepSet.Basic"/> steps.</summary>
    /// <param name="rule">
    /// Returns null to accept a change, or a reason, which the device gets with the error <c>forbidden</c>. It can see a change several
    /// times. If it throws, this change and the later ones wait, and the device sends them again.
    /// </param>
    public OfflineAccess Refusing(Func<OfflineChange, string?> rule) => Refusing(OfflineStepSet.Basic, rule);

    /// <inheritdoc cref="Refusing(Func{OfflineChange, string})"/>
    public OfflineAccess Refusing(Func<OfflineChange, ValueTask<string?>> rule) => Refusing(OfflineStepSet.Basic, rule);

    /// <summary>Returns this access with one more rule for single changes.</summary>
    /// <param name="steps">The steps that the rule knows. Devices send extended steps only if all rules know them.</param>
    /// <param name="rule"><inheritdoc cref="Refusing(Func{OfflineChange, string})" path="/param[@name='rule']"/></param>
    public OfflineAccess Refusing(OfflineStepSet steps, Func<OfflineChange, string?> rule)
    {
        ArgumentNullException.ThrowIfNull(rule);
        return Refusing(steps, change => ValueTask.FromResult(rule(change)));
    }

    /// <inheritdoc cref="Refusing(OfflineStepSet, Func{OfflineChange, string})"/>
    public OfflineAccess Refusing(OfflineStepSet steps, Func<OfflineChange, ValueTask<string?>> rule)
    {
        ArgumentNullException.ThrowIfNull(rule);
        return new OfflineAccess(CanRead, _canWrite, [.. _rules, rule])
        {
            NeedsBasicSteps = NeedsBasicSteps || (_canWrite && steps != OfflineStepSet.Extended),
            Selections = Selections,
        };
    }

    /// <summary>Replaces the operations of each change that is not allowed with a refusal.</summary>
    /// <remarks>The change still goes to the node, because only the mark knows whether an earlier attempt was applied.</remarks>
    internal async Task<SyncRequest> ApplyToAsync(SyncRequest request, CancellationToken cancel)
    {
        if (request.Changes is null) return request;

        List<SentChange> changes = [];
        foreach (var change in request.Changes)
        {
            cancel.ThrowIfCancellationRequested();
            try
            {
                var refusal = change.Operations is { } json ? await RefusalOfAsync(request.Device, request.Extended, json) : null;
                changes.Add(refusal is null ? change : change with { Operations = null, Refuse = refusal });
            }
            catch (Exception) when (changes.Count > 0 && !cancel.IsCancellationRequested)
            {
                // The earlier changes go on. This one is the first of the next request, which fails if the rule throws again.
                break;
            }
        }

        return request with { Changes = changes };
    }

    internal async ValueTask<SyncError?> RefusalOfAsync(string device, bool isExtended, RawJson operations)
    {
        if (!_canWrite) return ReadOnly;
        if (_rules.Length == 0) return null;

        List<OfflineStep> steps = [];
        if (new StepReader(steps, isExtended).Read(operations.Bytes.Span) is { } malformed) return malformed;

        var change = new OfflineChange { Device = device, Steps = steps.AsReadOnly() };
        foreach (var rule in _rules)
        {
            if (await rule(change) is { } reason) return new SyncError("forbidden", reason[..Math.Min(reason.Length, ReasonLengthMax)]);
        }

        return null;
    }

    private OfflineAccess With(Selections selections) =>
        new(CanRead, _canWrite, _rules) { NeedsBasicSteps = NeedsBasicSteps, Selections = selections };
}
