using System.Globalization;
using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Flows;
using Swim.Simulation.Methods;
using Swim.Simulation.Workers;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Sagas;

/// <summary>
/// What really was charged and refunded, whatever the nodes believe. It acts when an attempt begins, so one that times out, is stopped or
/// is lost has had its effect. It heeds idempotency keys, and does not remember a refund that found nothing. A charge on a
/// worker goes through only when its handler returns, which may be long after its timeout.
/// </summary>
internal sealed class Bank(Workload work) : IObserver
{
    public const string Charge = "charge", Refund = "refund", Work = "work", Clean = "clean";

    private readonly Dictionary<WorkflowId, Lineage> _lineages = [];
    private readonly HashSet<ulong> _askedFor = [];

    /// <summary>By idempotency key.</summary>
    public SortedDictionary<ulong, Payment> Payments { get; } = [];

    /// <summary>Is told before a payment is refunded, with what the refund says that it gave.</summary>
    public event Action<Payment, JsonNode?>? Refunding;

    /// <summary>True where some refund has named that key, even one that found nothing.</summary>
    public bool WasAskedFor(ulong key) => _askedFor.Contains(key);

    /// <inheritdoc/>
    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell.Key.Kind == CellKind.Tombstone && IsDeletedSuccess(cell.Key.Workflow))
        {
            foreach (var payment in Payments.Values.Where(payment => payment.Run == cell.Key.Workflow)) payment.IsOfDeletedSuccess = true;
        }

        if (cell.Key.Kind != CellKind.Lineage) return;
        _lineages[cell.Key.Workflow] = CellPayloads.Read(cell, Lineage.Read);
        if (work.Find(_lineages[cell.Key.Workflow].Root)?.Flow is null) work.Adopt(cell.Key.Workflow, _lineages[cell.Key.Workflow].Root);
    }

    /// <inheritdoc/>
    public void OnTaskStarted(int node, StartTask task)
    {
        if (!IsForBank(task.Arguments, out var arguments)) return;
        var outcome = ProbeTool.Run(node, arguments);
        if (outcome is { IsSuccess: false }) return;
        var value = arguments["value"]!;
        if ($"{value["act"]}" == Refund) Repay(ulong.Parse($"{value["key"]}", NumberStyles.HexNumber, null), task.IdempotencyKey, value);
        if ($"{value["act"]}" == Charge)
            Take(task.Attempt, task.IdempotencyKey, value).Answers.Add($"{JsonNode.Parse(outcome!.OutputJson.Span)!["n"]}");
    }

    /// <inheritdoc/>
    public void OnTaskEnded(int node, StartTask task, AttemptOutcome outcome)
    {
        if (outcome.Kind == AttemptOutcomeKind.Succeeded)
            Payments.GetValueOrDefault(task.IdempotencyKey)?.Successes.Add((task.Attempt, work.Cluster.Elapsed));
    }

    /// <inheritdoc/>
    public void OnFinished(SimAttempt attempt)
    {
        var given = attempt.Assignment.Dispatch;
        if (attempt.Result!.Kind != AttemptOutcomeKind.Succeeded || !IsForBank(given.Arguments, out var arguments)) return;
        var payment = Take(attempt.Id, given.Call?.IdempotencyKey ?? attempt.Id.IdempotencyKey, arguments["value"]!);
        payment.Successes.Add((attempt.Id, work.Cluster.Elapsed));
    }

    private static bool IsForBank(ReadOnlyMemory<byte> json, out JsonObject arguments)
    {
        arguments = json.Span.IndexOf("\"act\""u8) < 0 ? [] : MethodJson.Read(json);
        return arguments["value"] is JsonObject value && value.ContainsKey("act");
    }

    private bool IsDeletedSuccess(WorkflowId run) => work.Cluster.Evidence.Deletions.Of(run) is [.., { Outcome: WorkflowState.Succeeded }];

    private Payment Take(AttemptId attempt, ulong key, JsonNode value)
    {
        var lineage = _lineages.GetValueOrDefault(attempt.Workflow);
        Payments.TryAdd(key, new Payment(
            key, lineage?.Root ?? attempt.Workflow, lineage?.Saga ?? 0, attempt.Workflow, $"{value["task"]}", $"{value["after"]}",
            (bool)value["undone_if_unknown"]!));
        Payments[key].IsOfDeletedSuccess = false;
        Payments[key].Attempts.Add(attempt);
        return Payments[key];
    }

    private void Repay(ulong key, ulong undoKey, JsonNode value)
    {
        _askedFor.Add(key);
        if (!Payments.TryGetValue(key, out var payment)) return;
        Refunding?.Invoke(payment, value["paid"]);
        payment.Refunds.Add(undoKey);
    }
}

/// <summary>A charge that has gone through.</summary>
/// <param name="Key">Its idempotency key.</param>
/// <param name="Run">The top-level workflow.</param>
/// <param name="Saga">Its element; 0 for none.</param>
/// <param name="Workflow">That of its first attempt.</param>
/// <param name="Task">Its task, as the document names it.</param>
/// <param name="After">The charge whose output it used; empty for none.</param>
/// <param name="IsUndoneIfUnknown">As its document says.</param>
internal sealed record Payment(
    ulong Key, WorkflowId Run, ulong Saga, WorkflowId Workflow, string Task, string After, bool IsUndoneIfUnknown)
{
    /// <summary>What its attempts answered, or would have.</summary>
    public HashSet<string> Answers { get; } = [];

    /// <summary>The attempts that have charged.</summary>
    public List<AttemptId> Attempts { get; } = [];

    /// <summary>Those that their executor has seen succeed.</summary>
    public List<(AttemptId Attempt, TimeSpan At)> Successes { get; } = [];

    public bool HasSucceeded => Successes.Count > 0;

    /// <summary>True for a charge on a worker. Its refund takes no output, and never fails.</summary>
    public bool IsOnWorker => Answers.Count == 0;

    /// <summary>
    /// True if its order has succeeded and was deleted. One that is submitted again with the same ID owes nothing for it.
    /// </summary>
    public bool IsOfDeletedSuccess { get; set; }

    /// <summary>The idempotency keys under which it was paid back.</summary>
    public HashSet<ulong> Refunds { get; } = [];

    public override string ToString() => $"the charge {Key:x16} of {Task} in {Workflow}";
}
