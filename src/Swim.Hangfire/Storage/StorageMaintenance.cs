using Hangfire;
using Hangfire.Server;
using Microsoft.Extensions.Logging;

#pragma warning disable CS0618 // Many storages provide their processes only through the obsolete interface.

namespace Swim.Hangfire.Storage;

/// <summary>
/// Runs the processes with which the application's storage removes expired rows, sums counters and keeps its locks alive. Hangfire's
/// server would normally run them. They start on first use, so that a storage that is only being imported from is left as it is.
/// </summary>
internal sealed class StorageMaintenance(ILogger log) : IDisposable
{
    // A storage's other processes act on its queues, which is left to the import.
    private static readonly string[] NameParts = ["Expir", "Counter", "Heartbeat"];
    private static readonly string[] ProcessMethods = ["GetStorageWideProcesses", "GetServerRequiredProcesses"];
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1), RetryDelay = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _starting = new();
    private volatile List<Thread>? _threads;

    public void Start(JobStorage storage)
    {
        if (_threads is not null) return;
        lock (_starting)
        {
            if (_threads is not null) return;
            _threads =
            [
                .. from process in ProcessesOf(storage)
                let name = process.GetType().Name
                where NameParts.Any(part => name.Contains(part, StringComparison.Ordinal))
                select new Thread(() => Repeat(process, storage)) { Name = name, IsBackground = true },
            ];
            // The threads must not inherit the caller's transaction or job.
            foreach (var thread in _threads) thread.UnsafeStart();
        }
    }

    public void Dispose()
    {
        lock (_starting)
        {
            _stopping.Cancel();
            foreach (var thread in _threads ?? []) thread.Join(StopTimeout);
            _threads = [];
        }
    }

    // The newer methods are called by reflection, because the lowest supported version of Hangfire doesn't have them.
    private static IEnumerable<object> ProcessesOf(JobStorage storage) => storage.HasFeature("Storage.ProcessesInsteadOfComponents")
        ? ProcessMethods.SelectMany(name => typeof(JobStorage).GetMethod(name)?.Invoke(storage, null) as IEnumerable<object> ?? [])
        : storage.GetComponents();

    // Each call does one round, and then waits for the interval in the storage's options.
    private void Repeat(object process, JobStorage storage)
    {
        var stop = _stopping.Token;
        var context = new BackgroundProcessContext("swim", storage, new Dictionary<string, object>(), Guid.NewGuid(), stop, stop, stop);
        for (var delay = TimeSpan.Zero; !stop.WaitHandle.WaitOne(delay);)
        {
            try
            {
                if (process is IBackgroundProcess background) background.Execute(context);
                else ((IServerComponent)process).Execute(stop);
                delay = Pause;
            }
            catch (Exception error)
            {
                if (!stop.IsCancellationRequested) StorageLog.MaintenanceFailed(log, process.GetType().Name, error);
                delay = RetryDelay;
            }
        }
    }
}
