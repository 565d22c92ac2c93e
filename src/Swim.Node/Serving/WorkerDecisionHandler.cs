using System.Collections.Concurrent;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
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
        var level = 0;
        var steps = new StepDocumentCompiler(_compiler, Admit, answer.Documents);
        var reader = new DecisionAnswerReader(_compiler, steps, new OutgoingMessageReader(_compiler, Admit), node.ClusterLevel);
        var (output, failure) = await reader.ReadAsync(answer, cancel).ConfigureAwait(false);
        failure ??= AuthorizeMessages(token, answer) ?? _returnedWorkflows.CheckLevel(level, isRetryable: false);
        return failure is null
            ? new ResultInput(token, AttemptOutcomeKind.Succeeded, output, TaskFailure.None)
            : new ResultInput(token, AttemptOutcomeKind.Failed, default, failure);

        ParsedDocument Admit(ParsedDocument parsed)
        {
            level = Math.Max(level, parsed.Definition.Level);
            return _returnedWorkflows.Authorize(parsed);
        }
    }

    /// <summary>Returns the next page of a journal, or a page with an error if it can't be read.</summary>
    public async Task<V1.NodeMessage> ReadJournalAsync(string token, V1.ReadJournal read, CancellationToken cancel) =>
        new() { Token = token, Journal = await PageAsync(token, read.After, cancel).ConfigureAwait(false) };

    // The message is sent with the permissions of the run's submitter. Without this check, a worker would gain all of those.
    private TaskFailure? AuthorizeMessages(string token, V1.DecisionAnswer answer)
    {
        if (worker is null || answer.Commands.FirstOrDefault(static command => command.Kind == Kind.Send) is not { } send) return null;
        var @namespace = _journalReadsByToken.GetValueOrDefault(token)?.Namespace ?? "";
        if (worker.Grants.Actions.HasFlag(MessageActions) && worker.Grants.Covers(@namespace)) return null;
        var denial = worker.MissingPermission($"the role submit@{@namespace} for the worker");
        node.Recorder.RecordDenial(worker, denial);
        return new TaskFailure(
            "PERMISSION_DENIED", $"The step '{send.Name}' was rejected. {denial.ToException().Status.Detail}", Retryable: false);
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
