using System.CommandLine;
using Google.Protobuf;
using Swim.Cli.Commands;
using Swim.Cli.Output;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.V1;

namespace Swim.Cli.Schedules;

/// <summary>Implements <c>swim schedule</c>, which manages schedules (recurring jobs).</summary>
internal sealed class ScheduleCommand(CommandRunner runner)
{
    private delegate Task<T> ScheduleCall<T>(SwimClient client, ScheduleRequest request, ParseResult parsed, CancellationToken cancel);

    public Command Create() => new("schedule", "Manages schedules (recurring jobs).")
    {
        CreateScheduleCommand.Create(runner),
        List(),
        ForSchedule(
            new("get", "Shows a schedule."), (client, request, _, cancel) => client.GetScheduleAsync(request, cancel), ScheduleText.Write),
        ForSchedule(new("pause", "Pauses a schedule, skipping its occurrences."),
            (client, request, _, cancel) => client.PauseScheduleAsync(request, cancel), ScheduleText.Write),
        ForSchedule(new("resume", "Resumes a schedule at its next occurrence."), (client, request, _, cancel) =>
            client.ResumeScheduleAsync(request, cancel), ScheduleText.Write),
        SetCron(),
        Trigger(),
        Backfill(),
        Delete(),
    };

    private Command SetCron()
    {
        var cron = new Argument<string>("CRON") { Description = "The new expression, in the schedule's dialect unless it has a prefix." };
        var command = ForSchedule(new("set-cron", "Changes only the cron expression of a schedule."), (client, request, parsed, cancel) =>
            client.SetScheduleCronAsync(
                new() { Namespace = request.Namespace, Name = request.Name, Cron = parsed.GetRequiredValue(cron) }, cancel),
            ScheduleText.Write);
        command.Add(cron);
        return command;
    }

    private Command Trigger() => ForSchedule(
        new Command("trigger", "Starts a run now, and prints its ID."),
        static (client, request, _, cancel) =>
            client.TriggerScheduleAsync(new() { Namespace = request.Namespace, Name = request.Name }, cancel),
        static (writer, run) => writer.WriteLine(Printable.Line(run.WorkflowId)));

    private Command Backfill()
    {
        var dryRun = new Option<bool>("--dry-run") { Description = "Counts the occurrences without running them." };
        var command = new Command("backfill", "Runs the occurrences of a past period, in order.") { dryRun };
        var from =
            CreateScheduleCommand.AddStringOption(
                command, "--from", "DATE", "Start of the period, such as 2027-01-31, in the schedule's time zone.");
        var to = CreateScheduleCommand.AddStringOption(command, "--to", "DATE", "End of the period (exclusive). Default: now.");
        return ForSchedule(command, (client, request, parsed, cancel) => client.BackfillScheduleAsync(new()
        {
            Namespace = request.Namespace,
            Name = request.Name,
            From = parsed.GetValue(from),
            To = parsed.GetValue(to),
            DryRun = parsed.GetValue(dryRun),
        }, cancel), static (writer, result) =>
            // Existing scripts read the count from this line, so its wording must not change.
            writer.WriteLine(Printable.Line($"{result.Name}  {result.BackfillLeft} ticks in that time")));
    }

    private Command Delete()
    {
        // Details: The command then only warns.
        var ifExists = new Option<bool>("--if-exists") { Description = "Succeeds even if no schedule has this name." };
        return ForSchedule(
            new("delete", "Deletes a schedule but keeps its runs.") { ifExists },
            (client, request, parsed, cancel) => DeleteAsync(client, new(request) { IfExists = parsed.GetValue(ifExists) }, cancel),
            static (writer, deleted) => writer.WriteLine(Printable.Line($"{deleted.Name}  {DescribeDeletion(deleted)}")));
    }

    private Command List()
    {
        var namespaceOption = NamespaceOption.Create();
        var name = new Option<string>("--name") { Description = "Only names that contain TEXT, ignoring case.", HelpName = "TEXT" };
        var command = new Command("list", "Lists the schedules of a namespace.") { name, namespaceOption };
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            var request = new ListSchedulesRequest
            {
                Namespace = parsed.GetValue(namespaceOption),
                NameContains = parsed.GetValue(name) ?? "",
                PageSize = 1_000,
            };
            var all = await run.WaitForReplyAsync(ReadAsync(run.Client, request, deadline)).ConfigureAwait(false);
            run.Print(all, (writer, list) => ScheduleText.WriteList(writer, list, isOnScreen: run.Terminal.OutScreen is not null));
            if (all.Incomplete)
                await run.Terminal.Error.WriteLineAsync("swim: incomplete: some nodes could not be reached").ConfigureAwait(false);
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    private static string DescribeDeletion(Schedule deleted) =>
        deleted.Warnings.Contains(MissingSchedule.Warning) ? "does not exist" : "is deleted";

    // The schedule is read first, to warn if an application declares it and would create it again. A failed read is ignored, because
    // the deletion determines the result.
    private static async Task<Schedule> DeleteAsync(SwimClient client, ScheduleRequest request, CancellationToken cancel)
    {
        var lookup = client.GetScheduleAsync(request, cancel);
        await ((System.Threading.Tasks.Task)lookup).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var deleted = await client.DeleteScheduleAsync(request, cancel).ConfigureAwait(false);
        if (!lookup.IsCompletedSuccessfully || !lookup.Result.Labels.TryGetValue(DeclaredSchedules.Label, out var owner)) return deleted;
        deleted.Warnings.Add($"While the application '{owner}' declares it, it comes back. Pause it instead, or use RemoveSchedule there.");
        return deleted;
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
    private Command ForSchedule<T>(Command command, ScheduleCall<T> call, Action<TextWriter, T> write)
        where T : IMessage
    {
        var name = new ScheduleNameArgument(command);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: false, async (run, deadline) =>
        {
            var response = await run.WaitForReplyAsync(call(run.Client, name.Read(parsed), parsed, deadline)).ConfigureAwait(false);
            run.Print(response, write);
            if (response is Schedule schedule) ScheduleText.WriteWarnings(run.Terminal.Error, schedule);
            return ExitCode.Ok;
        }, cancel));
        return command;
    }
}
