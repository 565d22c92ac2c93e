using Grpc.Core;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Swim.Node.Security.Access;

namespace Swim.Node.Serving;

/// <summary>
/// Validates the child workflows that one worker's handlers return as their results, by the same rules as a submission. It converts each to
/// the result of the handler's attempt.
/// </summary>
internal sealed class ReturnedWorkflowValidator(IApiNode node, ApiCall? worker)
{
    private readonly WorkflowCompiler _compiler = new(node, worker);

    public async Task<ResultInput> ReadAsync(string token, V1.ChildWorkflow child, CancellationToken cancel)
    {
        var (output, level, error) = await EncodeAsync(child, cancel).ConfigureAwait(false);
        var failure = error is null
            ? CheckLevel(level, isRetryable: true)
            : ToolOutcome.Failed(ReturnedWorkflow.Invalid, $"The workflow that the handler returned is not valid: {error}").Failure;
        return failure is null
            ? new ResultInput(token, AttemptOutcomeKind.Succeeded, output, TaskFailure.None)
            : new ResultInput(token, AttemptOutcomeKind.Failed, default, failure);
    }

    private async Task<(byte[] Output, int Level, string? Error)> EncodeAsync(V1.ChildWorkflow child, CancellationToken cancel)
    {
        const int BytesMax = WorkflowLimits.ResultBytesMax;
        try
        {
            var source = new WorkflowSource(child.Document, "", null, child.InputJson);
            var compiled = await _compiler.CompileAsync(source, Authorize, cancel).ConfigureAwait(false);
            var output = ReturnedWorkflow.Encode(compiled.Definition, compiled.Input);
            var level = CanonicalWorkflow.LevelOf(compiled.Definition);
            return (output, level, output.Length > BytesMax ? $"With its input it exceeds {BytesMax} bytes." : null);
        }
        catch (RpcException rejection)
        {
            return ([], 0, rejection.Status.Detail.Replace('\n', ' '));
        }
    }

    /// <summary>
    /// Throws unless the worker's token has the grants that the workflow needs. If only the submitter's grants were checked, a worker could
    /// do anything that any submitter may do.
    /// </summary>
    public ParsedDocument Authorize(ParsedDocument parsed)
    {
        if (worker is null || GuardedTools.LackedByWorker(worker.Grants, parsed.Definition).FirstOrDefault() is not { } grant)
            return parsed;
        var denial = worker.MissingPermission($"the grant {grant} for the worker");
        node.Recorder.RecordDenial(worker, denial);
        throw denial.ToException();
    }

    /// <summary>
    /// Returns the failure for an attempt whose result needs a language level that isn't active, or null. A worker's result may use newer
    /// features than its workflow does.
    /// </summary>
    public TaskFailure? CheckLevel(int level, bool isRetryable) => LevelRequirements.CheckActive(level, node.ClusterLevel) is { } rejection
        ? new TaskFailure(rejection.Code, rejection.Message, isRetryable)
        : null;
}
