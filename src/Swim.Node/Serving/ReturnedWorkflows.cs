using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Execution.Workers;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Tools;
using Swim.Node.Security.Access;

namespace Swim.Node.Serving;

/// <summary>Checks the workflows that the handlers of one worker return, as a submission is checked.</summary>
internal sealed class ReturnedWorkflows(IApiNode node, ApiCall? worker)
{
    private readonly WorkflowCompiler _compiler = new(node);
    private int _raisedTo;

    public async Task<ResultInput> ReadAsync(string token, V1.ChildWorkflow child, CancellationToken cancel)
    {
        var (output, level, fault) = await EncodeAsync(child, cancel).ConfigureAwait(false);
        var failure = fault is null
            ? await RaiseLevelAsync(Math.Max(level, TaskFlow.Level), cancel).ConfigureAwait(false)
            : ToolOutcome.Failed(ReturnedWorkflow.Invalid, $"The workflow that the handler returned is not valid: {fault}").Failure;
        return failure is null
            ? new ResultInput(token, AttemptOutcomeKind.Succeeded, output, TaskFailure.None)
            : new ResultInput(token, AttemptOutcomeKind.Failed, default, failure);
    }

    private async Task<(byte[] Output, int Level, string? Fault)> EncodeAsync(V1.ChildWorkflow child, CancellationToken cancel)
    {
        const int BytesMax = WorkflowLimits.ResultBytesMax;
        try
        {
            var source = new WorkflowSource(child.Document, "", null, child.InputJson);
            var compiled = await _compiler.CompileAsync(source, Admit, cancel).ConfigureAwait(false);
            var output = ReturnedWorkflow.Encode(compiled.Definition, compiled.Input);
            var level = CanonicalWorkflow.LevelOf(compiled.Definition);
            if (compiled.Read.Definition.MembersLevel >= LanguageLevel.OfJobControl) level = Math.Max(level, LanguageLevel.OfJobControl);
            return (output, level, output.Length > BytesMax ? $"With its input it exceeds {BytesMax} bytes." : null);
        }
        catch (RpcException refusal)
        {
            return ([], 0, refusal.Status.Detail.Replace('\n', ' '));
        }
    }

    /// <summary>Asks for the worker's grants. Those of the submitter alone would let it do whatever any submitter may.</summary>
    public ReadDocument Admit(ReadDocument read)
    {
        if (worker is null || GuardedTools.LackedByWorker(worker.Grants, read.Definition).FirstOrDefault() is not { } grant) return read;
        var denial = worker.Lacks($"the grant {grant} for the worker");
        node.Gate!.NoteRefusal(worker, denial);
        throw denial.ToException();
    }

    /// <summary>A worker's answer may need a higher level than its workflow. Returns why the cluster cannot use it, or null.</summary>
    public async Task<TaskFailure?> RaiseLevelAsync(int level, CancellationToken cancel)
    {
        var reply = _raisedTo >= level ? null : await node.AskAsync(new RaiseLevelCommand(level), cancel).ConfigureAwait(false);
        if (reply is LevelAccepted) _raisedTo = Math.Max(_raisedTo, level);
        var refusal = reply as Refused;
        return _raisedTo >= level ? null : new TaskFailure(refusal?.Code ?? "BUSY", refusal?.Message ?? "The node is busy.", true);
    }
}
