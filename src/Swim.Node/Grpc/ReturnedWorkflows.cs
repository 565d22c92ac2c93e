using System.Text;
using Swim.Core.Contract;
using Swim.Core.Execution.Workers;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Tools;
using Swim.Node.Documents;
using Swim.Node.Hosting;

namespace Swim.Node.Grpc;

/// <summary>Checks the workflows that the handlers of one worker return, as a submission is checked.</summary>
internal sealed class ReturnedWorkflows(NodeParts parts)
{
    private bool _hasLevel;

    public async Task<ResultInput> ReadAsync(string token, V1.ChildWorkflow child, CancellationToken cancel)
    {
        var (output, fault) = Encode(child);
        var failure = fault is null
            ? await RaiseLevelAsync(cancel).ConfigureAwait(false)
            : ToolOutcome.Failed(ReturnedWorkflow.Invalid, $"The workflow that the handler returned is not valid: {fault}").Failure;
        return failure is null
            ? new ResultInput(token, AttemptOutcomeKind.Succeeded, output, TaskFailure.None)
            : new ResultInput(token, AttemptOutcomeKind.Failed, default, failure);
    }

    private (byte[] Output, string? Fault) Encode(V1.ChildWorkflow child)
    {
        var input = child.InputJson.Length == 0 ? null : JsonDocumentReader.Read(Encoding.UTF8.GetBytes(child.InputJson));
        if (input?.Error is { } error) return ([], $"input_json: {error}");
        var options = new ReaderOptions
        {
            Input = new RunInput(input is not null, input?.Root!.ToJsonNode()),
            AllowShell = parts.CanSomebodyRun(ToolCatalog.Shell),
            IsServed = new PoolCheck(parts).IsServed,
        };
        var reading = WorkflowDocument.Read(child.Document, "", options);
        if (!reading.TryGet(out var definition)) return ([], string.Join(' ', reading.Errors));
        var output = ReturnedWorkflow.Encode(CanonicalWorkflow.Write(definition), input is null ? [] : CanonicalJson.Write(input.Root!));
        return (output, output.Length > WorkflowLimits.ResultBytesMax ? $"With its input it exceeds {WorkflowLimits.ResultBytesMax} bytes." : null);
    }

    // The parent may be of a lower level.
    private async Task<TaskFailure?> RaiseLevelAsync(CancellationToken cancel)
    {
        var reply = _hasLevel ? null : await parts.State.AskAsync(new RaiseLevelCommand(TaskFlow.Level), cancel).ConfigureAwait(false);
        _hasLevel |= reply is LevelAccepted;
        return _hasLevel ? null : new TaskFailure((reply as Refused)?.Code ?? "BUSY", (reply as Refused)?.Message ?? "The node is busy.", true);
    }
}
