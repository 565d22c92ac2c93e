using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Swim.Client.Jobs;

/// <summary>
/// Keeps a worker from starting with a declared schedule that could never be saved. Only a node can validate cron expressions and time
/// zones, so the worker asks for a dry run. If no node responds, the worker starts, and <see cref="ScheduleKeeper"/> reports any rejection.
/// </summary>
internal sealed class WorkerScheduleCheck(IServiceProvider services) : IHostedService
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        // An embedded node makes this check itself.
        if (BuildTime.IsGeneratingOpenApi || services.GetService<ILocalNodes>() is not null) return;
        var (declared, client) = (services.GetRequiredService<DeclaredSchedules>(), services.GetRequiredService<SwimClient>());
        var requests = declared.All.Select(static schedule => schedule.Request).OfType<V1.CreateScheduleRequest>();
        var errorsByRequest = new Dictionary<V1.CreateScheduleRequest, string>();
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(Timeout);
        foreach (var request in requests.DistinctBy(static request => (request.Cron, request.TimeZone)))
        {
            try
            {
                await client.CreateScheduleAsync(TimingOf(request), timeout.Token).ConfigureAwait(false);
            }
            catch (SwimException invalid) when (invalid.Status == StatusCode.InvalidArgument)
            {
                errorsByRequest[request] = invalid.Message;
            }
            catch (Exception failure) when (failure is SwimException or OperationCanceledException)
            {
                break;
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
        declared.Check(errorsByRequest.GetValueOrDefault);
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // The real document could be rejected merely because no worker has announced its handler yet.
    private static V1.CreateScheduleRequest TimingOf(V1.CreateScheduleRequest request) => new()
    {
        Namespace = request.Namespace,
        Name = request.Name,
        Cron = request.Cron,
        TimeZone = request.TimeZone,
        Replace = request.Replace,
        DryRun = true,
        Document = """{"tasks":[{"id":"check","wait_for":{"delay":"1s"}}]}""",
        Format = "json",
    };
}
