using System.Globalization;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Simulation.Faults;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Reports;

/// <summary>Writes down what happens in a run, a line each, for people who look for a fault: events, notices, messages, tasks.</summary>
internal sealed class TraceWriter(Simulator cluster, TextWriter to) : IObserver
{
    /// <summary>Begins to look on.</summary>
    public void Attach()
    {
        cluster.Timeline.OnEvent = (_, what) => Write(what.Node, what.Kind.ToString());
        cluster.Notices.OnNotice = (node, notice) => Write(node, notice.ToString());
        cluster.World.Observers.Add(this);
        cluster.OnFault = fault =>
            Write(-1, fault is CutFault cut ? $"cut {string.Join(',', cut.From)} to {string.Join(',', cut.To)}" : $"{fault}");
    }

    /// <inheritdoc/>
    public void OnReplyReceived(Command command, TimeSpan sentAt, Reply reply) =>
        Write(-1, $"client: {command.GetType().Name} {command.Subject.Id}: {Describe(reply)}");

    /// <inheritdoc/>
    public void OnTaskStarted(int node, StartTask task) => Write(node, $"starts {task.Attempt} {task.Tool}");

    /// <inheritdoc/>
    public void OnTaskEnded(int node, StartTask task, AttemptOutcome outcome) => Write(node, $"ended {task.Attempt} {outcome.Kind} {outcome.Failure.Code}");

    /// <inheritdoc/>
    public void OnAssigned(SimAttempt attempt) =>
        Write(-1, $"worker starts {attempt.Id} {attempt.Assignment.Dispatch.Tool} {Describe(attempt.Assignment.Dispatch.ForWorker!.Decide)}");

    public void OnFinished(SimAttempt attempt)
    {
        var commands = DecisionAnswer.Decode(attempt.Result!.Output)?.Commands.Select(static command => $"{command.Kind} {command.Step}");
        Write(-1, $"worker ended {attempt.Id} {attempt.Result.Kind} {string.Join(", ", commands ?? [])}");
    }

    public void OnSent(int from, int to, PeerMessage message) => Write(from, $"to n{to}: {Describe(message)}");

    /// <inheritdoc/>
    public void OnWriting(int node, Cell cell, Now now) => Write(node, $"writes {cell.Key.Workflow} " + cell.Key.Kind switch
    {
        CellKind.Status => $"{Describe(cell)} generation {cell.Status.Generation} {cell.Status.Detail.Failure.Code}",
        CellKind.Lineage when CellPayloads.Read(cell, Lineage.Read) is var of => $"child of task {of.Task} of {of.Parent}",
        var kind => $"{kind} {cell.Key.Subkey.A:x} {cell.Key.Subkey.B:x} {cell.Key.Subkey.C:x}",
    });

    private static string Describe(PeerMessage message) => message switch
    {
        PushCells push => $"{nameof(PushCells)} {string.Join("; ", push.Frames.Select(Describe))}",
        RepairAsk ask => $"{nameof(RepairAsk)} {ask.Request} bucket {ask.Bucket} after {ask.After} wants {ask.Wants.Count}",
        RepairCells cells => $"{nameof(RepairCells)} {cells.Request} {Describe(cells.Frame)} {(cells.Last ? "last" : "more")}",
        RepairSymbols symbols => $"{nameof(RepairSymbols)} {symbols.Request} bucket {symbols.Bucket} of {symbols.Snapshot}: {symbols.From}+{symbols.Symbols.Count}",
        ForwardAnswer answer => $"{nameof(ForwardAnswer)} {answer.Request} {Describe(answer.Reply)}",
        RepairGroups groups => $"{nameof(RepairGroups)} {groups.Exchange}",
        RepairOpen { Groups: { } asked } open => $"{nameof(RepairOpen)} {open.Exchange} groups {string.Join(", ", asked)}",
        RepairDigests digests => $"{nameof(RepairDigests)} {digests.Exchange} {(digests.Equal ? "equal" : $"{digests.Buckets.Count} buckets")}",
        AttemptsRunning running => $"{nameof(AttemptsRunning)} {string.Join(", ", running.Attempts)}",
        _ => message.ToString(),
    };

    private static string Describe(DecisionRequest? request) => request is null
        ? ""
        : $"{request.Id:x} after {request.After:x}: {string.Join(", ", request.Inputs.Select(static input => $"{input.Kind} {input.Step}"))}";

    private static string Describe(Reply reply) => reply switch
    {
        Shown { View: var view } =>
            $"{view.State} [{string.Join(", ", view.Tasks.Select(static task => $"{task.State} {task.Failure?.Code}"))}]",
        Refused refused => $"{refused.Code}: {refused.Message}",
        _ => $"{reply}",
    };

    private static string Describe(DeltaFrame frame) =>
        $"bucket {frame.Bucket} {frame.Writer:x}:{frame.SeqFrom}-{frame.SeqTo} [{string.Join(", ", frame.Cells.Select(Describe))}]";

    private static string Describe(Cell cell) => cell.Key.Kind == CellKind.Status
        ? $"task {cell.Key.Subkey.A} {cell.Status.State} attempt {cell.Status.Attempt} on {cell.Status.Detail.Executor}"
        : cell.Key.Kind.ToString();

    private void Write(int node, string what) =>
        to.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{cluster.Elapsed.TotalSeconds:0.000000} n{node} {what}"));
}
