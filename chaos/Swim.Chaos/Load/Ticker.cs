using Grpc.Core;
using Swim.Client;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Chaos;

/// <summary>The schedule of a mixed load. Every tick must run, and has an effect in a folder that is named by its time.</summary>
internal sealed class Ticker(string run, string sink)
{
    public const int PeriodSeconds = 2;

    public string Name => $"ticks-{run}";

    public string Folder => Path.Combine(sink, Name);

    public Task BeginAsync(Callers callers)
    {
        var request = new CreateScheduleRequest
        {
            Name = Name,
            Cron = $"@every {PeriodSeconds}s",
            Overlap = "allow",
            CatchUp = "all",
            Replace = true,
            Document = $"tasks: [{{ id: tick, {Sink.TaskFields(Folder + "/${{ $RUN.scheduled_time }}")} }}]",
        };
        return callers.InsistAsync(client => client.CreateScheduleAsync(request));
    }

    /// <summary>Deletes the schedule; its runs stay.</summary>
    public Task EndAsync(Callers callers) => callers.InsistAsync(DeleteAsync);

    private async Task DeleteAsync(SwimClient client)
    {
        try
        {
            await client.DeleteScheduleAsync(new ScheduleRequest { Name = Name }).ConfigureAwait(false);
        }
        catch (SwimException failure) when (failure.Status == StatusCode.NotFound)
        {
            // An earlier call was carried out, and its answer came too late.
        }
    }
}
