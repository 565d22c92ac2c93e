using System.Text;
using Swim.Core.Contract;
using Swim.Core.Execution.Workers;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Tools;
using Swim.Node.Hosting;
using Swim.Node.Security.Access;

namespace Swim.Node.Grpc;

/// <summary>Checks the workflows that the handlers of one worker return, as a submission is checked.</summary>
internal sealed class ReturnedWorkflows(NodeParts parts, ApiCall? worker)
{
    private readonly PoolCheck _pools = new(parts);
    private bool _hasLevel;

    public async Task<ResultInput> ReadAsync(string token, V1.ChildWorkflow child, CancellationToken cancel)
    {
        var (output, fault) = await EncodeAsync(child, cancel).ConfigureAwait(false);
        var failure = fault is null
            ? await RaiseLevelAsync(cancel).ConfigureAwait(false)
            : ToolOutcome.Failed(ReturnedWorkflow.Invalid, $"The workflow that the handler returned is not valid: {fault}").Failure;
        return failure is null
            ? new ResultInput(token, AttemptOutcomeKind.Succeeded, output, TaskFailure.None)
            : new ResultInput(token, AttemptOutcomeKind.Failed, default, failure);
    }

    private async Task<(byte[] Output, string? Fault)> EncodeAsync(V1.ChildWorkflow child, CancellationToken cancel)
    {
        const int BytesMax = WorkflowLimits.ResultBytesMax;
        var bytes = ReadingRoom.BytesFor([child.Document, child.InputJson]);
        if (parts.Reading.WhyNever(bytes) is { } why) return ([], why);
        using var room = await parts.Reading.EnterAsync(bytes, cancel).ConfigureAwait(false);
        var input = child.InputJson.Length == 0 ? null : JsonDocumentReader.Read(Encoding.UTF8.GetBytes(child.InputJson));
        if (input?.Error is { } error) return ([], $"input_json: {error}");
        var options = new ReaderOptions { Input = new(input is not null, input?.Root!.ToJsonNode()) };
        var reading = await _pools.ReadAsync(child.Document, "", null, options, cancel).ConfigureAwait(false);
        if (!reading.TryGet(out var definition)) return ([], string.Join(' ', reading.Errors));
        if (WhyNotAllowed(definition) is { } lack) return ([], lack);
        var output = ReturnedWorkflow.Encode(CanonicalWorkflow.Write(definition), input is null ? [] : CanonicalJson.Write(input.Root!));
        return (output, output.Length > BytesMax ? $"With its input it exceeds {BytesMax} bytes." : null);
    }

    // The planner asks for the submitter's grants. Those alone would let a worker do whatever any submitter may.
    private string? WhyNotAllowed(WorkflowDefinition definition)
    {
        if (worker is null || GuardedTools.LackedByWorker(worker.Grants, definition).FirstOrDefault() is not { } grant) return null;
        var denial = worker.Lacks($"the grant {grant} for the worker");
        parts.Security!.Gate.NoteRefusal(worker, denial);
        return denial.Message;
    }

    // The parent may be of a lower level.
    private async Task<TaskFailure?> RaiseLevelAsync(CancellationToken cancel)
    {
        var reply = _hasLevel ? null : await parts.State.AskAsync(new RaiseLevelCommand(TaskFlow.Level), cancel).ConfigureAwait(false);
        _hasLevel |= reply is LevelAccepted;
        var refusal = reply as Refused;
        return _hasLevel ? null : new TaskFailure(refusal?.Code ?? "BUSY", refusal?.Message ?? "The node is busy.", true);
    }
}
