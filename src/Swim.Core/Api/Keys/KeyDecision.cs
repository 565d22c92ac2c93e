using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>
/// What happens to a submission with a reusable key. <see cref="For"/> chooses without side effects, and <c>SubmissionServer</c> acts.
/// </summary>
/// <remarks>
/// The decision concerns only the arriving call. Which open jobs a stored job supersedes must be derived again after every merge, so
/// <c>JobKeyEnforcer</c> does that from the cells. See docs/internals/jobs.md.
/// </remarks>
internal abstract record KeyDecision
{
    private static readonly TimeSpan RetryAfterMax = TimeSpan.FromMinutes(1);

    /// <summary>Applies the key's rule to a call whose workflow isn't stored on this node, or only in part.</summary>
    public static KeyDecision For(ArrivingCall call, KeyState state)
    {
        if (!call.WasAccepted)
        {
            if ((CheckOrder(call.Options.Call, call.IsNew, state) ?? CheckName(call, state)) is { } rejection) return new Reject(rejection);
            if (HolderOf(call, state) is { } holder) return new Skip(holder);
        }

        return state.NewerJob switch
        {
            { Stage: JobStage.Started } newer => new StoreWithArgumentsOf(newer.Id),
            { Stage: JobStage.Withdrawn } newer => new Supersede(newer.Id),
            // A newer job that is still waiting supersedes this one by the ordinary rule.
            _ => new Store(),
        };
    }

    /// <summary>
    /// Returns a rejection if the time of a submission or cancellation doesn't fit the key's other calls. <paramref name="isNew"/> is true
    /// if the caller has only just generated the ID.
    /// </summary>
    public static Refused? CheckOrder(CallId call, bool isNew, KeyState state)
    {
        // This call is on record, so it was accepted before.
        if (call == state.Cancellation || call == state.Replacement) return null;
        var (clock, latestUs) = (state.Clock, state.LatestUs);
        var aheadUs = clock.AheadUsOf(call, latestUs);
        var isBehind = call.UnixUs <= latestUs && !state.OpenJobs.Any(job => job.LatestCall == call);

        // A new call is happening now, so any other time comes from a wrong clock. An older call, such as an outbox row, may really be
        // late, so it keeps its time unless the clock was set back.
        if ((isNew && (aheadUs > 0 || isBehind)) || clock.WasSetBackBetween(latestUs, call))
            return OutOfOrder(clock.Reissue(call, latestUs));
        return aheadUs > 0 ? Ahead(aheadUs) : null;
    }

    private static Refused? CheckName(ArrivingCall call, KeyState state)
    {
        if (state.OpenJobs.FirstOrDefault(job => job.Name != call.Name && !call.Aliases.Contains(job.Name)) is not { } other) return null;
        var message = $"The key belongs to the open workflow {other.Id}, which is '{other.Name}' and not '{call.Name}'. "
            + "Keys are shared in a namespace: give each kind of work its own prefix.";
        return new Refused(RefusalReason.AlreadyExists, "KEY_TAKEN", message) { Holder = other.Id, IsKeyUnconfirmed = call.IsHeld };
    }

    // Returns the latest open job that makes the rule skip the call, or null.
    private static WorkflowId? HolderOf(ArrivingCall call, KeyState state)
    {
        // A call that a cancellation has overtaken is stored and cancelled immediately. It then appears in the history, and doesn't affect
        // the workflow that holds the key.
        if (call.Options.OriginalCall < state.Cancellation) return null;
        return state.OpenJobs
            .LastOrDefault(job => Skips(call.Options, job) && (!call.IsHeld || state.HeldJobs.Contains(job.Id)))?.Id;
    }

    private static bool Skips(SubmissionOptions options, IOpenJob holder) => options switch
    {
        { SkipsWhileOpen: true } => holder.IsActive,
        { Policy: KeyPolicy.SkipUntilStarted } => holder is { IsActive: true, HasStarted: false },
        _ => false,
    };

    private static Refused OutOfOrder(CallId offered) => new(
        RefusalReason.FailedPrecondition, JobKeyServer.OutOfOrder,
        "The time in call_id does not fit the earlier calls with this key. Repeat the call with the call_id of this error.")
    {
        Call = offered,
    };

    private static Refused Ahead(long aheadUs)
    {
        var ahead = TimeSpan.FromMilliseconds((aheadUs / CallId.UsPerMs) + 1);

        // Error: CALL_AHEAD (overload). The time in `call_id` is in the future.
        // Remedy: Correct the caller's clock. A retry succeeds once that time has come.
        return new Refused(RefusalReason.ResourceExhausted, "CALL_AHEAD",
            $"The time of this call is {Math.Ceiling(ahead.TotalSeconds)} s ahead of the cluster's. "
            + "It is accepted once that time has come. Correct the clock of the program that made it.")
        { RetryAfter = ahead < RetryAfterMax ? ahead : RetryAfterMax };
    }

    /// <summary>Store the job as it was submitted.</summary>
    public sealed record Store : KeyDecision;

    /// <summary>Store the job with the document, input and headers of a newer job (see <c>LateReplacementPolicy</c>).</summary>
    public sealed record StoreWithArgumentsOf(WorkflowId Newer) : KeyDecision;

    /// <summary>Store the job as superseded by a newer job that a user has withdrawn, so that it doesn't bring that work back.</summary>
    public sealed record Supersede(WorkflowId By) : KeyDecision;

    /// <summary>Store no job, and reply with the open job that holds the key.</summary>
    public sealed record Skip(WorkflowId Holder) : KeyDecision;

    /// <summary>Change nothing, and reply with the job that an earlier try of the call has stored.</summary>
    public sealed record Repeat : KeyDecision;

    /// <summary>Change nothing, and reply with an error.</summary>
    public sealed record Reject(Refused Rejection) : KeyDecision;
}
