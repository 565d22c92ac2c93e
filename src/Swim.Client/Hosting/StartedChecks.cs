using Microsoft.Extensions.Hosting;

namespace Swim.Client.Hosting;

/// <summary>
/// Runs checks at the end of startup. It is for code that runs after the service provider is built, such as <c>MapSwim</c>, and therefore
/// can't register a service of its own.
/// </summary>
internal sealed class StartedChecks : IHostedLifecycleService
{
    private readonly List<Func<Task>> _checks = [];

    /// <summary>Adds a check. If it throws, the application fails to start.</summary>
    public void Add(Func<Task> check) => _checks.Add(check);

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        foreach (var check in _checks) await check().ConfigureAwait(false);
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
