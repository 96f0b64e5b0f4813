using Akka.Actor;

namespace GossipCluster.Actors.Runtime;

/// <summary>Lists running actors from their parents' lists of children. It sends no message and does not disturb them.</summary>
internal static class ActorWalk
{
    /// <summary>Lists actors level by level, so that a limit leaves out the deepest ones.</summary>
    /// <returns>Null if no actor has this path.</returns>
    public static ActorTree? Of(ActorSystem system, string path, int depth, int countMax)
    {
        var root = (ActorRefWithCell)((ExtendedActorSystem)system).Provider.RootGuardian;
        if (Find(root, path) is not { } start) return null;

        var found = new List<string>();
        if (start != root) found.Add(PathOf(start));
        var leftOut = 0;
        var level = new List<ActorRefWithCell> { start };
        for (var down = 1; level.Count > 0; down++)
        {
            var next = new List<ActorRefWithCell>();
            foreach (var child in level.SelectMany(parent => parent.Children).OfType<ActorRefWithCell>())
            {
                if (down > depth || found.Count >= countMax)
                {
                    leftOut++;
                    continue;
                }

                found.Add(PathOf(child));
                next.Add(child);
            }

            level = next;
        }

        // A slash sorts before all characters of names, so that children follow their parent.
        return new ActorTree([.. found.OrderBy(text => text.Replace('/', '\u0001'), StringComparer.Ordinal)], leftOut);
    }

    private static ActorRefWithCell? Find(ActorRefWithCell root, string path)
    {
        var actor = root;
        foreach (var name in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            // Akka reads the text after a '#' as the uid of an actor. No name contains one.
            if (name.Contains('#', StringComparison.Ordinal) || actor.GetSingleChild(name) is not ActorRefWithCell child) return null;
            actor = child;
        }

        return actor;
    }

    private static string PathOf(ActorRefWithCell actor) => actor.Path.ToStringWithoutAddress();
}
