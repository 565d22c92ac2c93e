using System.Diagnostics;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Client.Jobs;

namespace Swim.Client.Handlers;

/// <summary>
/// Hosts the application's worker. It validates the handlers at startup, keeps a connection to a node open, and reconnects with backoff. At
/// shutdown, it waits for running attempts and then cancels the rest. <c>WorkerState</c> holds the attempts themselves.
/// </summary>
internal sealed class WorkerService(
    HandlerTable handlers, DeclaredSchedules schedules, WorkerState state, INodeLink link, IOptions<SwimWorkerOptions> options,
    AttemptLogProvider logs)
    : BackgroundService, IHostedLifecycleService
{
    private const int TickMs = 250;

    // A node pings every second, so a connection that is silent for this long is considered dead.
    private const int SilenceTimeoutMs = 4_000;

    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(1));
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    // How long the drain waits for the host to call `StopAsync`. The web server stops first, and its requests may be waiting for tasks, so
    // the worker keeps taking them. The wait is limited, because the web server might use up the whole shutdown timeout.
    private static readonly TimeSpan StopCallTimeout = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _stopCalled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _drained = Task.CompletedTask;

    /// <summary>The lease from the last ping: how long attempts may keep running without contact with a node.</summary>
    private long _leaseMs = long.MaxValue;
    private long _lastMessageAt = Stopwatch.GetTimestamp();

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (BuildTime.IsGeneratingOpenApi) return;
        // An embedded node has already run these checks before it joined its cluster.
        if (link.IsRemote) await handlers.CheckAsync().ConfigureAwait(false);
        if (link.IsRemote) schedules.Check();
        if (handlers.Count == 0 && link.IsRemote && PoolVariables.Read(PoolVariables.Node) is not null)
            throw new InvalidOperationException("The worker has no handlers. Call AddTasks or AddTask.");
        if (handlers.Count == 0 && link.IsRemote) WorkerLog.NoHandlers(state.Log);
        // Declared schedules count only while the worker is connected. An embedded node registers them itself.
        if (handlers.Count == 0 && !(link.IsRemote && schedules.All.Count > 0)) return;
        if (handlers.Count > 0) WorkerLog.Serving(state.Log, state.Id, handlers.Names);
        logs.HintIfBypassed(state.Log, LogLevel.Information);
        await base.StartAsync(CancellationToken.None).ConfigureAwait(false);
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        _drained = DrainAsync(cancellationToken);
        return Task.CompletedTask;
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        _stopCalled.TrySetResult();
        try
        {
            await _drained.ConfigureAwait(false);
        }
        finally
        {
            await base.StopAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (!stoppingToken.IsCancellationRequested)
            {
                try
                {
                    await StayConnectedAsync(stoppingToken).ConfigureAwait(false);
                }
                catch (Exception exception) when (OutOfMemory.Caused(exception))
                {
                    state.OnDisconnected();
                    OutOfMemory.Pause();
                }
            }
        }
        finally
        {
            state.StopAll("the application has stopped.");
        }
    }

    private async Task StayConnectedAsync(CancellationToken stopping)
    {
        for (var failures = 0; !stopping.IsCancellationRequested;)
        {
            var (reason, exception) = await ConnectAsync(stopping).ConfigureAwait(false);
            failures = state.Ping is null ? failures + 1 : 1;
            state.OnDisconnected(reason);

            // During an outage, only the 1st, 2nd, 4th and so on consecutive failure is logged above the Debug level.
            var isProminent = int.IsPow2(failures) && !stopping.IsCancellationRequested;
            if (exception is not null) WorkerLog.LinkFailed(state.Log, isProminent ? LogLevel.Error : LogLevel.Debug, exception);
            else WorkerLog.Disconnected(state.Log, isProminent && link.IsRemote ? LogLevel.Warning : LogLevel.Debug, reason);
            await Task.Delay(Backoff.After(failures, TimeSpan.Zero), stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<(string Reason, Exception? Exception)> ConnectAsync(CancellationToken stopping)
    {
        using var connectionEnded = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        try
        {
            var connection = OpenAsync(connectionEnded.Token);
            if (link.IsRemote && await IsSilentAsync(connection).ConfigureAwait(false))
                await connectionEnded.CancelAsync().ConfigureAwait(false);
            return (await connection.ConfigureAwait(false), null);
        }
        catch (Exception exception)
        {
            // A link runs application code, such as a token provider. An exception from that code must end only this connection.
            await connectionEnded.CancelAsync().ConfigureAwait(false);
            return ("", exception);
        }
    }

    // This async wrapper turns a synchronous exception into a failed task, so that `IsSilentAsync` still runs and checks the lease.
    private async Task<string> OpenAsync(CancellationToken connectionEnded) =>
        await link.ConnectAsync(state.OutgoingAsync(CancellationToken.None), OnMessage, connectionEnded).ConfigureAwait(false);

    // Returns true if the node has stopped sending, or false if the connection has ended. It also stops all attempts when their lease
    // expires. Silence is counted in ticks, not elapsed time, so that a process that was suspended first reads what has arrived.
    private async Task<bool> IsSilentAsync(Task connection)
    {
        for (var silentMs = 0; silentMs < SilenceTimeoutMs;)
        {
            var lastMessageAt = Volatile.Read(ref _lastMessageAt);
            await Task.WhenAny(connection, Task.Delay(TickMs)).ConfigureAwait(false);
            silentMs = lastMessageAt == Volatile.Read(ref _lastMessageAt) ? silentMs + TickMs : 0;
            if (state.Ping is null && silentMs > 0
                && Stopwatch.GetElapsedTime(lastMessageAt).TotalMilliseconds >= Volatile.Read(ref _leaseMs))
                state.StopAll("no node has answered, and their lease has ended.");
            if (connection.IsCompleted) return false;
        }

        return true;
    }

    private void OnMessage(V1.NodeMessage message)
    {
        Volatile.Write(ref _lastMessageAt, Stopwatch.GetTimestamp());
        if (message.Ping is { } ping) Volatile.Write(ref _leaseMs, ping.LeaseMs);
        state.OnMessage(message);
    }

    private async Task DrainAsync(CancellationToken cancel)
    {
        await Task.WhenAny(_stopCalled.Task, Task.Delay(StopCallTimeout, cancel)).ConfigureAwait(false);
        state.Drain();
        await WaitUntilDrainedAsync(options.Value.DrainTimeout, cancel).ConfigureAwait(false);
        state.StopAll("the application stops.");
        await WaitUntilDrainedAsync(StopGrace, cancel).ConfigureAwait(false);
    }

    private async Task WaitUntilDrainedAsync(TimeSpan timeout, CancellationToken cancel)
    {
        var startedAt = Stopwatch.GetTimestamp();
        while (!state.IsDrained && Stopwatch.GetElapsedTime(startedAt) < timeout && !cancel.IsCancellationRequested)
            await Task.Delay(PollInterval, CancellationToken.None).ConfigureAwait(false);
    }
}
