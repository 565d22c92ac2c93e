using System.Text;
using Swim.Core.Contract;

namespace Swim.Node.Serving;

/// <summary>
/// Converts the core's data about a workflow method's run, such as its journal of decisions and its status, to the API's messages.
/// </summary>
internal static class JournalMapping
{
    public static V1.DecisionRequest ToProto(DecisionRequest request) => new()
    {
        Id = request.Id,
        After = request.After,
        TimeUnixMs = request.TimeMs,
        Inputs = { request.Inputs.Select(ToProto) },
        Needs = request.MinVersion,
        DiscardedStep = request.DiscardedStep,
        MayIsolate = request.MayIsolate,
    };

    public static V1.JournalPage ToProto(JournalPage page) =>
        new() { Decisions = { page.Decisions.Select(ToProto) }, FromStart = page.FromStart, More = page.HasMore };

    public static V1.GetWorkflowStatusResponse ToProto(RunStatus status) => new()
    {
        StatusJson = Encoding.UTF8.GetString(status.Json.Span),
        StepCount = status.StepCount,
        OpenSteps = { status.OpenSteps.Select(ToProto) },
        OpenStepCount = status.OpenStepCount,
        UnreceivedEvents = { status.UnreceivedEvents.Select(ToProto) },
        DiscardedEvents = { status.DiscardedEvents.Select(ToProto) },
        UnreceivedEventCount = status.UnreceivedEventCount,
        StrayEffects = { status.StrayEffects.Select(ToProto) },
        BlockedCode = status.BlockedCode,
        BlockedMessage = status.BlockedMessage,
    };

    public static V1.RequestReply? ToProto(RequestReply? reply) => reply is null ? null : new()
    {
        Json = Encoding.UTF8.GetString(reply.Json.Span),
        Error = reply.Code.Length > 0 ? new V1.Error { Code = reply.Code, Message = reply.Message } : null,
    };

    public static V1.WorkflowChain? ToProto(RunChain? chain) => chain is null ? null : new()
    {
        RunNumber = chain.Number,
        FirstId = chain.First.ToString(),
        PreviousId = chain.Previous?.ToString() ?? "",
        NextId = chain.Next?.ToString() ?? "",
        NewestId = chain.Newest.ToString(),
        Followed = chain.IsFollowed,
    };

    private static V1.UnreceivedEvent ToProto((string Name, string Id) signal) => new() { Name = signal.Name, EventId = signal.Id };

    private static V1.WorkflowStep ToProto(StepView step) => new()
    {
        Step = step.Step,
        Name = step.Name,
        ChildId = step.Child?.ToString() ?? "",
        DeadlineUnixMs = step.DeadlineMs,
        Source = step.Source,
        IsMessage = step.IsMessage,
    };

    private static V1.Decision ToProto(Decision decision) => new()
    {
        Id = decision.Id,
        TimeUnixMs = decision.TimeMs,
        Inputs = { decision.Inputs.Select(ToProto) },
        Commands = { decision.Commands.Select(ToProto) },
        Version = decision.Version,
        Needs = decision.MinVersion,
        IsolatesSignals = decision.IsolatesSignals,
    };

    private static V1.DecisionInput ToProto(DecisionInput input) => new()
    {
        Kind = (V1.DecisionInput.Types.Kind)input.Kind,
        Step = input.Step,
        Json = Encoding.UTF8.GetString(input.Json.Span),
        Code = input.Code,
        Message = input.Message,
        EventId = input.EventId,
        Seed = input.Seed,
        AtUnixMs = input.AtMs,
    };

    private static V1.DecisionCommand ToProto(DecisionCommand command) => new()
    {
        Kind = (V1.DecisionCommand.Types.Kind)command.Kind,
        Step = command.Step,
        Name = command.Name,
        Document = command.Document,
        Json = Encoding.UTF8.GetString(command.Json.Span),
        DeadlineUnixMs = command.DeadlineMs,
        Code = command.Code,
        Message = command.Message,
        Source = command.Source,
    };
}
