namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>Changes of a few documents, so that devices and headquarters often collide.</summary>
internal sealed class RandomChanges(Random random)
{
    // The hashes of the first three names begin with the same digit, and those of the first two with the same three digits.
    private static readonly string[] Names = ["order-8", "order-21", "order-2", "totals", "tea", "café"];

    private static readonly Verb[] OfMissing = [Verb.Create, Verb.AddOrCreate];
    private static readonly Verb[] OfExisting =
        [Verb.Add, Verb.Add, Verb.AddOrCreate, Verb.AddOrCreate, Verb.Take, Verb.Replace, Verb.Delete];

    public IReadOnlyList<string> Keys { get; } = Names[..random.Next(3, Names.Length + 1)];

    public string NextKey() => Keys[random.Next(Keys.Count)];

    /// <summary>A change of one or two documents. Apart from guards, it fits the documents that its author sees.</summary>
    public Intent[] Next(int label, Func<string, ModelDocument?> seen)
    {
        string[] keys = random.Next(3) == 0 ? [NextKey(), NextKey()] : [NextKey()];
        return [.. keys.Distinct().Select(key => NextFor(key, label, seen(key)))];
    }

    private Intent NextFor(string key, int label, ModelDocument? seen)
    {
        var verbs = seen is null ? OfMissing : OfExisting;
        var intent = new Intent(verbs[random.Next(verbs.Length)], key, label);
        return intent.Verb == Verb.Replace ? intent with { Document = new ModelDocument(seen!.By, $"{label}", Count: 3) } : intent;
    }
}
