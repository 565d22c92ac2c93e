using System.Globalization;
using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Reports a workflow's final failure by submitting a job for its failure handler. That job is in the same bucket, and is written in the
/// same log record as the cell that marks the failure as reported. Design: docs/internals/jobs.md.
/// </summary>
internal sealed class FailureReporter(CellStore store, RunWriter writes, ReplanQueue replans, HeldDecisions holds)
{
    private const int Attempts = 15;
    private const int BackoffMs = 2_000;
    private const int MaxBackoffMs = 60 * 60 * 1_000;
    private const int TimeoutMs = 30 * 60 * 1_000;
    private const string LimitHeader = "swim-report-limit";

    // Workers pass this header on to the work that the handler enqueues, whose failure then causes no further report.
    private const string ReportHeader = "swim-from-report";

    /// <summary>
    /// Submits the report if one is pending. The report bypasses the limits on new work: a failed workflow can't be archived until it is
    /// reported, so a full node would otherwise stay full.
    /// </summary>
    public void Report(WorkflowCells cells, RunState run)
    {
        if (!FailureReports.IsPending(cells, run)) return;
        if (!holds.TryPermit(cells, HeldDecisions.WholeWorkflow, DecisionKind.FailureHandler, (ulong)cells.Generation)) return;
        if (cells.Submission!.Options is { } options && WorkerTool.Is(options.FailureHandler))
        {
            var report = SubmissionOf(cells, run, options);
            StoreReport(writes.PassesLabels ? report with { Options = InheritedLabels.AddTo(report.Options, cells) } : report);
        }

        writes.Write(new CellKey(cells.Id, CellKind.FailureReported, FailureReports.KeyOf(cells)), CellPayloads.Empty);
    }

    // Reusing a key with the default rule gives the failed workflow the same ID, so the report's ID also depends on the submission time.
    private static SubmitCommand SubmissionOf(WorkflowCells cells, RunState run, SubmissionOptions options)
    {
        var submission = cells.Submission!;
        var key = FormattableString.Invariant($"failed/{cells.Id}/{cells.Generation}");
        var failure = FailureOf(cells, run);
        var document = DocumentOf(options.FailureHandler, failure);
        if (LimitOf(options, failure) is { } limit) document["tasks"]![0]!["concurrency"] = CanonicalScheduling.Of([limit], rates: false);
        var definition = CanonicalJson.Write(document);
        var input = CanonicalJson.Write(failure);

        // A workflow's placement hash (its place) selects its bucket, and this one selects the failed workflow's bucket.
        var place = Buckets.InSameBucket(cells.Id.Place, StableHash.Of(key, cells.Created.Value));
        return new SubmitCommand(
            WorkflowId.FromRandom(place, definition, input), submission.Namespace, key, definition, input, submission.Ack)
        {
            By = cells.Submitter,
            Trace = DispatchBuilder.TraceOf(cells),
            Options = new SubmissionOptions { Headers = HeadersOf(options) },
        };
    }

    // The limit is in the report's document. If the application's own headers leave no room for the mark, they take precedence.
    private static ReadOnlyMemory<byte> HeadersOf(SubmissionOptions options) =>
        StepHeaders.With(options.Headers.IsEmpty ? default : StepHeaders.Without(options.Headers, LimitHeader), ReportHeader, "1")
        ?? options.Headers;

    private static JsonObject FailureOf(WorkflowCells cells, RunState run)
    {
        var status = (run.FirstFailed() ?? run.FirstFailedHandler()) is { } task ? cells.StatusOf(task) : null;
        var failure = status?.Detail.Failure ?? FlowText.StopReasonOf(cells)
            ?? new TaskFailure("FAILED", "The workflow has failed.", false);
        return new JsonObject
        {
            ["attempts"] = status?.Attempt ?? 0,
            ["code"] = failure.Code,
            ["id"] = cells.Id.ToString(),
            ["key"] = RunBriefs.UserKeyOf(cells.Submission!),
            ["message"] = failure.Message,
            ["name"] = run.Definition.Name,
        };
    }

    // Returns the concurrency limit for the failure handler, or null. The header is "MAX NAME" or "MAX NAME MEMBER", where MEMBER is the
    // field of the failure that gets a separate limit for each value, or "*" for all fields. Any client can set the header, and an invalid
    // one must not make the report unreadable.
    private static Limit? LimitOf(SubmissionOptions options, JsonObject failure)
    {
        if (options.Headers.IsEmpty || JsonDocumentReader.Read(options.Headers.Span).Root is not { } headers) return null;
        var parts = headers.Members.Where(static header => header.Name == LimitHeader)
            .SelectMany(static header => header.Value.Value.Split(' '));
        if (parts.ToArray() is not [var count, var name, .. var groupBy] || !WorkerTool.Is(name)) return null;
        if (!int.TryParse(count, CultureInfo.InvariantCulture, out var max) || max is < 1 or > Limit.CountMax) return null;
        var suffix = groupBy switch
        {
            ["*"] => "/$INPUT",
            [var member] when failure.ContainsKey(member) => $"/$INPUT.{member}",
            _ => "",
        };
        return new Limit(name + suffix, max, TimeSpan.Zero, OnLimit.Queue);
    }

    // The document only refers to the values, which are passed as the input. User text in the input is never interpreted as a reference.
    private static JsonObject DocumentOf(string tool, JsonObject failure) => new()
    {
        ["$level"] = DocumentFormat.Workers,
        ["name"] = tool,
        ["tasks"] = new JsonArray(new JsonObject
        {
            ["arguments"] =
                new JsonObject(failure.Select(static field => KeyValuePair.Create(field.Key, (JsonNode?)$"$INPUT.{field.Key}"))),
            ["id"] = JobConventions.TaskId,
            ["retry"] = new JsonObject { ["backoff_ms"] = BackoffMs, ["max_attempts"] = Attempts, ["max_backoff_ms"] = MaxBackoffMs },
            ["timeout_ms"] = TimeoutMs,
            ["tool"] = tool,
        }),
    };

    private void StoreReport(SubmitCommand report)
    {
        if (store.Find(report.Id)?.IsComplete == true || store.Find(report.Bucket)!.Tombstones.Find(report.Id) is not null) return;
        writes.WriteDefinition(report);
        replans.AddNow(report.Id);
    }
}
