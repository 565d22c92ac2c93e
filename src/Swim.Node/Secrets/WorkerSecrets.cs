using System.Collections.Concurrent;
using Swim.Core.Contract;
using Swim.Core.Execution.Workers;

namespace Swim.Node.Secrets;

/// <summary>
/// Handles secrets for one worker connection. It substitutes them into the arguments that are sent to the worker, and masks them in the
/// logs, errors and results that the worker sends back.
/// </summary>
internal sealed class WorkerSecrets
{
    private readonly ConcurrentDictionary<string, SecretMask> _masks = new(StringComparer.Ordinal);
    private readonly SecretStore _store;

    public WorkerSecrets(SecretStore store, WorkerHello hello)
    {
        _store = store;
        var all = hello.Tokens.Count == 0 ? SecretMask.None : store.MaskOfAll();
        foreach (var token in hello.Tokens) _masks[token] = all;
    }

    /// <summary>
    /// Returns the message to send to the worker. If a secret is missing, reports the attempt's failure to <paramref name="fail"/> and
    /// returns null.
    /// </summary>
    public WorkerOutput? Fill(WorkerOutput output, Action<WorkerInput> fail)
    {
        if (output is ReleaseWorker release) _masks.TryRemove(release.Token, out _);
        if (output is not AssignToWorker { Dispatch: { Call.SecretMark.Length: > 0 } dispatch } assign) return output;
        // A workflow method gets no secrets, because everything that it receives is stored in its journal.
        if (dispatch.ForWorker?.Decide is not null) return output;
        (var arguments, _masks[assign.Token], var failure) = _store.Fill(dispatch.Arguments, dispatch.Call);
        if (failure is null) return assign with { Dispatch = dispatch with { Arguments = arguments } };
        fail(new ResultInput(assign.Token, AttemptOutcomeKind.Failed, default, failure));
        return null;
    }

    public WorkerInput Guard(WorkerInput input) =>
        input is AttemptInput said && _masks.TryGetValue(said.Token, out var mask) ? Guard(said, mask) : input;

    private static AttemptInput Guard(AttemptInput input, SecretMask mask) => input switch
    {
        LogInput log => log with { Level = mask.Hide(log.Level), Text = mask.Hide(log.Text) },
        ProgressInput said => said with { Progress = said.Progress with { Message = mask.Hide(said.Progress.Message) } },
        CheckpointInput checkpoint when mask.IsIn(checkpoint.Json) => new BreachInput(input.Token, SecretMask.InOutput),
        BreachInput breach => breach with { Failure = mask.Hide(breach.Failure) },
        ResultInput end when mask.IsIn(end.Output) => new ResultInput(input.Token, AttemptOutcomeKind.Failed, default, SecretMask.InOutput),
        ResultInput end => end with { Failure = mask.Hide(end.Failure) },
        _ => input,
    };
}
