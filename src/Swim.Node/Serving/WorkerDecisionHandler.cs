using System.Collections.Concurrent;
using Swim.Core.Contract;
using Swim.Core.Contract.Journals;
using Swim.Core.Execution.Workers;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Node.Security.Access;
using Kind = Swim.V1.DecisionCommand.Types.Kind;

namespace Swim.Node.Serving;

/// <summary>
/// Serves the workflow methods of one worker connection: it validates their decisions, and reads their journals for replay. This class is
/// thread-safe.
/// </summary>
internal sealed class WorkerDecisionHandler(IApiNode node, ApiCall? worker)
{
    // A message can signal a workflow or start one.
    private const ActionGrants MessageActions = ActionGrants.Signal | ActionGrants.Enqueue;

    private const string MemberTooOld = "MEMBER_TOO_OLD";

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, ReadJournalCommand> _journalReadsByToken = new(StringComparer.Ordinal);
    private readonly WorkflowCompiler _compiler = new(node, worker);
    private readonly ReturnedWorkflowValidator _returnedWorkflows = new(node, worker);

    /// <summary>
    /// Tracks which decisions are assigned to the worker, because it may read only the journals of those. Call this for each output before
    /// the worker receives it.
    /// </summary>
    public void OnOutput(WorkerOutput output)
    {
        if (output is AssignToWorker { Dispatch.ForWorker: { Decide: { } decide } details } assign)
            _journalReadsByToken[assign.Token] =
                new ReadJournalCommand(details.Namespace, assign.Dispatch.Attempt.Workflow, 0, decide.After);
        else if (output is ReleaseWorker release)
            _journalReadsByToken.TryRemove(release.Token, out _);
    }

    /// <summary>Returns the attempt's result: either the validated decision as its output, or the failure that blocks the run.</summary>
    public async Task<ResultInput> ReadAsync(string token, V1.DecisionAnswer answer, CancellationToken cancel)
    {
        var steps = new StepDocumentCompiler(_compiler, _returnedWorkflows.Authorize, answer.Documents);
        var reader = new DecisionAnswerReader(_compiler, steps, new OutgoingMessageReader(_compiler, _returnedWorkflows.Authorize));
        TaskFailure? levelFailure = null;
        var (output, failure) = await reader.ReadAsync(answer, MayRollBackRequestsAsync, cancel).ConfigureAwait(false);
        failure ??= levelFailure ?? await AdmitMessagesAsync(token, answer, cancel).ConfigureAwait(false)
            ?? await RaiseLevelForAsync(answer, steps, cancel).ConfigureAwait(false);

        // A failure to raise the level is ignored here. The planner blocks only the runs that depend on the method's grants.
        if (failure is null && worker is not null && answer.Grants.Count > 0 && !IsLevelHeldBelow(JournalLimits.LevelOfGrants))
            await _returnedWorkflows.RaiseLevelAsync(JournalLimits.LevelOfGrants, cancel).ConfigureAwait(false);
        return failure is null
            ? new ResultInput(token, AttemptOutcomeKind.Succeeded, output, TaskFailure.None)
            : new ResultInput(token, AttemptOutcomeKind.Failed, default, failure);

        // Such a method already ran on version 0.6, so it isn't blocked during an upgrade, and doesn't overrule AutoRaiseLevel. Its
        // compensations stay with the run instead.
        async Task<bool> MayRollBackRequestsAsync()
        {
            if (IsLevelHeldBelow(JournalLimits.LevelOfMessages)) return false;
            var rejection = await _returnedWorkflows.RaiseLevelAsync(JournalLimits.LevelOfMessages, cancel).ConfigureAwait(false);
            if (rejection?.Code != MemberTooOld) levelFailure = rejection;
            return rejection is null;
        }
    }

    /// <summary>Returns the next page of a journal, or a page with an error if it can't be read.</summary>
    public async Task<V1.NodeMessage> ReadJournalAsync(string token, V1.ReadJournal read, CancellationToken cancel) =>
        new() { Token = token, Journal = await PageAsync(token, read.After, cancel).ConfigureAwait(false) };

    private static string? NewFeatureOf(V1.DecisionCommand command) => command.Kind switch
    {
        Kind.WaitForStop => "A step has the option WaitForStop",
        Kind.Reply => "The method replies to a request",
        _ => null,
    };

    private bool IsLevelHeldBelow(int level) => node.ClusterLevel < level && node.Members.Any(static member => member.Meta.HoldsLevel);

    // The message is sent with the permissions of the run's submitter. Without this check, a worker would gain all of those.
    private async Task<TaskFailure?> AdmitMessagesAsync(string token, V1.DecisionAnswer answer, CancellationToken cancel)
    {
        if (answer.Commands.FirstOrDefault(static command => command.Kind == Kind.Send) is not { } send) return null;
        var @namespace = _journalReadsByToken.GetValueOrDefault(token)?.Namespace ?? "";
        if (worker is not null && !(worker.Grants.Actions.HasFlag(MessageActions) && worker.Grants.Covers(@namespace)))
        {
            var denial = worker.MissingPermission($"the role submit@{@namespace} for the worker");
            node.Recorder.RecordDenial(worker, denial);
            return new TaskFailure(
                "PERMISSION_DENIED", $"The step '{send.Name}' was rejected. {denial.ToException().Status.Detail}", Retryable: false);
        }

        return await _returnedWorkflows.RaiseLevelAsync(JournalLimits.LevelOfMessages, cancel).ConfigureAwait(false) is { } rejection
            ? new TaskFailure(rejection.Code, $"The method sends a message to another workflow. {rejection.Message}", Retryable: false)
            : null;
    }

    private async Task<TaskFailure?> RaiseLevelForAsync(V1.DecisionAnswer answer, StepDocumentCompiler steps, CancellationToken cancel)
    {
        var feature = answer.Commands.Select(NewFeatureOf).FirstOrDefault(static feature => feature is not null);
        if (steps.MembersLevel >= LanguageLevel.OfJobControl) feature ??= "A step has a limit by a header";
        var level = LanguageLevel.OfJobControl;
        if (answer.Commands.Any(static command => command.Kind == Kind.Continue))
            (feature, level) = ("The method uses ContinueAs", LanguageLevel.OfQuorumChecks);
        if (feature is null) return null;
        return await _returnedWorkflows.RaiseLevelAsync(level, cancel).ConfigureAwait(false) is { } rejection
            ? new TaskFailure(rejection.Code, $"{feature}. {rejection.Message}", Retryable: false)
            : null;
    }

    private async Task<V1.JournalPage> PageAsync(string token, ulong after, CancellationToken cancel)
    {
        if (!_journalReadsByToken.TryGetValue(token, out var command))
            return new V1.JournalPage { Error = "This stream holds no decision with that token." };
        // The journal is empty before the first decision, and the core would interpret 0 as the latest decision.
        if (command.Until == 0) return new V1.JournalPage { FromStart = after != 0 };
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        if (node.HasDeadlines) deadline.CancelAfter(ReadTimeout);
        try
        {
            var reply = await node.SendAsync(command with { After = after }, deadline.Token).ConfigureAwait(false);
            return reply is JournalPage page
                ? JournalMapping.ToProto(page)
                : new V1.JournalPage { Error = (reply as Refused)?.Message ?? "The node is busy." };
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return new V1.JournalPage { Error = "No owner of the run answered in time." };
        }
    }
}
