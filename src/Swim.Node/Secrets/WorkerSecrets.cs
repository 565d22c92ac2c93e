using System.Collections.Concurrent;
using Swim.Core.Contract;
using Swim.Core.Scheduling;

namespace Swim.Node.Secrets;

/// <summary>
/// Handles secrets for one worker connection. It substitutes them into the arguments that are sent to the worker, and masks them in the
/// logs, errors and results that the worker sends back.
/// </summary>
internal sealed class WorkerSecrets
{
    private readonly ConcurrentDictionary<string, SecretMask> _masksByAttempt = new(StringComparer.Ordinal);
    private readonly SecretStore _store;

    public WorkerSecrets(SecretStore store, WorkerHello hello)
    {
        _store = store;
        var maskForAll = hello.Tokens.Count == 0 ? SecretMask.None : store.CreateMaskForAll();
        foreach (var token in hello.Tokens) _masksByAttempt[token] = maskForAll;
    }

    /// <summary>
    /// Returns the message to send to the worker. If a secret is missing, reports the attempt's failure to <paramref name="fail"/> and
    /// returns null.
    /// </summary>
    public WorkerOutput? Substitute(WorkerOutput output, Action<WorkerInput> fail)
    {
        if (output is ReleaseWorker release) _masksByAttempt.TryRemove(release.Token, out _);
        if (output is not AssignToWorker { Dispatch: { Call.SecretMark.Length: > 0 } dispatch } assign) return output;
        // A workflow method gets no secrets, because everything that it receives is stored in its journal.
        if (dispatch.ForWorker?.Decide is not null) return output;
        (var arguments, _masksByAttempt[assign.Token], var failure) = _store.Substitute(dispatch.Arguments, dispatch.Call);
        if (failure is null) return assign with { Dispatch = dispatch with { Arguments = arguments } };
        fail(new ResultInput(assign.Token, AttemptOutcomeKind.Failed, default, failure));
        return null;
    }

    public WorkerInput Sanitize(WorkerInput input) =>
        input is AttemptInput attemptInput && _masksByAttempt.TryGetValue(attemptInput.Token, out var mask)
            ? Sanitize(attemptInput, mask)
            : input;

    private static AttemptInput Sanitize(AttemptInput input, SecretMask mask) => input switch
    {
        LogInput log => log with { Level = mask.Hide(log.Level), Text = mask.Hide(log.Text) },
        ProgressInput progress => progress with { Progress = progress.Progress with { Message = mask.Hide(progress.Progress.Message) } },
        CheckpointInput checkpoint when mask.ContainsSecret(checkpoint.Json) => new BreachInput(input.Token, SecretMask.InOutput),
        BreachInput breach => breach with { Failure = mask.Hide(breach.Failure) },
        ResultInput result when mask.ContainsSecret(result.Output) =>
            new ResultInput(input.Token, AttemptOutcomeKind.Failed, default, SecretMask.InOutput),
        ResultInput result => result with { Failure = mask.Hide(result.Failure) },
        _ => input,
    };
}
