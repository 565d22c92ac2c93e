using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Builds the request for each attempt of a workflow method, and appends the method's response to its journal. Such an exchange is a
/// decision: the method receives what has happened since its last decision, and returns what to start next. A planner may append only
/// during its term, a period of leadership that a quorum of the run's owners has confirmed. <c>MethodPlanner</c> describes the protocol.
/// </summary>
internal sealed class DecisionCoordinator(TurnContext turn, CellStore store, RunWriter writes, Proposer proposer, SlotOfferTable offers)
{
    // The approximate memory of a call's child workflow, apart from its values.
    private const int BytesOfChild =
        MemoryAccount.PerWorkflow + MemoryAccount.PerRun + MemoryAccount.PerTask + MemoryAccount.PerStep + 1_500;

    // Limits the size of one journal entry.
    private const int DiscardsMax = 1_000;

    private readonly MethodStatusWriter _statuses = new(turn, writes);
    private readonly StepDefinitionCache _definitions = new();

    /// <summary>
    /// The arguments in every dispatch of a workflow method. The method receives its real arguments with its first input.
    /// </summary>
    public static byte[] NoArguments => [.. "{}"u8];

    /// <summary>Adds the decision request to the dispatch of an attempt that has just been claimed in an open term.</summary>
    public Dispatch AttachRequest(WorkflowCells root, Dispatch dispatch)
    {
        var method = root.Method!;
        var inputs = new DecisionInputCollector(root, method.Journal, turn.Now.WallMs);
        if (Assertions.Enabled)
            Assertions.Check(method.Journal.FinalCommand is null, "a method that has finished is not asked for another decision");
        var previousId = method.Journal.Decisions is [.., var last] ? last.Id : 0;
        var deliveredInputs = inputs.Take(dispatch.Attempt, dispatch.Arguments);
        var request = new DecisionRequest(IdOf(dispatch.Attempt.Token), previousId, inputs.TimeMs, deliveredInputs)
        {
            MinVersion = method.Journal.MinVersion,
            DiscardedStep = method.Journal.DiscardedStep,
            MayIsolate = previousId == 0 ? store.System.Level.IsActive(ClusterVersion.V7) : method.Journal.CompensatesAbandoned,
        };
        method.RequestedDecision = new PendingDecision(dispatch.Attempt, proposer.FindOpenTerm(root)?.Term ?? default, request);
        method.WorkersAtLastTry = offers.Directory;
        var bytes = request.Inputs.Sum(static input => input.Json.Length);
        root.Run!.LastArgumentBytes = bytes;
        store.Budget.Spend(bytes);
        return dispatch with { Arguments = NoArguments, ForWorker = dispatch.ForWorker! with { Decide = request } };
    }

    /// <summary>
    /// Appends the method's response, but only if this planner made the request, still holds the same term, and has no uncommitted entry
    /// (<c>PendingTailSerial</c>). Otherwise, the decision is requested again.
    /// </summary>
    public void Commit(WorkflowCells root, AttemptEnded ended)
    {
        var method = root.Method!;
        var attempt = ended.Attempt;
        root.Run!.Touch(attempt.Task);
        var answer = DecisionAnswer.Decode(ended.Outcome.Output);
        if (method.RequestedDecision is not { } pending || pending.Attempt != attempt
            || MissesEvent(method.Journal, pending.Request, answer))
        {
            RequestAgain(root, attempt);
        }
        else if (IsOvertakenByCancellation(method, attempt, answer))
        {
            // The next request delivers only the cancellation, so that the method can clean up.
            method.CancelFirstGeneration = attempt.Generation;
            RequestAgain(root, attempt);
        }
        else if (proposer.FindOpenTerm(root) is not { PendingTailSerial: null } leadership || leadership.Term != pending.Term)
        {
            RequestAgain(root, attempt);
        }
        else
        {
            method.RequestedDecision = null;
            var failure = TryAppend(leadership, pending.Request, answer, ended.Outcome.Output.Length);
            if (failure is not null) _statuses.Block(root, attempt.Generation, attempt.Attempt, failure);
            else method.DecidedGeneration = attempt.Generation;
        }
    }

    /// <summary>
    /// Appends a final decision without running the method, for a run that was stopped before its first decision or by force.
    /// </summary>
    public void CancelWithoutCode(Leadership leadership)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                leadership.Root.IsForceCancelled
                    || (leadership.Root.Phase != WorkflowPhase.Active && leadership.Root.Method!.Journal.Decisions.Count == 0),
                "only a forced cancellation skips the cleanup code of a method that has started");
        }

        var decision = new Decision(IdOf(writes.NextTimestamp().Value), turn.Now.WallMs, [], [new DecisionCommand(CommandKind.Cancelled)]);
        proposer.Append(leadership, decision.Id, Blob.Of(new StoredDecision(decision, []).Encode()));
    }

    /// <summary>
    /// Appends the entry for a manual retry, which voids the decisions since the last call. If entries found in this term forbid the retry,
    /// the run keeps its outcome.
    /// </summary>
    public void Rewind(Leadership leadership)
    {
        var root = leadership.Root;
        var journal = root.Method!.Journal;
        var rewinds = journal.FinalCommand is not null && MethodRetry.ValidateRewind(root) is null;
        var children = rewinds ? MethodRetry.ChildrenToReopen(root) : [];
        var retry = new StoredRetry(root.Generation, [.. children.Select(static child => (child.Lineage!.Round, child.Generation))]);
        var keptEntry = rewinds ? journal.LastCallEntry : leadership.Tail?.Number ?? 0;
        proposer.Append(leadership, IdOf(writes.NextTimestamp().Value), writes.WriteChunks(root.Id, retry.Encode()), keptEntry);
    }

    /// <summary>
    /// Appends an entry that discards expired requests. It rewinds nothing, and makes the planner request a new decision.
    /// </summary>
    public void DiscardExpired(Leadership leadership)
    {
        var (root, method) = (leadership.Root, leadership.Root.Method!);
        var expired = method.Journal.Inbox.Expired.Take(DiscardsMax).Select(static cell => CellPayloads.Read(cell, EventValue.Read));
        var retry = new StoredRetry(method.Journal.Generation, []) { Discarded = [.. expired.Select(static sent => (sent.Name, sent.Id))] };
        (method.RequestedDecision, method.LastExpiryMs) = (null, turn.Now.WallMs);
        var body = writes.WriteChunks(root.Id, retry.Encode());
        proposer.Append(leadership, IdOf(writes.NextTimestamp().Value), body, rewindsTo: leadership.Tail?.Number ?? 0);
    }

    // Returns true if the method finished because a poll (a wait with a zero timeout) found no event, but an event has been stored since.
    private static bool MissesEvent(Journal journal, DecisionRequest request, DecisionAnswer? answer) =>
        answer?.Commands is [.., { EndsRun: true }] && request.Inputs.Any(input =>
            input.Kind == InputKind.Due && journal.FindStep(input.Step) is { } wait && journal.Inbox.HasEventFor(wait));

    // Returns true if the method wants to continue as a new run, but was cancelled first. This happens at most once per generation.
    private static bool IsOvertakenByCancellation(MethodRun method, AttemptId attempt, DecisionAnswer? answer) =>
        answer?.ContinuesAsNew == true && method.IsCancelPending && method.Journal.Decisions.Count > 0
        && method.CancelFirstGeneration != attempt.Generation;

    // Discards the attempt's response. Nothing is requested if the generation already has its decision, or a newer attempt is claimed.
    private void RequestAgain(WorkflowCells root, AttemptId attempt)
    {
        if (root.Method!.DecidedGeneration != attempt.Generation && ClaimTracker.StatusOf(root, attempt) is { } status)
            _statuses.RetryNow(root, status);
    }

    private ulong IdOf(ulong token) => Math.Max(1, StableHash.Of(token, turn.Self.Value));

    private TaskFailure? TryAppend(Leadership leadership, DecisionRequest request, DecisionAnswer? answer, int bytes)
    {
        var root = leadership.Root;
        if (bytes > JournalLimits.DecisionBytesMax)
            return new(DecisionValidator.TooLarge,
                $"One decision exceeds {JournalLimits.DecisionBytesMax} bytes: start fewer calls at once.", false);
        if (answer is null)
            return new(DecisionValidator.Invalid,
                $"{root.Method!.Task.Tool} has answered as a handler does: register it as a workflow method.", false);

        // A chain is a series of runs, each of which continues as the next. A stop that is stored before the final decision ends the whole
        // chain, even if the method ignores it. So the last two commands, which continue and return, are replaced.
        if (root.Phase != WorkflowPhase.Active && answer.ContinuesAsNew)
            answer = answer with { Commands = [.. answer.Commands.SkipLast(2), new DecisionCommand(CommandKind.Cancelled)] };
        var validator = new DecisionValidator(store, _definitions, root, request, answer);
        if (validator.Validate() is { } failure) return failure;
        var stored = validator.Stored;
        if (stored.MessagePrefix != 0 && store.System.Level.IsActive(ClusterVersion.V7))
            stored = stored with { AheadMs = root.Method!.Journal.AheadMs };
        var body = stored.Encode();
        if ((CheckCapacity(root, stored, body.Length) ?? CheckCapacityToContinue(root, answer)) is { } memoryFailure)
            return memoryFailure;
        if (answer.Commands is [.., { EndsRun: true }]) leadership.FinalEntryId = request.Id;
        proposer.Append(leadership, request.Id, writes.WriteChunks(root.Id, body));
        return null;
    }

    // A method that continues without ever waiting creates runs in a tight loop, so it has to obey the limits for new work. But a
    // successor takes its predecessor's place, so it needn't wait for open workflows to free memory, which may all be doing the same.
    private TaskFailure? CheckCapacityToContinue(WorkflowCells root, DecisionAnswer answer) =>
        answer.ContinuesAsNew && root.Method!.Journal.Decisions.Count == 0
            && writes.Memory.ValidateNewWorkflow(root.Bucket, 0) is { } rejection
            && !(rejection.Code == "MEMORY_FULL" && store.History.CanArchive)
            ? new(MemoryShares.NotEnough, rejection.Message, Retryable: false)
            : null;

    // The final decision is always accepted if it fits in a blob, so that a run that has reached a limit can still finish.
    private TaskFailure? CheckCapacity(WorkflowCells root, StoredDecision stored, int bytes)
    {
        var commands = stored.Decision.Commands;
        if (bytes <= Blob.BytesMax && commands is [.., { EndsRun: true }]) return null;
        if (bytes > Blob.BytesMax || root.Method!.Journal.Bytes + bytes > root.WithReserve(JournalLimits.BytesMax))
            return new(DecisionValidator.TooLarge,
                $"The journal would exceed {JournalLimits.BytesMax >> 20} MiB. {DecisionValidator.TooLargeRemedy}", false);
        var needed = bytes + commands.Where(static command => command.Kind == CommandKind.Call)
            .Sum(command => (long)BytesOfChild + command.Json.Length + stored.Documents[command.Document].Length);

        // A small node rejects large values before its workflows take turns. If every run needed such a decision, none would finish. So
        // the run then gets the overdraft of a leader.
        if (!writes.Memory.IsFull(root.Bucket) && writes.Memory.FindStorageFailure(root, needed) is not null)
            writes.Memory.Overdraft.Add(root);
        return writes.Memory.FindWorkflowLimitFailure(root, needed) ?? writes.Memory.FindStorageFailure(root, needed);
    }
}
