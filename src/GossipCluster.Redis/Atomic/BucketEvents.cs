using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Redis.Notifications;

namespace GossipCluster.Redis.Atomic;

/// <summary>Turns the events of the steps of a command into those that Redis gives the whole command.</summary>
internal static class BucketEvents
{
    /// <summary>Replaces the events that follow the first <paramref name="start"/> ones of the request.</summary>
    public static void Rewrite(DatabaseDraft bucket, string command, Arguments args, int start)
    {
        var events = bucket.Drafts.Events;
        var steps = events.After(start);
        events.Truncate(start);
        events.Add(command switch
        {
            "FLUSHDB" or "SCAN.DELETE" => [],
            "RENAME" or "RENAMENX" => [OfWord(2, CommandEvents.New), OfWord(1, "rename_from"), OfWord(2, "rename_to")],
            "COPY" => [OfWord(2, CommandEvents.New), OfWord(2, "copy_to")],
            "SMOVE" => steps.OrderBy(step => step.Name is CommandEvents.New or "sadd"),
            "SORT" => OfSort(steps),
            _ => steps.Select(step => EventSteps.NameAfter(command, step)),
        });

        KeyEvent OfWord(int place, string name) => new(bucket.KeyOf(args.Words[place]), name);
    }

    /// <summary>A rename that swaps aliases writes no value. This gives it a step, so that its events are rewritten too.</summary>
    public static void NoteSwap(DatabaseDraft bucket, Key source)
    {
        if (bucket.Drafts.Options.Features.Find<IKeyEventSink>()?.WantsWrites(source) == true)
            bucket.Drafts.Events.Add([new KeyEvent(source, CommandEvents.Deleted)]);
    }

    /// <summary>SORT deletes its target, and then pushes the result.</summary>
    private static List<KeyEvent> OfSort(List<KeyEvent> steps)
    {
        if (steps is [{ Name: CommandEvents.Deleted }]) return steps;

        var stored = steps[0] with { Name = "sortstore" };
        return steps[0].Name == CommandEvents.New ? [steps[0], stored] : [stored];
    }
}
