using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Serves <c>SubmitCommand</c> on an owner of the workflow's bucket. It stores a new workflow within the limits of this node and of the
/// namespace, and recognizes a repeated submission.
/// </summary>
/// <remarks>
/// <c>CommandServer</c> passes a submission to <c>SubmissionServer.Serve</c>, which takes these steps:
/// <list type="number">
/// <item>If the job key is reusable, <c>JobKeyServer.Decide</c> returns a <c>KeyDecision</c>. It may reject the submission, or skip it in
/// favor of an open workflow.</item>
/// <item>If a plain key has a proposal that is still undecided, the submission waits for that decision in <c>KeyWaitTable</c>.</item>
/// <item><c>SubmissionServer.Validate</c> checks ownership, the idempotency key, the language level, the parent of a continuation, the
/// backlog and memory. <c>AcceptedWorkGate</c> lets what an open workflow sends exceed the last two.
/// <c>SubmissionServer.ConfirmSender</c> first waits for the sender's owners, if this node isn't one of them.</item>
/// <item>If the workflow has already been deleted, its tombstone proves that it was stored, and the reply is sent immediately.</item>
/// <item>If the namespace has limits, <c>SubmissionServer.RequestAdmission</c> asks the node that enforces them.</item>
/// <item><c>RunWriter.WriteDefinition</c> stores the workflow, <c>JobKeyServer.OnStored</c> applies the key's rule, and
/// <c>PlanningWorklist.PlanNow</c> plans the workflow in the same turn.</item>
/// <item>If the key is a user's, the reply waits in <c>KeyWaitTable</c> until this workflow or another has been given the key. If
/// that decision is postponed, neither this step nor step 2 waits, and the reply says that the key is unconfirmed.</item>
/// <item><c>DurabilityWaitTable.Add</c> sends the reply once enough owners have the workflow.</item>
/// </list>
/// <para>
/// The state may change while a submission waits, so <c>SubmissionServer.ServeAgain</c> then starts at step 1.
/// </para>
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>A repeated submission has the same ID, and writes nothing if the workflow is already complete here.</item>
/// <item>An idempotency key that belongs to a workflow with another ID is rejected.</item>
/// <item>The reply states the durability level that was reached. That is below the requested level only after a timeout, or if the missing
/// owners are down.</item>
/// </list>
/// </remarks>
internal sealed class SubmissionServer(
    TurnContext turn, CellStore store, RunWriter writes, WorkflowFinder finder, DurabilityWaitTable waits, CommandRelay relay)
{
    /// <summary>Identifies the buckets in which this node accepts no new work.</summary>
    public required WriterCap WriterCap { get; init; }

    public required BacklogTracker Backlog { get; init; }

    public required PlannerRole PlannerRole { get; init; }

    public required PlanningWorklist Plans { get; init; }

    public required ArchiveLoadGate ArchiveGate { get; init; }

    public required JobKeyServer JobKeys { get; init; }

    public required KeyRenewer Renewer { get; init; }

    public required KeyArbiter Keys { get; init; }

    public required KeyWaitTable KeyWaits { get; init; }

    /// <summary>Tells a full node whether a workflow that is stored here may send it work.</summary>
    public static Reply CheckSender(WorkflowCells sender, CheckSenderCommand check) => AcceptedWorkGate.CanSend(sender, check.Namespace)
        ? new Found(sender.Id)
        : new Refused(RefusalReason.NotFound, "NOT_FOUND", "The sender isn't running.");

    /// <summary>Returns the reply, or null if the reply is sent later.</summary>
    public Reply? Serve(CommandOrigin caller, SubmitCommand submit) => Serve(new PendingSubmission(caller, submit));

    /// <summary>Continues a submission once the key of the proposal that it waited for is decided, or that is postponed.</summary>
    public Reply? OnKeyDecided(KeyWait wait, WorkflowCells proposal) => wait switch
    {
        // The check has brought a cancellation that this node had missed. The forwarding node repeats the call, which then renews the key.
        _ when proposal is not { Phase: WorkflowPhase.Active, RivalHolder: null } && Renewer.IsOutdated(wait.Submission.Command) =>
            OwnerRejections.NotYet,
        _ when (wait is KeyWait.BeforeStoring || proposal.RivalHolder is not null)
            && Renewer.CheckCanSkip(wait.Submission.Command, wait.Submission.Command) is { } rejection => rejection,
        KeyWait.BeforeStoring => ServeAgain(wait.Submission),
        KeyWait.BeforeAcknowledging stored => Acknowledge(wait.Submission.Command, proposal, stored.Durability),
        _ => throw new InvariantException("every wait for a key can be resumed"),
    };

    private Reply? Serve(PendingSubmission pending)
    {
        var submit = pending.Command;
        if (submit.Options is { IsReusable: true }) return ServeWithReusableKey(pending, JobKeys.Resolve(submit));
        if (submit.Key.Length == 0) return Store(pending, submit);
        submit = KeptFailures.WithIdOfCurrentUse(store.Find(submit.Bucket), submit);
        if (FindUndecidedProposal(submit) is not { } proposal || Keys.Decide(proposal) != KeyProgress.Checking)
            return Store(pending, submit);
        KeyWaits.Add(proposal.Id, new KeyWait.BeforeStoring(pending));
        return null;
    }

    private Reply? ServeWithReusableKey(PendingSubmission pending, SubmitCommand submit) =>
        Apply(JobKeys.Decide(submit, Keys.MustHoldCall(submit)), pending, submit);

    private Reply? Apply(KeyDecision decision, PendingSubmission pending, SubmitCommand submit) => decision switch
    {
        KeyDecision.Store or KeyDecision.Repeat => Store(pending, submit),
        KeyDecision.StoreWithArgumentsOf(var newer) => Store(pending, JobKeys.LateReplacements.WithArgumentsOf(newer, submit)),
        KeyDecision.Supersede(var newer) => Store(pending, submit, supersededBy: newer),
        KeyDecision.Skip when Keys.MustRejectSkip(submit) => MinorityAnswers.SkipUnconfirmed,
        KeyDecision.Skip(var holder) => JobKeys.Skip(pending.Caller, submit, holder),
        KeyDecision.Reject(var rejection) => rejection,
        _ => throw new InvariantException("every decision about a key has an action"),
    };

    // Stores the workflow unless it is already stored, and acknowledges it. `submit` is the pending command after its key's rule.
    private Reply? Store(PendingSubmission pending, SubmitCommand submit, WorkflowId? supersededBy = null)
    {
        var (caller, hasPlainKey) = (pending.Caller, submit.Key.Length > 0 && submit.Options?.IsReusable != true);
        if (Validate(submit) is { } rejection) return Reject(caller, rejection);

        // `AckLevel.K` means that two owners have stored the workflow.
        if (finder.FindTombstone(submit.Id) is not null) return new Submitted(submit.Id, AckLevel.K, hasPlainKey);
        var isStored = store.Find(submit.Id)?.IsComplete == true;
        if (!isStored)
        {
            if (!pending.IsSenderConfirmed && writes.AcceptedWork.FindRemoteSender(submit) is { } sender
                && FindOverload(submit) is { } overload)
                return ConfirmSender(pending, sender, overload);
            var keyCheck = KeyCheckOf(submit);
            if (keyCheck is not null && pending.IsKeyCancelled is null) return CheckKey(pending, keyCheck);
            if (!pending.IsAdmitted && store.System.Limits.ContainsKey(submit.Namespace)) return RequestAdmission(pending, submit);
            if (pending.NamespaceRejection is { } atLimit && !writes.AcceptedWork.MayExceedNamespace(submit)) return atLimit;
            Write(pending, submit, supersededBy);
            if (keyCheck is not null && pending.IsKeyCancelled == false) CancelIfKeyCancelled(submit.Id, keyCheck);
        }

        if (Assertions.Enabled)
        {
            Assertions.Check(
                store.Find(submit.Id)?.MayHave(CellKind.Definition) == true,
                "a submission is acknowledged only after its definition is stored");
        }

        var cells = store.Find(submit.Id)!;
        var wait = waits.CreateWait(caller, cells, submit.Ack) with { Existing = isStored && hasPlainKey };
        if (!hasPlainKey || Keys.Decide(cells) != KeyProgress.Checking) return Acknowledge(submit, cells, wait);
        KeyWaits.Add(cells.Id, new KeyWait.BeforeAcknowledging(pending, wait));
        return null;
    }

    private void Write(PendingSubmission pending, SubmitCommand submit, WorkflowId? supersededBy)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                turn.Placement.Acts(submit.Bucket) && !turn.IsDiskFull, "only an acting owner with disk space stores a submission");
        }

        var overload = submit.EnqueuedBy is null ? null : FindOverload(submit);
        var options = Keys.MarkProposal(submit, JobKeys.OptionsToStore(submit));
        writes.WriteDefinition(ReferenceEquals(options, submit.Options) ? submit : submit with { Options = options });
        writes.AcceptedWork.OnStored(submit, overload, exceedsNamespace: pending.NamespaceRejection is not null);
        if (pending.IsKeyCancelled == true) writes.WriteStop(store.Find(submit.Id)!, StopCause.Cancelled);
        JobKeys.OnStored(submit, supersededBy);
        Plans.PlanNow(submit.Id);
    }

    // The wait doesn't cover the choice of the key, which any owner would repeat for a sole proposal. So both share one round trip.
    private Reply? Acknowledge(SubmitCommand submit, WorkflowCells cells, DurabilityWait wait)
    {
        if (!cells.IsKeyGuarded) return waits.Add(wait);
        if (cells is { HasReusableKey: false, RivalHolder: { } holder }) return Reject(wait.Caller, KeyTaken(holder));
        if (cells is not { AwaitsKey: true, HasReusableKey: false, Phase: WorkflowPhase.Active })
            return waits.Add(wait with { IsKeyUnconfirmed = cells.IsKeyUnconfirmed });
        if (Renewer.NeedsConfirmedKey(submit)) return MinorityAnswers.ContinuationUnconfirmed;
        JobKeys.RecordUnconfirmedCall(submit, cells);
        return waits.Add(wait with { Writes = [.. cells.LastWrites], IsKeyUnconfirmed = true });
    }

    // Every majority of up to four owners includes one of any two disks. A choice that another node has made is already on two. With more
    // owners, the wait ends once half of them have it.
    private Reply? Reject(CommandOrigin caller, Refused rejection)
    {
        if (rejection.Holder is not { } id || store.Find(id) is not { KeyConfirmation: { } choice } holder) return rejection;
        var level = turn.Placement.Map.HomeOwners(holder.Bucket).Length <= 4 ? AckLevel.K : AckLevel.All;
        return level == AckLevel.K && choice.Node != turn.Self
            ? rejection
            : waits.Add(waits.CreateRejectionWait(caller, holder, choice, rejection) with { Level = level });
    }

    private WorkflowCells? FindUndecidedProposal(SubmitCommand submit)
    {
        if (HolderOf(submit) is not { } holder || store.Find(holder) is not { IsKeyUndecided: true } proposal) return null;
        if (!turn.Placement.Acts(submit.Bucket)) return null;
        return proposal.Rivals.FirstOrDefault(rival => rival.Id == submit.Id) ?? proposal;
    }

    private Refused KeyTaken(WorkflowId holder) => new(
        RefusalReason.AlreadyExists, "KEY_TAKEN",
        $"Workflow {holder} already uses this idempotency key with a different document or input. Choose another key.")
    {
        Holder = holder,
        IsKeyUnconfirmed = store.Find(holder)?.IsKeyUnconfirmed == true,
    };

    // Always returns null, because the reply is sent once the sender's owners have answered. A real sender repeats a rejected submission.
    private Reply? ConfirmSender(PendingSubmission pending, WorkflowId sender, Refused overload)
    {
        relay.SendInternal(new CheckSenderCommand(pending.Command.Namespace, sender), reply =>
            pending.Caller.SendReply(turn, reply is Found ? ServeAgain(pending with { IsSenderConfirmed = true }) : overload));
        return null;
    }

    // A continuation from an outbox or a workflow method may arrive after its key was cancelled, which another bucket has recorded.
    private CheckKeyCancelledCommand? KeyCheckOf(SubmitCommand submit) =>
        submit is { Options: { After: not null, Call.UnixUs: > 0 } options, IsNewCall: false }
        && store.System.Level.IsActive(ClusterVersion.V7)
            ? new CheckKeyCancelledCommand(submit.Namespace, submit.Key, options.Call)
            : null;

    // Always returns null, because the reply is sent once the key's owners have answered.
    private Reply? CheckKey(PendingSubmission pending, CheckKeyCancelledCommand check)
    {
        relay.SendInternal(check, reply => pending.Caller.SendReply(
            turn, reply is Operated answer ? ServeAgain(pending with { IsKeyCancelled = answer.Count > 0 }) : reply));
        return null;
    }

    // A cancellation that came between the check and the write has missed the continuation.
    private void CancelIfKeyCancelled(WorkflowId id, CheckKeyCancelledCommand check) => relay.SendInternal(check, reply =>
    {
        if (reply is Operated { Count: > 0 }) relay.SendInternal(new CancelCommand(check.Namespace, id), static _ => { });
    });

    // Always returns null, because the reply is sent once the node that enforces the limits has answered.
    private Reply? RequestAdmission(PendingSubmission pending, SubmitCommand submit)
    {
        var admit = new AdmitCommand(submit.Namespace, submit.Id, store.ParseDefinition(submit.Definition)?.Tasks.Count ?? 0)
        {
            MayExceedCapacity = writes.AcceptedWork.MayExceedNamespace(submit),
        };
        relay.SendInternal(admit, reply => pending.Caller.SendReply(turn, reply as Refused ?? ServeAgain(Admitted(reply))));
        return null;

        // The limiter doesn't reject a workflow that it has admitted before, even if the allowance then had no room for it.
        PendingSubmission Admitted(Reply reply) => pending with
        {
            IsAdmitted = true,
            NamespaceRejection = submit.EnqueuedBy is not null && reply is NamespaceUse usage
                && store.System.Limits.TryGetValue(submit.Namespace, out var limits) ? NamespaceLimiter.CheckCapacity(limits, usage) : null,
        };
    }

    // `CommandServer` has checked both conditions for the first try, but they may have changed during a wait.
    private Reply? ServeAgain(PendingSubmission pending)
    {
        var (caller, submit, _) = pending;
        if (ArchiveGate.MustWait(submit)) return ArchiveGate.LoadAndServe(caller, submit, () => ServeAgain(pending));
        return PlannerRole.HasCompleteReplica(submit.Bucket) ? Serve(pending) : OwnerRejections.NotYet;
    }

    private Refused? Validate(SubmitCommand submit)
    {
        if (!turn.Placement.Acts(submit.Bucket)) return OwnerRejections.NotOwner;
        if (submit.Key.Length > 0 && HolderOf(submit) is { } holder && holder != submit.Id
            && store.Find(submit.Id)?.IsKeyUndecided != true)
            return KeyTaken(holder);
        if (store.Find(submit.Id)?.IsComplete == true) return null;
        if (WriterCap.RejectsNewWork(submit.Bucket)) return WriterCap.Rejection;
        if (LevelRequirements.CheckCanStore(turn, store, submit) is { } rejection) return rejection;
        if (finder.FindTombstone(submit.Id) is not null) return null;
        if (submit.Options?.After is { } parent && ValidateParent(submit, parent) is { } noParent) return noParent;
        if (InheritedLabels.Validate(submit, store) is { } tooMany) return tooMany;
        if (EphemeralVoters.Validate(turn, submit.Definition.Span) is { } noVoters) return noVoters;
        return FindOverload(submit) is { } overload && !writes.AcceptedWork.MayExceed(overload, submit) ? overload : null;
    }

    private Refused? FindOverload(SubmitCommand submit) =>
        writes.Memory.ValidateNewWorkflow(submit.Bucket, submit.Input.Length + JsonSize.InMemory(submit.Definition.Span))
        ?? Backlog.Rejection;

    private Refused? ValidateParent(SubmitCommand submit, WorkflowId parent)
    {
        var get = new GetCommand(submit.Namespace, parent, TimeSpan.Zero);

        // The continuation could reach a planner that has a cancelled job with the parent's ID, before the parent's call does.
        if (finder.Find(get) is { AwaitsKey: true, Phase: WorkflowPhase.Active, UnconfirmedCall: not null })
            return MinorityAnswers.ContinuationUnconfirmed;
        if (finder.Find(get) is not null || finder.FindTombstone(parent) is not null) return null;
        var notFound = finder.RejectUnknown(get);
        return notFound.Reason != RefusalReason.NotFound ? notFound : new Refused(
            RefusalReason.NotFound, "PARENT_NOT_FOUND",
            $"There is no workflow {parent} in this namespace to continue. Check the ID, and that both have the same namespace.");
    }

    private WorkflowId? HolderOf(SubmitCommand submit) =>
        store.Find(submit.Bucket)?.HolderOf(submit.Id.Place, submit.Namespace, submit.Key);
}
