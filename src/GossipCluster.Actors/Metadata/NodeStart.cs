using System.Diagnostics;
using Akka.Actor;
using GossipCluster.Actors.Membership;
using GossipCluster.Core.Cluster.Membership;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>How a node starts: it makes sure that no other process uses its name, finds its cluster or forms one, and enters the ring.</summary>
/// <remarks>
/// <code>
///   no cluster known --> ask the seeds --> one knows the cluster, or this is the first seed and none does --> take the name --> enter the ring
/// </code>
/// It goes on for as long as the process runs: another process may take the name, and a node without reachable peers asks the seeds again. Until the node has its
/// name, its parts get an empty ring, so that links, shards and membership do nothing under that name (see <c>NameDecision</c>).
/// </remarks>
/// <param name="node">This node.</param>
/// <param name="cluster">Its cluster.</param>
/// <param name="options">Timeouts.</param>
/// <param name="origin">A random id and the time, for the cluster that this node may form.</param>
/// <param name="hadName">This process has had the name before.</param>
/// <param name="isNew">The node has not been in the ring since its disk was empty.</param>
internal sealed class NodeStart(LocalNode node, OwnCluster cluster, MetadataOptions options, ClusterOrigin origin, bool hadName, bool isNew)
{
    /// <summary>The name of a fact that exists while <see cref="IsNew"/> is true.</summary>
    public const string NewFact = "new-node";

    // A process that hangs may write its facts a few more times before it learns that another process took its name. Those writes must not win.
    private const int TakeoverEpochs = 1_000;

    private const string RemovedAsDead =
        "The cluster removed this node from the ring while it was unreachable. It hands off its data, and then joins again by itself.";

    private const string NotAccepted =
        "Waiting for a member to store this node in the ring. At least one member must be reachable, and have room on its disk.";

    private static readonly TimeSpan SeedIntervalMax = TimeSpan.FromSeconds(4);

    // The last answer of each node that was asked.
    private readonly Dictionary<Address, bool> _knowsCluster = [];
    private readonly HashSet<Address> _levelNodes = [];
    private readonly EntryOffers _offers = new(node);
    private TimeSpan _seedInterval = options.ContactInterval;
    private bool _hasEntered;
    private bool _isEntering;
    private EnterStep _lastStep = EnterStep.AskSeeds;
    private PeerFacts? _ownFacts;
    private bool _hadName = hadName;
    private bool _showsRing = hadName;

    // The process that took the name last, as far as metadata knows.
    private PeerFacts? _holder;
    private TimeSpan _holderAskedAt;
    private bool _hasHolderAnswered;
    private bool _isHolderGone;

    // A process that a peer reaches under this node's name, although this one has taken the name.
    private Address? _rival;

    /// <summary>True while this process is the node of its name.</summary>
    public bool HasName => _ownFacts is not null;

    /// <summary>False while the parts of this node get an empty ring: it lacks its name, or waits for its own ring entry.</summary>
    /// <remarks>They would take a waiting node for a removed one, which is ready, and which opens a link to every member.</remarks>
    public bool MayShowRing => HasName && !_isEntering;

    /// <summary>True until the node has been in the ring. Until then, a removal of its name was meant for an earlier node.</summary>
    public bool IsNew => isNew && !_hasEntered;

    /// <summary>True if this node cannot take part in the cluster. It does nothing more.</summary>
    public bool IsRefused { get; private set; }

    /// <summary>What keeps this node out of the ring, as a sentence for the operator.</summary>
    public string WaitingFor { get; private set; } = "The node is starting.";

    private IEnumerable<Address> SilentSeeds => node.OtherSeeds.Where(seed => !_knowsCluster.ContainsKey(seed));

    /// <summary>True if a seed has answered that a cluster exists. Its metadata can take longer than the seed timeout to follow.</summary>
    private bool SeedKnowsCluster => node.OtherSeeds.Any(seed => _knowsCluster.GetValueOrDefault(seed));

    private bool EnoughSeedsAgree => !SeedKnowsCluster && 1 + node.OtherSeeds.Intersect(_knowsCluster.Keys).Count() >= node.SeedsToForm;

    /// <summary>Takes the next steps.</summary>
    /// <param name="table">The metadata.</param>
    /// <param name="isAlone">No peer is reachable by link.</param>
    /// <param name="now">Time since this object was made.</param>
    public IReadOnlyList<StartEffect> Next(StagedTable table, bool isAlone, TimeSpan now)
    {
        var effects = new List<StartEffect>();
        if (IsRefused) return effects;
        var staged = table.Staged;
        var step = EnterDecision.Next(
            staged.Find(MetadataName.Cluster) is not null,
            StandingIn(staged),
            node.IsFirstSeed && EnoughSeedsAgree,
            !SilentSeeds.Any(),
            now,
            options.SeedTimeout);
        if (RegionStart.Refuse(staged, node, step) is { } wrongRegion) return [Refuse(wrongRegion.Sentence)];
        if (step != EnterStep.AskSeeds && !TakesName(staged, now, effects)) return effects;
        NoteEntering(step, table.Durable, effects);
        if (!isNew && Lineage.OfOlderCluster(staged, node.Name) is { } older) effects.Add(new StartEffect.Stage(older));
        switch (step)
        {
            case EnterStep.Form:
                var (clusterName, partitions) = cluster.Identity;
                effects.Add(new StartEffect.Log("Forming the cluster {Cluster} with {Partitions} partitions", clusterName, partitions));
                if (node.OtherSeeds.Any()) effects.Add(new StartEffect.Log("Limits and backups wait until a second node has joined"));
                var facts = new ClusterFacts(cluster.Identity, origin.Id);
                effects.Add(new StartEffect.Stage(Lineage.EntryOf(staged, origin, node.Name)));
                effects.Add(new StartEffect.Stage(staged.Next(MetadataName.Cluster, node.Name, facts.ToValue())));
                if (RegionStart.FormedIn(staged, node) is { } region) effects.Add(new StartEffect.Stage(region));
                FoundRing(staged, effects);
                break;
            case EnterStep.Enter when _offers.IsFounderWithoutRing(staged):
                FoundRing(staged, effects);
                break;
            case EnterStep.Enter:
                OfferEntry(table, effects);
                break;
            case EnterStep.StayOut when staged.RingEntryOf(node.Name) is { WasDead: true }:
                if (_lastStep != step) effects.Add(new StartEffect.Log("{Sentence}", RemovedAsDead) { IsWarning = true });
                WaitingFor = RemovedAsDead;
                break;
            case EnterStep.StayOut when _lastStep != step || WaitingFor == RemovedAsDead:
                effects.Add(new StartEffect.Log("An operator removed {Node} from the ring, and it stays out. To bring it back: gossip cluster join {Name}", node.Name, node.Name) { IsWarning = true });
                WaitingFor = new MetadataError.HasLeft(node.Name).Sentence;
                break;
            case EnterStep.AskSeeds:
                WaitForSeeds(now, effects);
                break;
            case EnterStep.Entered when RegionStart.NameOfFirstRegion(staged, node) is { } name:
                NameFirstRegion(staged, name, effects);
                break;
            case EnterStep.Entered or EnterStep.StayOut:
                break;
            default:
                throw new UnreachableException($"No code for step {step}.");
        }

        _lastStep = step;
        if (IsNew && step == EnterStep.Entered && table.Durable.StandingOf(node.Name) == RingStanding.Member)
        {
            _hasEntered = true;
            effects.Add(new StartEffect.NoteEntered());
        }

        // A seed with the same metadata is no reason to stop asking. Both nodes may have moved, and not yet stored their new addresses.
        var isInRing = HasName && StandingIn(table.Durable) != RingStanding.Unknown;
        if (!isInRing || isAlone) AskSeeds(now, effects);
        return effects;
    }

    /// <summary>True if a durable entry concerns the start: call <see cref="Next"/>.</summary>
    public bool Saved(MetadataEntry entry)
    {
        // Another process has, or had, this node's name.
        var isOwnFacts = entry.Name == MetadataName.Node(node.Name);
        if (isOwnFacts && (!HasName || PeerFactsValue.Read(entry.Value.Span) != _ownFacts)) return true;
        if (entry.Name == MetadataName.FirstRegion) return true;

        var mayOffer = isOwnFacts && _lastStep == EnterStep.Enter;
        if (!mayOffer && entry.Name != MetadataName.Cluster && entry.Name != MetadataName.Ring(node.Name)) return false;

        // The seeds learn of this node at once: links reach it only when they know its address.
        _seedInterval = options.ContactInterval;
        return true;
    }

    /// <summary>A seed has answered. True if that may let this node go on: call <see cref="Next"/>.</summary>
    /// <param name="seed">Its address.</param>
    /// <param name="knowsCluster">It has joined or formed the cluster.</param>
    /// <param name="isLevel">It has the same metadata as this node, which is in the ring.</param>
    public bool SeedAnswered(Address seed, bool knowsCluster, bool isLevel)
    {
        if (isLevel) _levelNodes.Add(seed);
        var hadAgreed = _knowsCluster.TryGetValue(seed, out var knewCluster) && !knewCluster;
        _knowsCluster[seed] = knowsCluster;
        return !knowsCluster && !hadAgreed && _lastStep == EnterStep.AskSeeds;
    }

    /// <summary>No peer is reachable any more. This node may have missed that the others moved, or that another process took its name: call <see cref="Next"/>.</summary>
    public void LostAllPeers() => _seedInterval = options.ContactInterval;

    /// <summary>A process at this address answers under this node's name. True if it is the one that was asked: call <see cref="Next"/>.</summary>
    public bool HolderAnswered(Address address)
    {
        if (_holder?.Remote != address) return false;
        _hasHolderAnswered = true;
        return true;
    }

    /// <summary>A peer says that it reaches another process under this node's name. Returns what to do.</summary>
    public IReadOnlyList<StartEffect> RivalReported(Address rival, bool isAlone)
    {
        if (!HasName || !isAlone) return [];
        _rival = rival;
        return [new StartEffect.Ask(rival)];
    }

    /// <summary>A process answers under this node's name. If the cluster reaches only that one, this one is a copy.</summary>
    public IReadOnlyList<StartEffect> RivalAnswered(Address address, bool isAlone) =>
        address == _rival && isAlone ? [YieldTo(address)] : [];

    /// <summary>Nothing listens at this address. True if the process that was asked had it: call <see cref="Next"/>.</summary>
    public bool HolderIsGone(Address address)
    {
        if (_holder?.Remote != address || _isHolderGone) return false;
        _isHolderGone = true;
        return true;
    }

    /// <summary>This node cannot take part in the cluster. Continuing could damage data.</summary>
    public StartEffect Refuse(string sentence)
    {
        (IsRefused, WaitingFor) = (true, sentence);
        return new StartEffect.Refuse(sentence);
    }

    private RingStanding StandingIn(MetadataTable table) =>
        table.StandingOf(node.Name) is var standing && standing == RingStanding.Left && IsNew ? RingStanding.Unknown : standing;

    private void NoteEntering(EnterStep step, MetadataTable durable, List<StartEffect> effects)
    {
        _isEntering |= step == EnterStep.Enter;
        if (!_isEntering || StandingIn(durable) == RingStanding.Unknown) return;

        _isEntering = false;
        effects.Add(new StartEffect.ShowRing());
    }

    private void WaitForSeeds(TimeSpan now, List<StartEffect> effects)
    {
        if (!node.IsFirstSeed || SeedKnowsCluster)
        {
            WaitingFor = $"Waiting for a seed that knows the cluster: {string.Join(", ", node.OtherSeeds)}.";
            return;
        }

        if (now < options.SeedTimeout)
        {
            WaitingFor = "Asking the other seeds for a cluster before forming one.";
            return;
        }

        var sentence = $"A new cluster needs {node.SeedsToForm} seeds to answer that they are in no cluster (seeds-to-form). "
            + $"No answer yet from: {string.Join(", ", SilentSeeds)}.";
        if (sentence != WaitingFor) effects.Add(new StartEffect.Log("{Sentence}", sentence));
        WaitingFor = sentence;
    }

    private void FoundRing(MetadataTable staged, List<StartEffect> effects)
    {
        if (OwnRingEntry(staged, effects) is { } entry) effects.Add(new StartEffect.Stage(entry));
    }

    private void OfferEntry(StagedTable table, List<StartEffect> effects)
    {
        if (OwnRingEntry(table.Staged, effects) is not { } entry) return;

        // The members need the address of this node with its entry. Facts leave the node only when they are on its disk.
        var facts = table.Durable.Find(MetadataName.Node(node.Name));
        if (facts is null || PeerFactsValue.Read(facts.Value.Span) != _ownFacts) return;

        var members = _offers.NextReceivers(table.Staged, _knowsCluster.Keys);
        effects.AddRange(members.Select(member => new StartEffect.Offer(member, new MetadataMessage.Entries([facts, entry]))));
        WaitingFor = NotAccepted;
    }

    /// <summary>The entry that adds this node to the ring; null if it must wait.</summary>
    private MetadataEntry? OwnRingEntry(MetadataTable staged, List<StartEffect> effects)
    {
        if (RegionStart.WhyWait(staged, node) is { Sentence: var reason })
        {
            if (reason != WaitingFor) effects.Add(new StartEffect.Log("This node waits to join. {Reason}", reason) { IsWarning = true });
            WaitingFor = reason;
            return null;
        }

        if (!staged.TryAdd(node.Member, mayReturn: IsNew, node.Name, out var entry, out var error)) WaitingFor = error.Sentence;
        return entry;
    }

    private void NameFirstRegion(MetadataTable staged, MetadataEntry name, List<StartEffect> effects)
    {
        if (RegionStart.MembersToAsk(staged, node, _levelNodes) is not { } members)
        {
            effects.Add(new StartEffect.Log("The members of the ring are now the region {Region}", node.Region));
            effects.Add(new StartEffect.Stage(name));
            return;
        }

        if (_lastStep != EnterStep.Entered)
            effects.Add(new StartEffect.Log("The region gets the name {Region} when a majority of the members has answered", node.Region));
        effects.AddRange(members.Select(member => new StartEffect.Ask(member)));
        effects.Add(new StartEffect.TryAgain(options.ContactInterval));
    }

    /// <summary>The interval doubles each time, because a seed may be away for long.</summary>
    private void AskSeeds(TimeSpan now, List<StartEffect> effects)
    {
        // A member that has stored an offered entry returns it when it is asked.
        var asked = node.OtherSeeds.Union(effects.OfType<StartEffect.Offer>().Select(offer => offer.Member)).ToList();
        if (asked.Count == 0) return;

        effects.AddRange(asked.Select(address => new StartEffect.Ask(address)));
        var wait = _seedInterval;
        _seedInterval = TimeSpan.FromTicks(Math.Min(_seedInterval.Ticks * 2, Math.Max(SeedIntervalMax.Ticks, options.ContactInterval.Ticks)));

        // The first seed goes on as soon as its timeout ends.
        var left = options.SeedTimeout - now;
        if (_lastStep == EnterStep.AskSeeds && node.IsFirstSeed && left > TimeSpan.Zero && left < wait) wait = left + TimeSpan.FromMilliseconds(1);
        effects.Add(new StartEffect.TryAgain(wait));
    }

    /// <summary>True if this process has the name, as far as is known.</summary>
    private bool TakesName(MetadataTable staged, TimeSpan now, List<StartEffect> effects)
    {
        var entry = staged.Find(MetadataName.Node(node.Name));
        var known = entry is null ? null : PeerFactsValue.Read(entry.Value.Span);
        if (HasName && known == _ownFacts) return true;
        if (known != _holder) (_holder, _holderAskedAt, _hasHolderAnswered, _isHolderGone) = (known, now, false, false);

        switch (NameDecision.Next(node.Remote.ToString(), _holder?.Remote.ToString(), _hasHolderAnswered, _isHolderGone, _hadName, now - _holderAskedAt, options.SeedTimeout))
        {
            case NameStep.Take:
                TakeName(entry, effects);
                return true;
            case NameStep.Ask:
                AskHolder(_holder!.Remote, effects);
                return false;
            default:
                effects.Add(YieldTo(_holder!.Remote));
                return false;
        }
    }

    private StartEffect YieldTo(Address holder) => Refuse(
        $"Another node named {node.Name} runs at {holder}. "
        + "Give this node a name of its own and an empty data directory, or stop the other node first.");

    private void TakeName(MetadataEntry? known, List<StartEffect> effects)
    {
        var isTakeover = _holder is not null && _holder.Remote != node.Remote;
        if (isTakeover) effects.Add(new StartEffect.Log("Took over the name {Node}: the process at {Address} does not answer", node.Name, _holder!.Remote));
        var wasNameless = !HasName;
        _ownFacts = new PeerFacts(Math.Max((_holder?.Incarnation ?? 0) + 1, node.Start), node.Remote, node.Http, node.Version) { Uid = node.Uid, Start = node.Start, Capabilities = node.Capabilities };
        var epoch = Math.Min(MetadataEntry.EpochMax, (known?.Epoch ?? 0) + (isTakeover ? TakeoverEpochs : 1));
        effects.Add(new StartEffect.Stage(MetadataEntry.Of(MetadataName.Node(node.Name), epoch, node.Name, PeerFactsValue.Of(_ownFacts))));
        if (wasNameless) effects.Add(new StartEffect.ShowRing());
        _hadName = _showsRing = true;
    }

    private void AskHolder(Address holder, List<StartEffect> effects)
    {
        WaitingFor = $"Asking {holder} whether another node named {node.Name} runs there." + (_hadName ? " If that machine is gone, restart this node." : string.Empty);
        _ownFacts = null;
        if (_showsRing)
        {
            _showsRing = false;
            effects.Add(new StartEffect.Log(
                "The process at {Address} took the name {Node}. This node serves no requests until it knows whether that process still runs", holder, node.Name) { IsWarning = true });
            effects.Add(new StartEffect.ShowRing());
        }

        effects.Add(new StartEffect.Ask(holder));
        effects.Add(new StartEffect.TryAgain(options.ContactInterval));
    }
}
