using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Documents.Data;

/// <summary>The rules that keep documents whole (docs/design.md#documents).</summary>
/// <remarks>
/// A <i>version</i> is an item with a timestamp and one value of a member: the text of a scalar or array, or the <i>marker</i> of an
/// object. The latest version says which other items of the member count: increments for a number, appends for an array, and members for an
/// object. The marker and the members that one set writes are a <i>creation</i>. A <i>husk</i> is an object that lacks members of its
/// creation, although no client has removed them.
/// <para>
/// Objects have no random ids: if two patches created <c>address</c> with different members, one patch would be lost. Every write first
/// takes a barrier. Otherwise a lagging primary would keep members that a put should remove, or acknowledge an edit of a deleted document.
/// A fallback stages only a put, because it cannot know whether an edit would be visible.
/// </para>
/// <para>Virtual only for tests, which break them one by one to prove that they detect each break.</para>
/// </remarks>
internal class DocumentRules
{
    /// <summary>The unbroken rules.</summary>
    public static readonly DocumentRules Default = new();

    /// <summary>A remove of an object also supersedes the creations that it knows only from edits.</summary>
    public virtual bool SupersedesOwners => true;

    /// <summary>An append or a text is superseded with its last element, so that removed elements do not pile up.</summary>
    public virtual bool DropsEmptiedTexts => true;

    /// <summary>An edited element that is removed with its array stays removed in the other attempts of its write.</summary>
    public virtual bool MarksRemovedElements => true;

    /// <summary>The edits of an element outlast their object while another attempt of its write has, or may add, that element.</summary>
    public virtual bool KeepsSharedEdits => true;

    /// <summary>The rules that a replica follows.</summary>
    public static DocumentRules In(FeatureList<object> features) => features.Find<DocumentRules>() ?? Default;

    /// <summary>A write waits for its context. It then supersedes what the replica has, also what the client has not seen.</summary>
    public virtual DotSet? LimitOfRemoves(DotSet? observed) => null;

    public virtual Sliced<OperationError?> Stage(EditDocument edit, OperationStager stager, ElementMatches matches) =>
        new DocumentStaging(stager, matches).Stage(edit);

    /// <summary>Any marker keeps the members, even one that loses: the winner may be removed alone.</summary>
    public virtual bool KeepsMembers(ItemTree tree, ReadOnlySpan<byte> place) => Orphans.HasMarker(tree, place);

    /// <summary>An orphan is swept only when its marker can no longer be on its way.</summary>
    public virtual bool MaySweep(bool isComplete) => isComplete;
}
