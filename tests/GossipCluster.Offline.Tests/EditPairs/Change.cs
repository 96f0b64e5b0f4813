namespace GossipCluster.Offline.Tests.EditPairs;

/// <summary>Plain C# that changes one member of a document, and what its author means to change.</summary>
/// <param name="Place">
/// A path such as <c>lines/2/count</c>, where 2 names an element. <c>+</c> stands for an addition, which another addition never displaces,
/// and <c>order</c> for the order of all elements. <c>#2</c> is an element that has only its index.
/// </param>
/// <param name="Code">The source, for the message of a failure.</param>
/// <param name="Apply">Takes the object and the author's number, from which it makes its values. Returns the changed object.</param>
internal sealed record Change(string Place, string Code, Func<object, int, object> Apply)
{
    public string Member => Place.Split('/')[0];

    public bool Sorts => Place.EndsWith("/order", StringComparison.Ordinal);

    public bool Positions => Sorts || Adds || Place.EndsWith("/position", StringComparison.Ordinal);

    public bool UsesIndex => Place.Contains('#', StringComparison.Ordinal);

    private bool Adds => Place.EndsWith('+');

    /// <summary>Whether one of the two may lose: they change the same place, or one replaces or removes what the other changes.</summary>
    public bool Competes(Change other) => Covers(other) || other.Covers(this);

    private bool Covers(Change other) => !Adds && $"{other.Place}/".StartsWith($"{Place}/", StringComparison.Ordinal);
}
