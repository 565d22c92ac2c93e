using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client;
using Swim.Client.Jobs;

namespace Swim.Chaos;

/// <summary>Calls one application instance, and never fails over to another.</summary>
internal sealed class Instance : IAsyncDisposable
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly ServiceProvider _services;
    private readonly TimeSpan _timeout;

    public Instance(string name, ServerAddress server, TimeSpan timeout)
    {
        (Name, _timeout) = (name, timeout);
        _services = new ServiceCollection()
            .AddSwimClient(options => (options.Servers, options.CallTimeout) = ([server], CallTimeout))
            .BuildServiceProvider();
        Jobs = _services.GetRequiredService<ISwimJobs>();
    }

    public string Name { get; }

    public ISwimJobs Jobs { get; }

    /// <summary>Enqueues the job, and repeats the call until it is acknowledged.</summary>
    public Task<JobInfo> EnqueueAsync(Errand errand, JobOptions? options = null)
    {
        var lane = errand.Lane();
        return RepeatAsync(jobs => errand.Kind == ErrandKind.Limited
            ? jobs.EnqueueAsync<Errands>(errands => errands.RunLimitedAsync(errand, lane), options)
            : jobs.EnqueueAsync<Errands>(errands => errands.Run(errand), options));
    }

    /// <summary>Repeats the call until it returns. Throws its last exception after the timeout.</summary>
    public async Task<T> RepeatAsync<T>(Func<ISwimJobs, Task<T>> call)
    {
        var watch = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                return await call(Jobs).ConfigureAwait(false);
            }
            catch (SwimException) when (watch.Elapsed < _timeout)
            {
                await Task.Delay(Pause).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Makes the call once, and returns false if it throws.</summary>
    public async Task<bool> TryAsync(Func<ISwimJobs, Task> call)
    {
        try
        {
            await call(Jobs).ConfigureAwait(false);
            return true;
        }
        catch (SwimException)
        {
            return false;
        }
    }

    public ValueTask DisposeAsync() => _services.DisposeAsync();
}
