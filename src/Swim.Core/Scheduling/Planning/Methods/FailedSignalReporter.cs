using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Stores a dead letter for each signal whose handler has failed. No sender learns of that failure, and the run continues and later
/// expires. The dead letter is a workflow in the run's bucket that fails at once, so it is listed and kept like any other failed work.
/// </summary>
internal sealed class FailedSignalReporter(CellStore store, RunWriter writes, ReplanQueue replans)
{
    // Error: SIGNAL_FAILED (workflow logic)
    // Remedy: Fix the cause, [send the signal again](docs/guide/entities.md#compensate-a-failed-signal), and delete the dead letter.
    /// <summary>The handler of a signal failed, and its run continued without that signal.</summary>
    public const string Code = "SIGNAL_FAILED";

    private const string TaskId = "signal";

    /// <summary>Reports the failed signals that this node hasn't examined yet. Like a failure's report, this bypasses all limits.</summary>
    public void Report(WorkflowCells run, Journal journal)
    {
        if (journal.UnexaminedSignals.Count == 0 || !store.System.Level.IsActive(ClusterVersion.V7)) return;
        while (journal.UnexaminedSignals.TryDequeue(out var wait))
        {
            var marker = new CellKey(run.Id, CellKind.SignalReported, new Subkey((ulong)wait.Number));
            if (run.Find(marker.Kind, marker.Subkey) is not null) continue;
            store.Budget.Spend(TurnBudget.EvaluationCost);
            var letter = LetterOf(run, wait);
            if (store.Find(letter.Id)?.IsComplete != true && run.OwningBucket!.Tombstones.Find(letter.Id) is null)
            {
                writes.WriteDefinition(letter);
                replans.AddNow(letter.Id);
            }

            writes.Write(marker, CellPayloads.Empty);
        }
    }

    private static SubmitCommand LetterOf(WorkflowCells run, Step wait)
    {
        var delivery = StoredDecision.Of(run, run.Method!.Chain.Committed[wait.ClosedIn - 1]).Decision;
        var payload = delivery.Inputs.FirstOrDefault(input => input.Step == wait.Number)?.Json.ToArray() ?? [];
        var definition = DefinitionOf(run, wait);

        // The payload can contain a copy of any sensitive value of the run.
        var headers = StepHeaders.OfMessage(run, wait, StepHeaders.OfSignal(run, wait));
        if (RunMasks.Of(run, headers) is not null) headers = StepHeaders.WithSensitive(headers, SensitivePaths.All);

        // A key that is used again can give its run the same ID, so the place also depends on the submission time.
        var place = Buckets.InSameBucket(run.Id.Place, StableHash.Of(run.Id.Content, run.Root!.Created.Value, (ulong)wait.Number));
        var submission = run.Submission!;
        return new SubmitCommand(
            WorkflowId.FromRandom(place, definition, payload), submission.Namespace, "", definition, payload, submission.Ack)
        {
            By = run.Root.Submitter,
            Options = InheritedLabels.AddTo(headers.IsEmpty ? null : new SubmissionOptions { Headers = headers }, run),
        };
    }

    // A definition isn't masked, so it has the error's code without its message. A dollar sign could begin a reference.
    private static byte[] DefinitionOf(WorkflowCells run, Step wait)
    {
        var message = $"The handler of '{wait.Name}' failed with {run.Method!.Journal.ReplyOf(wait.Number)?.Code} in run {run.Id} "
            + $"({MethodRunText.PathOf(wait.Number)}). The input of this workflow is the signal's payload.";
        var arguments = new JsonObject { ["code"] = Code, ["message"] = message.Replace("$", "", StringComparison.Ordinal) };
        var task = new JsonObject { ["arguments"] = arguments, ["id"] = TaskId, ["tool"] = ControlTools.Fail };
        var document = JsonDocumentReader.Read(CanonicalJson.Write(new JsonObject { ["tasks"] = new JsonArray(task) })).Root!;
        var name = CellPayloads.Clip($"{run.Root!.Definition!.Name}/{TaskId}", WorkflowLimits.NameLengthMax);
        return CanonicalWorkflow.Write(WorkflowReader.Read(document, new ReaderOptions()).Definition! with { Name = name });
    }
}
