using Swim.Client;
using Swim.Node.Observability;

namespace Swim.Node.Startup;

/// <summary>The steps that stop a node, in order. A step that fails is logged, and doesn't keep the next one from running.</summary>
internal sealed class ShutdownSequence(FaultLog? faults)
{
    // A step is retried if it runs out of memory. The retries are limited, because a step may also rethrow an earlier out-of-memory
    // exception.
    private const int TriesPerStep = 5;

    private readonly Queue<(string Name, Func<Task?> Run)> _steps = [];
    private int _tries;

    public ShutdownSequence Await(string name, Func<Task?> step)
    {
        _steps.Enqueue((name, step));
        return this;
    }

    public ShutdownSequence Run(string name, Action step) => Await(name, () =>
    {
        step();
        return Task.CompletedTask;
    });

    public ShutdownSequence Close(string name, IDisposable? owned) => Run($"Closing {name}", () => owned?.Dispose());

    /// <summary>Runs the remaining steps. A call that has run out of memory can therefore be repeated.</summary>
    public async Task RunAsync()
    {
        while (_steps.TryPeek(out var step))
        {
            try
            {
                if (step.Run() is { } running) await running.ConfigureAwait(false);
            }
            catch (Exception exception) when (OutOfMemory.Caused(exception) && ++_tries < TriesPerStep)
            {
                OutOfMemory.Pause();
                continue;
            }
            catch (Exception exception)
            {
                faults?.Report(step.Name, exception);
            }

            _steps.Dequeue();
            _tries = 0;
        }
    }
}
