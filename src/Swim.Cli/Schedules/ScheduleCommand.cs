using System.CommandLine;
using Google.Protobuf;
using Swim.Cli.Commands;
using Swim.Cli.Output;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Node.Grpc;
using Swim.V1;

namespace Swim.Cli.Schedules;

/// <summary>Implements <c>swim schedule</c>, which manages schedules (recurring jobs).</summary>
internal sealed class ScheduleCommand(CommandRunner runner)
{
    private delegate Task<T> Call<T>(SwimClient client, ScheduleRequest named, ParseResult parsed, CancellationToken cancel);

    public Command Create() => new("schedule", "Manages schedules (recurring jobs).")
    {
        CreateScheduleCommand.Create(runner),
        List(),
        Of(new("get", "Shows a schedule."), (client, one, _, cancel) => client.GetScheduleAsync(one, cancel), ScheduleText.Write),
        Of(new("pause", "Pauses a schedule, skipping its occurrences."),
            (client, one, _, cancel) => client.PauseScheduleAsync(one, cancel), ScheduleText.Write),
        Of(new("resume", "Resumes a schedule at its next occurrence."), (client, one, _, cancel) =>
            client.ResumeScheduleAsync(one, cancel), ScheduleText.Write),
        SetCron(),
        Trigger(),
        Backfill(),
        Of(new("delete", "Deletes a schedule but keeps its runs."), (client, one, _, cancel) => DeleteAsync(client, one, cancel),
            static (writer, gone) => writer.WriteLine(Printable.Line($"{gone.Name}  {OutcomeOf(gone)}"))),
    };

    private Command SetCron()
    {
        var cron = new Argument<string>("CRON") { Description = "The new expression, in the schedule's dialect unless it has a prefix." };
        var command = Of(new("set-cron", "Changes only the cron expression of a schedule."), (client, one, parsed, cancel) =>
            client.SetScheduleCronAsync(new() { Namespace = one.Namespace, Name = one.Name, Cron = parsed.GetRequiredValue(cron) }, cancel),
            ScheduleText.Write);
        command.Add(cron);
        return command;
    }

    private Command Trigger()
    {
        var counts = new Option<bool>("--count-for-overlap")
        {
            Description = "Treats this run as the latest for the overlap policy until it finishes.",
        };
        var command = new Command("trigger", "Starts a run now, and prints its ID.") { counts };
        return Of(command, (client, one, parsed, cancel) => client.TriggerScheduleAsync(new()
        {
            Namespace = one.Namespace,
            Name = one.Name,
            CountForOverlap = parsed.GetValue(counts),
        }, cancel), static (writer, run) => writer.WriteLine(Printable.Line(run.WorkflowId)));
    }

    private Command Backfill()
    {
        var dryRun = new Option<bool>("--dry-run") { Description = "Counts the occurrences without running them." };
        var command = new Command("backfill", "Runs the occurrences of a past period, in order.") { dryRun };
        var from =
            CreateScheduleCommand.Text(command, "--from", "DATE", "Start of the period, such as 2027-01-31, in the schedule's time zone.");
        var to = CreateScheduleCommand.Text(command, "--to", "DATE", "End of the period (exclusive). Default: now.");
        return Of(command, (client, one, parsed, cancel) => client.BackfillScheduleAsync(new()
        {
            Namespace = one.Namespace,
            Name = one.Name,
            From = parsed.GetValue(from),
            To = parsed.GetValue(to),
            DryRun = parsed.GetValue(dryRun),
        }, cancel), static (writer, schedule) =>
            writer.WriteLine(Printable.Line($"{schedule.Name}  {schedule.BackfillLeft} ticks in that time")));
    }

    private Command List()
    {
        var space = NamespaceOption.Create();
        var name = new Option<string>("--name") { Description = "Only names that contain TEXT, ignoring case.", HelpName = "TEXT" };
        var command = new Command("list", "Lists the schedules of a namespace.") { name, space };
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, follows: false, async (run, limit) =>
        {
            var request = new ListSchedulesRequest
            {
                Namespace = parsed.GetValue(space),
                NameContains = parsed.GetValue(name) ?? "",
                PageSize = 1_000,
            };
            var all = await run.AskAsync(ReadAsync(run.Client, request, limit)).ConfigureAwait(false);
            run.Print(all, (writer, list) => ScheduleText.WriteList(writer, list, isOnScreen: run.Terminal.OutScreen is not null));
            if (all.Incomplete)
                await run.Terminal.Error.WriteLineAsync("swim: incomplete: some nodes could not be reached").ConfigureAwait(false);
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    private static string OutcomeOf(Schedule gone) =>
        gone.Warnings.Contains(SchedulesService.NothingDeleted) ? "does not exist" : "is deleted";

    // The schedule is read first, to warn if an application declares it and would create it again. The read may fail, because deleting a
    // schedule that doesn't exist is not an error.
    private static async Task<Schedule> DeleteAsync(SwimClient client, ScheduleRequest one, CancellationToken cancel)
    {
        var reading = client.GetScheduleAsync(one, cancel);
        await ((System.Threading.Tasks.Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var gone = await client.DeleteScheduleAsync(one, cancel).ConfigureAwait(false);
        if (!reading.IsCompletedSuccessfully || !reading.Result.Labels.TryGetValue(DeclaredSchedules.Label, out var owner)) return gone;
        gone.Warnings.Add($"While the application '{owner}' declares it, it comes back. Pause it instead, or use RemoveSchedule there.");
        return gone;
    }

    private static async Task<ListSchedulesResponse> ReadAsync(SwimClient client, ListSchedulesRequest request, CancellationToken cancel)
    {
        var all = new ListSchedulesResponse();
        do
        {
            (request.PageToken, all.NextPageToken) = (all.NextPageToken, "");
            all.MergeFrom(await client.ListSchedulesAsync(request, cancel).ConfigureAwait(false));
        }
        while (all.NextPageToken.Length > 0 && all.NextPageToken != request.PageToken);
        return all;
    }

    /// <summary>
    /// Adds the schedule's name argument to a subcommand, and sets an action that makes one API call and prints the response.
    /// </summary>
    private Command Of<T>(Command command, Call<T> call, Action<TextWriter, T> write)
        where T : IMessage
    {
        var name = new ScheduleName(command);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, follows: false, async (run, limit) =>
        {
            var answer = await run.AskAsync(call(run.Client, name.Read(parsed), parsed, limit)).ConfigureAwait(false);
            run.Print(answer, write);
            if (answer is Schedule schedule) ScheduleText.WriteWarnings(run.Terminal.Error, schedule);
            return ExitCode.Ok;
        }, cancel));
        return command;
    }
}
