using System.Diagnostics.Metrics;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Swim.Client.Handlers;
using Swim.Client.Workflows;
using Swim.Client.Workflows.Replay;
using Swim.Client.Workflows.Serving;
using Swim.V1;
using InputKind = Swim.V1.DecisionInput.Types.Kind;
using Kind = Swim.V1.DecisionCommand.Types.Kind;
using Task = System.Threading.Tasks.Task;

namespace Swim.Application.Tests.Workflows.Runtime;

/// <summary>Plays the node for one run, so that a test chooses each input.</summary>
internal sealed class PlayedRun
{
    public const long StartMs = 1_800_000_000_000;

    private const int PageSize = 3;

    private static readonly ServiceProvider Shared = NewProgram();

    private readonly string _id = Guid.NewGuid().ToString("N");
    private ulong _attempts;

    public PlayedRun(Func<WorkflowContext, Task> body) => Scripted.Set(_id, body);

    public static DecisionInput Cancel => new() { Kind = InputKind.Cancelled, Code = "CANCELLED" };

    public WorkflowRunner Worker { get; set; } = NewWorker();

    public string Tool { get; init; } = "workflows:scripted";

    public string? ArgumentsJson { get; init; }

    public List<Decision> Journal { get; } = [];

    public SortedDictionary<int, DecisionCommand> Open { get; } = [];

    public DecisionCommand Last => Journal[^1].Commands[^1];

    public int DecisionsRead { get; private set; }

    public bool IsJournalDown { get; set; }

    public static ServiceProvider NewProgram(Action<IServiceCollection>? more = null)
    {
        var services = new ServiceCollection().AddLogging().AddMetrics();
        Scripted.AddTo(new SwimBuilder(services), new Effects());
        more?.Invoke(services);
        return services.BuildServiceProvider();
    }

    public static WorkflowRunner NewWorker(InstanceCache? cache = null, double patienceSeconds = 60, IServiceProvider? program = null)
    {
        var all = program ?? Shared;
        return new(all.GetRequiredService<HandlerTable>(), all.GetRequiredService<ILoggerFactory>(), all.GetRequiredService<IMeterFactory>())
        {
            Cache = cache ?? new(),
            Watchdog = new(TimeSpan.FromSeconds(patienceSeconds)),
        };
    }

    public void Deploy(Func<WorkflowContext, Task> body)
    {
        Scripted.Set(_id, body);
        Worker = NewWorker();
    }

    /// <summary>A call returns its argument "value", a delay is due, and a wait receives its own number.</summary>
    public DecisionInput EndOf(int step) => Open[step] switch
    {
        { Kind: Kind.Call, Json: var json } =>
            new() { Kind = InputKind.Succeeded, Step = step, Json = JsonNode.Parse(json)!["value"]?.ToJsonString() ?? "null" },
        { Name: "" } => new() { Kind = InputKind.Due, Step = step },
        _ => new() { Kind = InputKind.Event, Step = step, Json = $"{step}" },
    };

    /// <summary>Asks for a decision, and stores it. The first one gets the start as its input.</summary>
    public async Task<WorkerMessage> DecideAsync(IEnumerable<DecisionInput>? inputs = null, bool isDropped = false)
    {
        var request = NextRequest(inputs);
        var end = await Worker.DecideAsync(new() { WorkflowId = _id, Tool = Tool, Decide = request }, ReadAsync, default);
        if (end.Decided is { } answer && !isDropped) Store(request, answer);
        return end;
    }

    /// <summary>Stores the first decision even if it leaves a system timer armed, as earlier releases did.</summary>
    public PlayedRun StartUnchecked()
    {
        var environment = new WorkflowEnvironment(Shared.GetRequiredService<HandlerTable>(), Shared.GetRequiredService<ILoggerFactory>());
        var (instance, request) = (new WorkflowInstance(environment, new() { WorkflowId = _id, Tool = Tool }), NextRequest(null));
        instance.Scheduler.RunOnThisThread(() => Store(request, instance.Decide(request)), null);
        return this;
    }

    /// <summary>Ends the oldest open step in each decision. Returns the result, or the code and message of what blocks the run.</summary>
    public async Task<string> FinishAsync()
    {
        while (Journal.LastOrDefault()?.Commands.LastOrDefault()?.Kind is null or < Kind.Return)
        {
            Assert.InRange(_attempts, 0UL, 20_000UL);
            if ((await DecideAsync(Open.Keys.Take(1).Select(EndOf))).Failure is not { } blocked) continue;
            Assert.True(blocked.Permanent);
            return $"{blocked.Code}: {blocked.Message}";
        }

        return Last.Kind == Kind.Return ? (string?)JsonNode.Parse(Last.Json) ?? "" : $"{Last.Kind}";
    }

    private DecisionRequest NextRequest(IEnumerable<DecisionInput>? inputs) => new()
    {
        Id = ++_attempts,
        After = Journal.LastOrDefault()?.Id ?? 0,
        TimeUnixMs = StartMs + (1_000 * Journal.Count),
        Inputs =
        {
            Journal.Count > 0 ? inputs ?? [] : [new() { Kind = InputKind.Started, Json = ArgumentsJson ?? $$"""{"name":"{{_id}}"}""" }],
        },
    };

    private void Store(DecisionRequest request, DecisionAnswer answer)
    {
        Journal.Add(new() { Id = request.Id, TimeUnixMs = request.TimeUnixMs, Inputs = { request.Inputs }, Commands = { answer.Commands } });
        foreach (var input in request.Inputs) Open.Remove(input.Step);
        foreach (var command in answer.Commands)
        {
            if (command.Kind is Kind.Call or Kind.Wait) Open.Add(command.Step, command);
            if (command.Kind == Kind.Cancel) Open.Remove(command.Step);
        }
    }

    private Task<JournalPage> ReadAsync(ReadJournal read)
    {
        if (IsJournalDown) return Task.FromResult(new JournalPage { Error = "No owner answers." });
        var from = Journal.FindIndex(decision => decision.Id == read.After) + 1;
        var page = new JournalPage
        {
            Decisions = { Journal.Skip(from).Take(PageSize) },
            FromStart = from == 0 && read.After != 0,
            More = from + PageSize < Journal.Count,
        };
        DecisionsRead += page.Decisions.Count;
        return Task.FromResult(page);
    }
}
