using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Saves the call of a proposal that has lost its plain key to a job that was cancelled before the call. A node that didn't know that job
/// has stored the proposal, where an informed one would have renewed the key. See docs/internals/jobs.md.
/// </summary>
internal sealed class LostProposalRenewer(
    TurnContext turn, CellStore store, RunWriter writes, KeyRenewer renewer, JobKeyServer keys, JobKeyEnforcer keyRules,
    ArchiveLoader loads)
{
    // As for a new call, a damaged history file must not block the key.
    private readonly HashSet<WorkflowId> _withoutHistory = [];

    /// <summary>
    /// Supersedes the proposal with a copy if its call renews the key. Returns false if that can't be decided yet, and calls
    /// <paramref name="onLoaded"/> if a read from the archive was the reason.
    /// </summary>
    public bool TryRenew(WorkflowCells proposal, Action onLoaded)
    {
        if (proposal is not { AwaitsKey: true, HasReusableKey: false, Submission.Options: { After: null } options }
            || (options.Call == default && options.CallBits == 0) || !store.System.Level.IsActive(ClusterVersion.V7))
            return true;
        if (turn.IsInMinorityOrDemoted || !proposal.IsComplete) return false;

        // A direct call has kept only its random bits, and was made when the proposal was stored.
        var callId = options.Call == default ? new CallId(KeyedJobs.UnixUsOf(proposal.Created), options.CallBits) : options.Call;
        var call = HeldCallResolver.CallOf(proposal) with { Options = options with { Call = callId, CallBits = 0 } };
        var id = proposal.Id;
        if (!_withoutHistory.Remove(id) && renewer.PlacesFor(call).Any(loads.MustLoad))
        {
            loads.TryLoad(renewer.PlacesFor(call), 0, isRead =>
            {
                if (!isRead) _withoutHistory.Add(id);
                onLoaded();
            });
            return false;
        }

        if (renewer.FindRenewal(call) is not { } renewal) return true;
        var copy = keys.LateReplacements.WithArgumentsOf(id, renewal with { Options = renewal.Options! with { IsKeyGuarded = false } });
        writes.WriteDefinition(copy);
        keyRules.Supersede(proposal, store.Find(copy.Id)!);
        keys.OnStored(copy, supersededBy: null);
        return true;
    }
}
