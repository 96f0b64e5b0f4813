using System.Net;
using GossipCluster.Client;
using GossipCluster.Json.Devices;

namespace GossipCluster.Offline.Protocol;

/// <summary>Why a change has no effect: a code for programs, and a sentence for people.</summary>
internal sealed record Refusal(string Error, string Message)
{
    public const string TooLarge = "operation-too-large";
    public const string BadSync = "bad-sync";
    public const string UnsupportedVersion = "unsupported-version";
    public const string MarkLost = "mark-lost";
    public const string Replaced = "replaced";
    public const string Repeated = SyncError.Repeated;
    public const string Migrated = SyncError.Migrated;

    public static readonly Refusal Uncertain = new("uncertain", "The cluster no longer knows whether it has applied this change.");

    public static readonly Refusal FollowsRefused = new("follows-refused", "The change builds on an earlier one that has failed.");

    public static readonly Refusal LacksBase = new(
        FollowsRefused.Error,
        "The change builds on a refused one, so it could land in somebody else's object. Repeat that one first, or make a new change.");

    public static readonly Refusal LeftOut = new(
        Problem.DocumentMismatch, "These steps have no place in the document. The rest of their change was resolved.");

    public static readonly Refusal OtherVersion = new(
        Migrated, "A migration has changed a document since the change was made. Pass its callback to OnMigration, or make a new change.");

    public static readonly Refusal PartlyRepeated = new(
        Repeated, "The change was made of several others, and some of them have taken effect. Dismiss it, and enter the rest again.");

    public static readonly Refusal Withdrawn = new("withdrawn", "The application has withdrawn the change.");

    public static Refusal DocumentTooLarge(string key) => new("document-too-large", $"The document '{key}' is too large for devices.");

    public static Refusal AwaitsNumber(string key) =>
        new("awaits-number", $"The document '{key}' waits for its number, which a put would overwrite. Edit it, or sync first.");

    /// <summary>The exception that the client throws if a node refuses a write for this reason.</summary>
    public GossipClusterException ToException() => new(Failure.Refused, Message)
    {
        Title = Error,
        Status = Error switch
        {
            Problem.NotFound => HttpStatusCode.NotFound,
            Problem.ConditionFailed or Problem.GuardFailed => HttpStatusCode.PreconditionFailed,
            Problem.DocumentMismatch => HttpStatusCode.Conflict,
            TooLarge => HttpStatusCode.RequestEntityTooLarge,
            _ => HttpStatusCode.BadRequest,
        },
    };
}
