using System.Text;
using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>Converts the request and response of <c>ListSteps</c>, which pages through the steps of a workflow method's run.</summary>
internal static class StepMapping
{
    private const int PageSizeDefault = 100;

    /// <summary>Creates the core's command for a request. Throws INVALID_ARGUMENT with the name of the invalid field.</summary>
    public static ListStepsCommand FromProto(ListStepsRequest request, string @namespace, WorkflowId id) => request switch
    {
        { PageSize: < 0 or > ListStepsCommand.LimitMax } => throw ApiErrors.Invalid(
            $"page_size {request.PageSize} is out of range: give 1 to {ListStepsCommand.LimitMax}, or 0 for {PageSizeDefault}."),
        { From: < 0 } or { Step: < 0 } => throw ApiErrors.Invalid("from and step must not be negative: steps are numbered from 1."),
        { Step: 0 } => new(@namespace, id, request.From, request.PageSize == 0 ? PageSizeDefault : request.PageSize)
        {
            Open = request.Open,
            Failed = request.Failed,
        },
        { From: 0, Open: false, Failed: false } => new(@namespace, id, request.Step, 1) { WithWholeValues = true },
        _ => throw ApiErrors.Invalid("step names one step, so it cannot be combined with from, open or failed."),
    };

    /// <summary>Converts a page of steps. Throws NOT_FOUND if the request names a step that the run hasn't reached.</summary>
    public static ListStepsResponse ToProto(StepPage page, ListStepsRequest request)
    {
        if (request.Step > page.StepCount)
            throw ApiErrors.Of(StatusCode.NotFound, "STEP_NOT_FOUND", $"The run has no step {request.Step}: it has made {page.StepCount}.");
        return new ListStepsResponse
        {
            Steps = { page.Steps.Select(ToProto) },
            Next = request.Step == 0 ? page.Next : 0,
            StepCount = page.StepCount,
            OpenStepCount = page.OpenCount,
            FailedStepCount = page.FailedCount,
        };
    }

    private static StepDetails ToProto(StepRow row) => new()
    {
        Step = row.View.Step,
        Name = row.View.Name,
        Kind = (WorkflowStepKind)row.Kind,
        State = (WorkflowStepState)row.State,
        Source = row.View.Source,
        ChildId = row.View.Child?.ToString() ?? "",
        Arguments = ToProto(row.Arguments),
        Result = ToProto(row.Result),
        Reply = ToProto(row.Reply),
        Error = row.Code.Length == 0
            ? null
            : new Error { Code = row.Code, Message = row.Message, Retryable = row.State == StepRowState.Retrying },
        Attempt = row.Attempt,
        StartedUnixMs = row.StartedMs,
        FinishedUnixMs = row.FinishedMs,
        DueUnixMs = row.DueMs,
    };

    private static StepValue? ToProto(StepValueView? value) =>
        value is null ? null : new() { Json = Encoding.UTF8.GetString(value.Json.Span), Bytes = value.Bytes, Summary = value.Summary };
}
