using Swim.Core.Agreement;
using Swim.Core.Cells;
using Swim.Core.Cells.Journals;
using Swim.Core.Contract;
using Swim.Core.Contract.Journals;
using Swim.Core.Planning.Claims;
using Swim.Core.Planning.Credits;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Journals;

namespace Swim.Core.Planning.Methods;

/// <summary>
/// Builds the request for each attempt of a workflow method, and appends the method's response to its journal. Such an exchange is a
/// decision: the method receives what has happened since its last decision, and returns what to start next. <c>MethodPlanner</c> describes
/// the protocol.
/// </summary>
internal sealed class Decisions(ReplicaCall call, CellStore store, RunWriter writes, Proposer proposer, Offers offers)
{
    // The approximate memory of a call's child workflow, apart from its values.
    private const int BytesOfChild = HeldMemory.OfWorkflow + HeldMemory.OfRun + HeldMemory.OfTask + HeldMemory.OfStep + 1_500;

    private readonly MethodStatuses _statuses = new(call, writes);
    private readonly StepDefinitions _definitions = new();

    /// <summary>The arguments in every dispatch. The method receives its real arguments with its first input.</summary>
    public static byte[] NoArguments => [.. "{}"u8];

    /// <summary>Adds the decision request to the dispatch of an attempt that has just been claimed in an open term.</summary>
    public Dispatch Ask(WorkflowCells root, Dispatch dispatch)
    {
        var method = root.Method!;
        var inputs = new DecisionInputs(root, method.Journal, call.Now.WallMs);
        if (Assertions.Enabled)
            Assertions.Check(method.Journal.End is null, "a method that has finished is not asked for another decision");
        var after = method.Journal.Decisions is [.., var last] ? last.Id : 0;
        var told = inputs.Take(dispatch.Attempt, dispatch.Arguments);
        var request = new DecisionRequest(IdOf(dispatch.Attempt.Token), after, inputs.TimeMs, told) { Needs = method.Journal.Needs };
        method.Asked = new AskedDecision(dispatch.Attempt, proposer.FindOpen(root)?.Term ?? default, request);
        method.TriedWith = offers.Directory;
        var bytes = request.Inputs.Sum(static input => input.Json.Length);
        root.Run!.LastArgumentBytes = bytes;
        store.Budget.Spend(bytes);
        return dispatch with { Arguments = NoArguments, ForWorker = dispatch.ForWorker! with { Decide = request } };
    }

    /// <summary>
    /// Appends the method's response, but only if this planner made the request and still holds the same term. Otherwise, the decision is
    /// requested again.
    /// </summary>
    public void Commit(WorkflowCells root, AttemptEnded ended)
    {
        var method = root.Method!;
        var attempt = ended.Attempt;
        root.Run!.Touch(attempt.Task);
        var answer = DecisionAnswer.Decode(ended.Outcome.Output);
        if (method.Asked is { } asked && asked.Attempt == attempt && !MissesEvent(method.Journal, asked.Request, answer)
            && !TryOvertakeWithCancel(method, attempt, answer) && proposer.FindOpen(root) is { TailSerial: null } lead
            && lead.Term == asked.Term)
        {
            method.Asked = null;
            var fault = TryAppend(lead, asked.Request, answer, ended.Outcome.Output.Length);
            if (fault is not null) _statuses.Block(root, attempt.Generation, attempt.Attempt, fault);
            else method.DecidedIn = attempt.Generation;
        }
        else if (method.DecidedIn != attempt.Generation && ClaimBook.StatusOf(root, attempt) is { } status)
        {
            _statuses.Repeat(root, status);
        }
    }

    /// <summary>
    /// Appends a final decision without running the method, for a run that was stopped before its first decision or by force.
    /// </summary>
    public void CancelWithoutCode(Leadership lead)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                lead.Root.IsForced || (lead.Root.Phase != WorkflowPhase.Active && lead.Root.Method!.Journal.Decisions.Count == 0),
                "only a forced cancellation skips the cleanup code of a method that has started");
        }
        var decision = new Decision(IdOf(writes.Tick().Value), call.Now.WallMs, [], [new DecisionCommand(CommandKind.Cancelled)]);
        proposer.Append(lead, decision.Id, Blob.Of(new StoredDecision(decision, []).Encode()));
    }

    /// <summary>
    /// Appends the entry for a manual retry, which voids the decisions since the last call. If entries found in this term forbid the retry,
    /// the run keeps its outcome.
    /// </summary>
    public void Rewind(Leadership lead)
    {
        var root = lead.Root;
        var journal = root.Method!.Journal;
        var goesBack = journal.End is not null && MethodRetry.WhyNot(root) is null;
        var children = goesBack ? MethodRetry.ChildrenToReopen(root) : [];
        var retry = new StoredRetry(root.Generation, [.. children.Select(static child => (child.Lineage!.Round, child.Generation))]);
        var kept = goesBack ? journal.LastCallIn : lead.Tail?.Number ?? 0;
        proposer.Append(lead, IdOf(writes.Tick().Value), writes.WriteParts(root.Id, retry.Encode()), kept);
    }

    // Returns true if the method finished because a poll found nothing, but an event has been stored since.
    private static bool MissesEvent(Journal journal, DecisionRequest request, DecisionAnswer? answer) =>
        answer?.Commands is [.., { EndsRun: true }] && request.Inputs.Any(input =>
            input.Kind == InputKind.Due && journal.FindStep(input.Step) is { } wait && journal.Inbox.HasEventFor(wait));

    // Returns true if the method wants to continue as a new run, but was cancelled first. It is then asked again with only the
    // cancellation, so that it can clean up.
    private static bool TryOvertakeWithCancel(MethodRun method, AttemptId attempt, DecisionAnswer? answer)
    {
        if (answer?.Continues != true || !method.IsCancelPending || method.Journal.Decisions.Count == 0) return false;
        if (method.CancelOvertakesIn == attempt.Generation) return false;
        method.CancelOvertakesIn = attempt.Generation;
        return true;
    }

    private ulong IdOf(ulong token) => Math.Max(1, StableHash.Of(token, call.Self.Value));

    private TaskFailure? TryAppend(Leadership lead, DecisionRequest request, DecisionAnswer? answer, int bytes)
    {
        var root = lead.Root;
        if (bytes > JournalLimits.DecisionBytesMax)
            return new(AnswerCheck.TooLarge, $"One decision exceeds {JournalLimits.DecisionBytesMax} bytes: start fewer calls at once.", false);
        if (answer is null)
            return new(AnswerCheck.Invalid, $"{root.Method!.Task.Tool} has answered as a handler does: register it as a workflow method.", false);

        // A stop that is stored before the final decision ends the whole chain, even if the method ignores it.
        if (root.Phase != WorkflowPhase.Active && answer.Continues)
            answer = answer with { Commands = [.. answer.Commands.SkipLast(2), new DecisionCommand(CommandKind.Cancelled)] };
        var check = new AnswerCheck(store, _definitions, root, request, answer);
        if (check.FindFault() is { } fault) return fault;
        var body = check.Stored.Encode();
        if ((WhyNoRoom(root, check.Stored, body.Length) ?? WhyNoRoomToContinue(root, answer)) is { } full) return full;
        if (answer.Commands is [.., { EndsRun: true }]) lead.FinalEntryId = request.Id;
        proposer.Append(lead, request.Id, writes.WriteParts(root.Id, body));
        return null;
    }

    // A method that continues without ever waiting creates runs in a tight loop, so it has to obey the limits for new work.
    private TaskFailure? WhyNoRoomToContinue(WorkflowCells root, DecisionAnswer answer) =>
        answer.Continues && root.Method!.Journal.Decisions.Count == 0 && writes.Memory.WhyNotTake(root.Bucket, 0) is { } refusal
            ? new(MemoryShares.NotEnough, refusal.Message, Retryable: false)
            : null;

    // The final decision is always accepted if it fits in a blob, so that a run that has reached a limit can still finish.
    private TaskFailure? WhyNoRoom(WorkflowCells root, StoredDecision stored, int bytes)
    {
        var commands = stored.Decision.Commands;
        if (bytes <= Blob.BytesMax && commands is [.., { EndsRun: true }]) return null;
        if (bytes > Blob.BytesMax || root.Method!.Journal.Bytes + bytes > root.WithReserve(JournalLimits.BytesMax))
            return new(AnswerCheck.TooLarge, $"The journal would exceed {JournalLimits.BytesMax >> 20} MiB. {AnswerCheck.TooLargeRemedy}", false);
        var needed = bytes + commands.Where(static command => command.Kind == CommandKind.Call)
            .Sum(command => (long)BytesOfChild + command.Json.Length + stored.Documents[command.Document].Length);

        return writes.Memory.FailureOfWorkflow(root, needed) ?? writes.Memory.FailureOf(root, needed);
    }
}
