using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Swim.Simulation.Flows;
using Swim.Simulation.Nodes;
using Swim.Simulation.Workers;
using static Swim.Simulation.Backlogs.BacklogDocuments;

namespace Swim.Simulation.Backlogs;

/// <summary>
/// The handlers and workflow methods of a backlog. A method is a series of stages, each of which opens some steps and waits for all of
/// them. Its state after each decision is kept here, so no journal is replayed.
/// </summary>
internal sealed class BacklogHandlers(Backlog backlog) : IWorkerHandlers
{
    public const int FloodStages = 24, FloodWidth = 50;

    private const int FanOutWidth = 8;
    private const string Request = "ask";

    private static readonly TimeSpan Duration = TimeSpan.FromMilliseconds(5);
    private static readonly byte[] SmallInput = InputOf(100);

    private readonly Dictionary<ulong, Progress> _progressByDecision = [];

    /// <summary>False for a worker that runs only methods and their steps, so that the jobs which they enqueue pile up.</summary>
    public bool RunsJobs { get; init; } = true;

    /// <summary>False for a worker that runs only jobs.</summary>
    public bool RunsMethods { get; init; } = true;

    public WorkerHello Hello(string id, IEnumerable<string> tokens)
    {
        ServedPool[] jobs = [Pool("jobs", Work, Parent)];
        ServedPool[] methods = [Pool("steps", StepTool), Pool("workflows", [Entity, .. Enum.GetValues<BacklogKind>().Select(ToolOf)])];
        return new WorkerHello(id, [.. jobs.Where(_ => RunsJobs), .. methods.Where(_ => RunsMethods)], [], [.. tokens]);
    }

    public void Run(SimAttempt attempt, SimNode node, Action<ToolOutcome?> end)
    {
        var (dispatch, id) = (attempt.Assignment.Dispatch, attempt.Id.Workflow);
        if (dispatch.ForWorker!.Decide is { } request) end(Decide(id, dispatch.Tool, request));
        else if (dispatch.Tool == Parent) EnqueueFollowUp(id, backlog.NewSubmission(Job, backlog.Input) with { EnqueuedBy = id }, end);
        else end(Succeed(id));
    }

    private static ServedPool Pool(string name, params string[] tools) =>
        new(name, 16, [.. tools.Select(static tool => new HandlerOffer(tool, Timeout: TimeSpan.FromMinutes(5)))]);

    private static DecisionCommand Call(string name, byte[] input) => new(CommandKind.Call) { Name = name, Json = input };

    private ToolOutcome Succeed(WorkflowId id)
    {
        backlog.OnFinished(id);
        var bytes = backlog.Kind == BacklogKind.Sleepers ? backlog.Input.Length / 3 : ResultBytes;
        return ToolOutcome.Succeeded(Formula.Fields(("text", new string('y', bytes))), Duration);
    }

    // Like a client, it repeats a call a few times, except after MEMORY_FULL.
    private void EnqueueFollowUp(WorkflowId parent, SubmitCommand submit, Action<ToolOutcome?> end, int triesLeft = 4) =>
        backlog.Caller.Ask(submit, reply =>
        {
            if (reply is not Refused rejection)
            {
                backlog.Expect(submit.Id);
                end(Succeed(parent));
            }
            else if (triesLeft == 0 || rejection.Code == "MEMORY_FULL") end(ToolOutcome.Failed(rejection.Code, "", retryable: true));
            else backlog.Caller.After(TimeSpan.FromSeconds(0.5), () => EnqueueFollowUp(parent, submit, end, triesLeft - 1));
        });

    private ToolOutcome Decide(WorkflowId run, string tool, DecisionRequest request)
    {
        var (stage, steps, open) = _progressByDecision.GetValueOrDefault(request.After);
        foreach (var input in request.Inputs.Where(static input => input.Kind != InputKind.Started))
        {
            open--;
            if (input.Kind == InputKind.Failed) backlog.OnFailed($"step {input.Step} of {run} has failed");
        }

        var (commands, documents) = (new List<DecisionCommand>(), new List<byte[]>());
        foreach (var command in open == 0 ? CommandsOf(tool, stage++, request.TimeMs, documents) : [])
        {
            var opens = command.Kind is CommandKind.Call or CommandKind.Send or CommandKind.Wait;
            commands.Add(opens ? command with { Step = ++steps } : command);
            if (opens) open++;
        }

        if (commands is [.., { EndsRun: true }]) backlog.OnFinished(run);
        _progressByDecision[request.Id] = new Progress(stage, steps, open);
        return ToolOutcome.Succeeded(Convert.ToBase64String(new DecisionAnswer(documents, commands).Encode()), Duration);
    }

    private DecisionCommand[] CommandsOf(string tool, int stage, long nowMs, List<byte[]> documents)
    {
        var (wait, finish) = (new DecisionCommand(CommandKind.Wait), new DecisionCommand(CommandKind.Return) { Json = "null"u8.ToArray() });
        if (tool == Entity)
        {
            return stage switch
            {
                0 => [wait with { Name = Request }],
                1 => [Enqueue(Job)],
                _ => [new DecisionCommand(CommandKind.Reply, 1) { Json = SmallInput }, wait with { Name = Request }],
            };
        }

        return (Enum.Parse<BacklogKind>(tool.Split(':')[1]), stage) switch
        {
            (BacklogKind.Enqueues, 0) or (BacklogKind.Sleepers, 0 or 2 or 4) => With(OfStep, Call(StepTool, SmallInput)),
            (BacklogKind.Enqueues, 1) => [Enqueue(Job)],
            (BacklogKind.Reminders, 0) => [Enqueue(Reminder)],
            (BacklogKind.Relays, 0) => [Enqueue(Of(BacklogKind.Enqueues))],
            (BacklogKind.Entities, 0) => [AskEntity()],
            (BacklogKind.FanOuts, 0) => [.. Enumerable.Range(0, FanOutWidth).Select(_ => Enqueue(Job))],
            (BacklogKind.Children, 0) => With(OfChild, Call(ToolOf(BacklogKind.Enqueues), SmallInput)),
            (BacklogKind.Continues, 0) => With(Of(BacklogKind.Enqueues), ContinueAs(ToolOf(BacklogKind.Enqueues)), finish),
            (BacklogKind.Sleepers, 1 or 3) => [wait with { DeadlineMs = nowMs + 5_000 }],
            (BacklogKind.Flood, < FloodStages) => [.. Enumerable.Range(0, FloodWidth).Select(_ => Enqueue(Job))],
            _ => [finish],
        };

        DecisionCommand[] With(byte[] document, params DecisionCommand[] commands)
        {
            documents.Add(document);
            return commands;
        }

        static DecisionCommand ContinueAs(string method) => new(CommandKind.Continue) { Name = method, Json = SmallInput };
    }

    private DecisionCommand Enqueue(byte[] document) => new(CommandKind.Send)
    {
        Name = "enqueue",
        Json = SmallInput,
        Outgoing = new OutgoingMessage("", backlog.NewKey()) { Definition = document },
    };

    private DecisionCommand AskEntity() => new(CommandKind.Send)
    {
        Name = Request,
        Json = SmallInput,
        Outgoing = new OutgoingMessage(Request, backlog.NewKey()) { IsRequest = true, Definition = OfEntity, Input = SmallInput },
    };

    private readonly record struct Progress(int Stage, int Steps, int OpenSteps);
}
