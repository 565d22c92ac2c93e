using System.Text;
using Grpc.Core;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.Node.Security.Access;
using Swim.Node.Serving;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Implements the <c>Schedules</c> gRPC service for recurring jobs. Each method validates the request, converts it to a command, and sends
/// the command to the state core.
/// </summary>
[BindServiceMethod(typeof(CountingBinder), nameof(CountingBinder.Bind))]
internal sealed class SchedulesService(IApiNode node) : V1.Schedules.SchedulesBase
{
    private readonly CoreCalls _core = new(node);
    private readonly WorkflowCompiler _compiler = new(node);

    private long NowMs => node.NowMs;

    public override async Task<Schedule> CreateSchedule(CreateScheduleRequest request, ServerCallContext context)
    {
        ApiCall.Of(context)?.IsDryRun = request.DryRun;
        var command = CommandOf(request.Namespace, request.Name, request.Replace ? ScheduleAction.Replace : ScheduleAction.Create, context);
        if (request.Replace) ApiCall.Of(context)?.RequireAction(ActionGrants.Schedules);
        var stored = ScheduleMapping.IsAmbiguous(request.Cron) ? await FindCronAsync(command, context).ConfigureAwait(false) : null;
        var timing = ScheduleMapping.TimingOf(request, node.Options.Forgetting.Grace, NowMs, stored);
        command = command with { Options = JobMapping.OptionsOf(request.Headers, request.FailureHandler, ApiCall.Of(context)) };
        var compiled = await CompileAsync(request, context).ConfigureAwait(false);
        var (document, definition, input) = compiled;
        var parsed = document.Definition;
        if (definition.Length + input.Length > ScheduleCommand.DocumentBytesMax)
            throw ApiErrors.Invalid(
                $"Document and input of a schedule can have {ScheduleCommand.DocumentBytesMax} bytes: pass large data by reference.");
        if (request.DryRun)
        {
            var view = new ScheduleView(request.Name, parsed.Name, timing, false, default, default, "", "") { Labels = parsed.Labels };
            var preview = ScheduleMapping.ToProto(view, NowMs);
            if (request.Replace) preview.ChangedHeaders.Add(await FindChangedHeadersAsync(command, context).ConfigureAwait(false));
            return preview;
        }

        command = command with { Timing = timing, Definition = definition, Input = input, Options = compiled.Complete(command.Options) };
        return await SendAndConvertAsync(command, context).ConfigureAwait(false);
    }

    public override async Task<Schedule> GetSchedule(ScheduleRequest request, ServerCallContext context)
    {
        var get = CommandOf(request.Namespace, request.Name, ScheduleAction.Get, context) with { WithDocument = request.WithDocument };
        var reply = await _core.SendAsync<Reply>(get, context).ConfigureAwait(false);
        return request.IfExists && reply is Refused { Code: SwimErrorCodes.ScheduleNotFound }
            ? new Schedule()
            : ToProto(get, _core.Require<ScheduleShown>(reply, context), context);
    }

    // The core can't parse cron expressions. This node validates the new one, and the owner checks that its dialect still applies.
    public override async Task<Schedule> SetScheduleCron(SetScheduleCronRequest request, ServerCallContext context)
    {
        var get = CommandOf(request.Namespace, request.Name, ScheduleAction.Get, context);
        var view = (await _core.SendAsync<ScheduleShown>(get, context).ConfigureAwait(false)).View!;
        var (cron, inherited) = ScheduleMapping.CronOf(request, view.Timing, NowMs);
        var change = get with { Action = ScheduleAction.SetCron, Timing = new(cron), ExpectedDialect = inherited };
        var schedule = await SendAndConvertAsync(change, context).ConfigureAwait(false);
        if (schedule.Labels.TryGetValue(DeclaredSchedules.Label, out var owner))
            schedule.Warnings.Add($"The application '{owner}' declares this schedule and can undo the change. Change the declaration too.");
        return schedule;
    }

    public override Task<Schedule> PauseSchedule(ScheduleRequest request, ServerCallContext context)
    {
        var action = request.Undeclared ? ScheduleAction.PauseUndeclared : ScheduleAction.Pause;
        return SendAndConvertAsync(CommandOf(request.Namespace, request.Name, action, context), context);
    }

    public override Task<Schedule> ResumeSchedule(ScheduleRequest request, ServerCallContext context) =>
        SendAndConvertAsync(CommandOf(request.Namespace, request.Name, ScheduleAction.Resume, context), context);

    public override async Task<Schedule> DeleteSchedule(ScheduleRequest request, ServerCallContext context)
    {
        var command = CommandOf(request.Namespace, request.Name, ScheduleAction.Delete, context);
        try
        {
            return await SendAndConvertAsync(command, context).ConfigureAwait(false);
        }
        catch (RpcException rejection) when (request.IfExists && ApiErrors.CodeOf(rejection) == SwimErrorCodes.ScheduleNotFound)
        {
            return MissingSchedule.ResponseFor(command.Name);
        }
    }

    public override async Task<ListSchedulesResponse> ListSchedules(ListSchedulesRequest request, ServerCallContext context)
    {
        RequestText.Check("name_contains", request.NameContains);
        var page = new ListWorkflowsRequest { PageSize = request.PageSize, PageToken = request.PageToken };
        RequestText.Check("declared_by", request.DeclaredBy);
        if (!WorkerTool.Is(request.NamesOfTool)) RequestText.Check("names_of_tool", request.NamesOfTool);
        var declaredBy = node.ClusterLevel >= ClusterVersion.V7 ? request.DeclaredBy : "";
        var command = ListMapping.FromProto(page, declaredBy.Length > 0 ? "default" : RequestText.NamespaceOf(request.Namespace, context));
        var list = new ListSchedulesCommand(command.Namespace, command.After, command.Limit, command.Buckets)
        {
            NamePart = request.NameContains,
            DeclaredBy = declaredBy,
            NamesOfTool = request.NamesOfTool,
        };
        var listed = await _core.SendAsync<SchedulesListed>(list, context).ConfigureAwait(false);
        var visible = listed.Schedules.Where(
            entry => declaredBy.Length == 0 || ApiCall.Of(context)?.Grants.Covers(entry.View.Namespace) != false);
        return new ListSchedulesResponse
        {
            Schedules = { visible.Select(entry => ScheduleMapping.ToListedProto(entry.View, NowMs)) },
            NextPageToken = ListMapping.NextPageTokenOf(listed),
            Incomplete = !listed.Missing.IsEmpty,
            FilteredByName = list.NamePart.Length > 0,
        };
    }

    public override async Task<TriggerScheduleResponse> TriggerSchedule(TriggerScheduleRequest request, ServerCallContext context)
    {
        RequestText.Check("request_id", request.RequestId);
        var command = CommandOf(request.Namespace, request.Name, ScheduleAction.Trigger, context);
        command = command with
        {
            RequestId = request.RequestId.Length > 0 ? request.RequestId : node.NewGuid().ToString("N"),
            CountsForOverlap = true,
        };
        return new() { WorkflowId = (await _core.SendAsync<Submitted>(command, context).ConfigureAwait(false)).Id.ToString() };
    }

    public override async Task<Schedule> BackfillSchedule(BackfillScheduleRequest request, ServerCallContext context)
    {
        ApiCall.Of(context)?.IsDryRun = request.DryRun;
        var get = CommandOf(request.Namespace, request.Name, ScheduleAction.Get, context);
        var view = (await _core.SendAsync<ScheduleShown>(get, context).ConfigureAwait(false)).View!;
        var range = ScheduleMapping.RangeOf(request, view.Timing, NowMs);
        if (request.DryRun) return ScheduleMapping.ToProto(view with { Backfill = range }, NowMs);
        return await SendAndConvertAsync(get with { Action = ScheduleAction.Backfill, Range = range }, context).ConfigureAwait(false);
    }

    private async Task<CompiledWorkflow> CompileAsync(CreateScheduleRequest request, ServerCallContext context)
    {
        if (request.Job is { } job)
        {
            ScheduledJob.Validate(request, NowMs);
            return await new JobCompiler(node, _compiler).CompileDocumentAsync(job, AddLabels, context).ConfigureAwait(false);
        }

        var submission = new SubmitWorkflowRequest { Document = request.Document, Format = request.Format, InputJson = request.InputJson };
        submission.Documents.Add(request.Documents);
        AddLabels(submission);
        return await _compiler.CompileAsync(submission, context).ConfigureAwait(false);

        void AddLabels(SubmitWorkflowRequest to)
        {
            to.Labels.Add(request.Labels);
            to.Labels["schedule"] = request.Name;
        }
    }

    private static ScheduleCommand CommandOf(string @namespace, string name, ScheduleAction action, ServerCallContext context)
    {
        var command = new ScheduleCommand(RequestText.NamespaceOf(@namespace, context), name, action);
        if (!ScheduleSyntax.IsName(name)) throw ApiErrors.Invalid($"The name of a schedule has {ScheduleSyntax.NameRule}.");
        command = command with { By = ApiCall.Of(context)?.ActOn(command.Id) };
        ApiCall.Of(context)?.Subject = name;
        return command;
    }

    private async Task<string?> FindCronAsync(ScheduleCommand save, ServerCallContext context)
    {
        try
        {
            return (await SendAndConvertAsync(save with { Action = ScheduleAction.Get }, context).ConfigureAwait(false)).Cron;
        }
        catch (RpcException rejection) when (ApiErrors.CodeOf(rejection) == SwimErrorCodes.ScheduleNotFound)
        {
            return null;
        }
    }

    private async Task<IEnumerable<string>> FindChangedHeadersAsync(ScheduleCommand replace, ServerCallContext context)
    {
        try
        {
            var get = replace with { Action = ScheduleAction.Get, Options = replace.Options ?? new() };
            return (await SendAndConvertAsync(get, context).ConfigureAwait(false)).ChangedHeaders;
        }
        catch (RpcException rejection) when (ApiErrors.CodeOf(rejection) == SwimErrorCodes.ScheduleNotFound)
        {
            return [];
        }
    }

    private async Task<Schedule> SendAndConvertAsync(ScheduleCommand command, ServerCallContext context) =>
        ToProto(command, await _core.SendAsync<ScheduleShown>(command, context).ConfigureAwait(false), context);

    private Schedule ToProto(ScheduleCommand command, ScheduleShown reply, ServerCallContext context)
    {
        var schedule = reply.View is { } view ? ScheduleMapping.ToProto(view, NowMs) : new Schedule { Name = command.Name };
        schedule.Replicated = reply.Acked >= Core.Contract.AckLevel.K;
        schedule.DocumentJson = Encoding.UTF8.GetString(reply.Definition.Span);
        schedule.InputJson = Encoding.UTF8.GetString(reply.Input.Span);
        if (SensitiveMask.Of(reply.Sensitive, reply.Input.Span) is { } mask && ResponseMasker.Applies(context))
            ResponseMasker.Hide(schedule, mask);
        if (reply.ReplacedOptions is { } old)
            schedule.ChangedHeaders.Add(ScheduleMapping.ChangedHeaders(old.Headers, command.Options?.Headers ?? default));
        return schedule;
    }
}
