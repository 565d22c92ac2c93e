using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Checkers;
using Swim.Simulation.Entities;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Messages;

/// <summary>
/// Follows the messages of workflow methods through the writes of nodes. It adds each signal to its account, and each run that a message
/// starts to the ledger, so that the checkers of entities cover them too.
/// </summary>
internal sealed class MessageLog(MethodLedger ledger) : IObserver
{
    public MethodLedger Ledger => ledger;

    public Entity Opened { get; } = new(MessageDocuments.OpenedAccount, isReusable: false);

    public Entity Implicit { get; } = new(MessageDocuments.ImplicitAccount, isReusable: false);

    public IReadOnlyList<Entity> Accounts => [Opened, Implicit];

    /// <summary>The messages of the decisions that were carried out.</summary>
    public IEnumerable<MadeMessage> Sent => ledger.CarriedOut.SelectMany(static made => made.Messages);

    /// <summary>Returns the account that a signal or a request is meant for, or null for a job.</summary>
    public Entity? RecipientOf(MadeMessage message) =>
        !message.Outgoing.HasSignal ? null : message.Outgoing.Key == Implicit.Key ? Implicit : Opened;

    /// <summary>Returns the signal or request that a decision of an account was given, or null.</summary>
    public EntityMessage? ReceivedBy(MadeDecision made) =>
        made.ReceivedEventId is { } id && ledger.Find(made.Run) is EntityRun run && Accounts.Contains(run.Entity)
            ? run.Entity.Messages.Find(message => message.Id == id)
            : null;

    public void OnWriting(int node, Cell cell, Now now)
    {
        var id = cell.Key.Workflow;
        if (cell.Key.Kind == CellKind.Definition) OnSubmitted(id, CellPayloads.Definition(cell).Input.Inline);
        else if (cell.Key.Kind == CellKind.Event) OnStored(CellPayloads.Read(cell, EventValue.Read));
        else if (cell.Key.Kind == CellKind.Delivery) OnProgress(node, cell);
    }

    private MadeMessage? Find(JsonObject payload) =>
        ledger.FindDecision(MethodJson.Hex((payload["call"] as JsonObject ?? payload)["decision"]))?.Messages
            .FirstOrDefault(message => message.HasPassed(payload));

    private void OnSubmitted(WorkflowId id, ReadOnlyMemory<byte> input)
    {
        Find(MethodJson.Read(input))?.Jobs.Add(id);
        var submit = MessageDocuments.FirstRun(Implicit.Key, input);
        if (submit.Id != id || ledger.Find(id) is not null) return;
        var run = new EntityRun(Implicit, submit) { IsAnswered = true };
        Implicit.Runs.Add(run);
        new MethodClient(ledger, run).Follow();
    }

    private void OnStored(EventValue signal)
    {
        if (Find(MethodJson.Read(signal.Payload)) is not { } origin || RecipientOf(origin) is not { } account) return;
        if (account.Messages.Exists(message => message.Id == signal.Id)) return;
        var sentTrueMs = ledger.Cluster.TrueMs - (long)(ledger.Cluster.Elapsed - origin.By.At).TotalMilliseconds;
        account.Messages.Add(new EntityMessage(signal.Id, sentTrueMs, origin.Outgoing.Signal)
        {
            SentAt = origin.By.At,
            Origin = origin,
            DeadlineMs = origin.DeadlineMs,
        });
    }

    private void OnProgress(int node, Cell cell)
    {
        var steps = Owners.Cells(ledger.Cluster.Nodes[node], cell.Key.Workflow)?.Method?.JournalIfRead?.Steps;
        if (steps?.FirstOrDefault(step => step.Key == cell.Key.Subkey.A) is not { } sending) return;
        if (ledger.FindDecision(sending.OpenedBy.Id)?.FindMessage(sending.Number) is not { } origin) return;
        var record = CellPayloads.Read(cell, DeliveryRecord.Read);
        origin.Addressed.Add(record.Run);
        if (record.Outcome is { Code: { Length: > 0 } code }) origin.Errors.Add(code);
        else if (record.Stage != DeliveryStage.Addressed) Acknowledge(origin, record.Run);
    }

    private void Acknowledge(MadeMessage origin, WorkflowId run)
    {
        if (RecipientOf(origin)?.Messages.FindLast(message => message.Origin == origin) is not { } stored) return;
        stored.Acknowledged ??= (ledger.Cluster.Elapsed, ledger.Cluster.TrueMs);
        stored.TakenBy ??= ledger.Find(run) as EntityRun;
    }
}
