using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Swim.Simulation.Everything;
using Swim.Simulation.Flows;
using Swim.Simulation.Nodes;
using Swim.Simulation.Time;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Methods;

/// <summary>What one worker does with decisions and steps. It often forgets an instance, so that journals are read and replayed.</summary>
internal sealed class MethodHandlers(MethodLedger ledger, Prng prng) : IWorkerHandlers
{
    /// <summary>These are manners of a call: its work always fails, its handlers fail until a retry by hand, or it must never begin.</summary>
    public const string Fails = "fails", Stumbles = "stumbles", Retracted = "retracted";

    // This brings the average durations of steps and decisions down to a few milliseconds.
    private const int ShortDivisor = 40;

    private readonly Dictionary<WorkflowId, MethodInstance> _cache = [];

    /// <summary>The number of slots of each pool.</summary>
    public int Slots { get; init; } = 16;

    public WorkerHello Hello(string id, IEnumerable<string> tokens) => new(
        id,
        [
            Pool("steps", MethodDocuments.Charge, MethodDocuments.Refund, MethodDocuments.Revoke, MethodDocuments.Ship, MethodDocuments.Work),
            Pool("workflows", MethodDocuments.Method),
        ],
        [],
        [.. tokens])
    {
        TotalSlots = ledger.TotalSlots,
    };

    /// <summary>Returns the answer of a decision, which its outcome carries as text. It is null for a step.</summary>
    public static byte[]? AnswerIn(ToolOutcome outcome) => outcome.Output is JsonValue text ? Convert.FromBase64String($"{text}") : null;

    public void ClearCache() => _cache.Clear();

    public void Run(SimAttempt attempt, SimNode node, Action<ToolOutcome?> end)
    {
        if (attempt.Assignment.Dispatch.ForWorker!.Decide is not { } request)
        {
            end(RunStep(attempt));
            return;
        }

        ledger.OnAsked(attempt.Id.Workflow, request);
        var isCached = _cache.Remove(attempt.Id.Workflow, out var cached) && request.After != 0 && prng.Chance(800);
        CatchUp(new Asked(attempt.Id.Workflow, request, node, end), isCached ? cached! : new MethodInstance(), []);
    }

    private TimeSpan DurationOf(int ms) => TimeSpan.FromMilliseconds(ms) / (ledger.HasShortHandlers ? ShortDivisor : 1);

    private ServedPool Pool(string name, params string[] tools) =>
        new(name, Slots, [.. tools.Select(static tool => new HandlerOffer(tool, Timeout: TimeSpan.FromMinutes(5)))]);

    private ToolOutcome RunStep(SimAttempt attempt)
    {
        if (ledger.Cluster.World.SkipsHandler(attempt.Assignment.Dispatch.Arguments))
            return ToolOutcome.Succeeded(new JsonObject(), TimeSpan.Zero);
        var execution = ledger.OnStep(attempt, prng.NextUInt64());
        if (IsToFail(execution)) return ToolOutcome.Failed("OUT_OF_STOCK", $"{execution.Receipt:x}", retryable: true);
        var ms = int.TryParse($"{execution.Call["ms"]}", out var given) ? given : 0;
        return ToolOutcome.Succeeded(Formula.Fields(("receipt", $"{execution.Receipt:x}")), DurationOf(ms));
    }

    private bool IsToFail(StepExecution execution) => execution switch
    {
        { IsUndo: true } => false,
        { Manner: Stumbles } => execution.MadeBy is not { } made || ledger.Find(made.Run)?.Root.Retries is not [_, ..],
        _ => execution.Tool == MethodDocuments.Work && (execution.Manner == Fails || prng.Chance(80)),
    };

    private void CatchUp(Asked asked, MethodInstance instance, IReadOnlyList<Decision> page)
    {
        try
        {
            foreach (var stored in page) instance.Replay(stored);
            if (instance.DecisionId == asked.Request.After) asked.End(Decide(asked, instance));
            else Read(asked, instance);
        }
        catch (InvalidDataException fault)
        {
            Block(asked, fault.Message);
        }
    }

    private void Block(Asked asked, string why)
    {
        ledger.ReplayFaults.Add((asked.Run, why));
        asked.End(ToolOutcome.Failed("REPLAY_MISMATCH", why));
    }

    private void Read(Asked asked, MethodInstance instance)
    {
        var isOver = false;
        var read = new ReadJournalCommand(Caller.Namespace, asked.Run, instance.DecisionId, asked.Request.After);
        if (asked.Node.Serves) asked.Node.Ask(read, reply => After(TimeSpan.FromMilliseconds(1), reply));
        After(TimeSpan.FromSeconds(3), null);

        void After(TimeSpan delay, Reply? reply) => ledger.Cluster.Post(EventKind.Worker, -1, delay, () =>
        {
            if (isOver) return;
            isOver = true;
            if (reply is not JournalPage page) asked.End(null);
            else if (page.Decisions is not [.., var last] || page.HasMore == (last.Id == read.Until)) Block(asked, "a page ends elsewhere");
            else CatchUp(asked, page.FromStart ? new MethodInstance() : instance, page.Decisions);
        });
    }

    private ToolOutcome Decide(Asked asked, MethodInstance instance)
    {
        instance.Isolates = asked.Request.MayIsolate && !ledger.HasOldWorkers;
        var answer = instance.Decide(asked.Request.Id, asked.Request.TimeMs, asked.Request.Inputs);
        if (instance.HasMetBug && !ledger.IsBugFixed(asked.Run)) return ToolOutcome.Failed("EXCEPTION", "The code has a bug.");
        var made = ledger.OnDecided(asked.Run, asked.Request, answer.Commands, instance.Received);
        _cache[asked.Run] = instance;

        // A slow last decision gives a signal time to arrive after the poll has expired.
        var takes = DurationOf(prng.Next(prng.Chance(made.EndsDrain ? 600 : 100) ? 1_500 : 5));
        return ToolOutcome.Succeeded(Convert.ToBase64String(answer.Encode()), takes);
    }

    private sealed record Asked(WorkflowId Run, DecisionRequest Request, SimNode Node, Action<ToolOutcome?> End);
}
