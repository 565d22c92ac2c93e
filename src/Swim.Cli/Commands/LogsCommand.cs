using System.CommandLine;
using Swim.Cli.Output;
using Swim.Core.Workflows;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cli.Commands;

/// <summary>
/// Implements <c>swim logs</c>, which shows the log and the outcome of a task attempt, and can follow the log while the task runs.
/// </summary>
internal static class LogsCommand
{
    private const int NamesInErrorMax = 10;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    public static Command Create(CommandRunner runner)
    {
        var command = new Command("logs", "Shows the log and output of a task attempt.");
        var id = new WorkflowIdArgument(command);
        var task = new Argument<string?>("TASK")
        {
            Description = "The task's ID, or its path as shown by 'swim history'. Default: a job's handler, or a workflow's only task.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var attempt =
            new Option<int>("--attempt")
            {
                Description = "Attempt number, starting at 1. Default: the latest.",
                HelpName = "N",
                CustomParser = WholeNumber.Read,
            };
        var follow =
            new Option<bool>("--follow", "-f") { Description = "Streams the log until the task or the specified attempt finishes." };
        command.Add(task);
        command.Add(attempt);
        command.Add(follow);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, parsed.GetValue(follow), async (run, deadline) =>
        {
            var request = new GetLogsRequest { Namespace = id.Namespace(parsed), Attempt = parsed.GetValue(attempt) };
            request.WorkflowId = await id.ResolveAsync(run, parsed, requireCertainty: false, deadline).ConfigureAwait(false);
            request.TaskId = parsed.GetValue(task) ?? await FindDefaultTaskAsync(run, request, deadline).ConfigureAwait(false);
            await (parsed.GetValue(follow) ? FollowAsync(run, request, deadline) : ShowAsync(run, request, deadline)).ConfigureAwait(false);
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    private static async Task<string> FindDefaultTaskAsync(CommandRun run, GetLogsRequest request, CancellationToken cancel)
    {
        var workflow = await run.WaitForReplyAsync(run.Client.GetAsync(request.WorkflowId, request.Namespace, cancel: cancel))
            .ConfigureAwait(false);
        if (workflow.Tasks is [var only]) return only.Id;
        if (workflow.Tasks.Any(static task => task.Id == JobConventions.TaskId)) return JobConventions.TaskId;
        var names = string.Join(", ", workflow.Tasks.Take(NamesInErrorMax).Select(static task => task.Id));
        throw new BadInputException($"Which task? Give a TASK: {names}{(workflow.Tasks.Count > NamesInErrorMax ? ", ..." : ".")}");
    }

    private static async Task ShowAsync(CommandRun run, GetLogsRequest request, CancellationToken cancel)
    {
        var logs = await run.WaitForReplyAsync(run.Client.LogsAsync(request, cancel)).ConfigureAwait(false);
        if (IsMissing(logs)) throw NoSuchAttempt(logs);
        run.Print(logs, Write);
        if (!logs.Ended && !run.IsJson)
            run.Terminal.Out.WriteLine(logs.Attempt == 0 ? "not started yet" : $"attempt {logs.Attempt} is running");
    }

    /// <summary>Polls for new entries. Without a specific attempt, continues with each retry until the task has finished.</summary>
    private static async Task FollowAsync(CommandRun run, GetLogsRequest request, CancellationToken cancel)
    {
        for (var followsAllAttempts = request.Attempt == 0; ;)
        {
            var logs = await run.Client.LogsAsync(request, cancel).ConfigureAwait(false);
            if (logs.Ended && IsMissing(logs) && !followsAllAttempts) throw NoSuchAttempt(logs);
            if (!IsMissing(logs) && (logs.Ended || logs.Entries.Count > 0)) run.Print(logs, Write);
            if (logs.Ended && (!followsAllAttempts || (logs.TaskState >= TaskState.Succeeded && logs.Attempt >= logs.LatestAttempt)))
                return;
            (request.Attempt, request.From) = logs.Ended ? (logs.Attempt + 1, 0) : (Math.Max(1, logs.Attempt), logs.Next);
            if (!logs.Ended) await Task.Delay(PollInterval, cancel).ConfigureAwait(false);
        }
    }

    // An attempt with a higher number than the latest may still have run, and had its result discarded. It is missing only if it has no log
    // and no error.
    private static bool IsMissing(GetLogsResponse logs) =>
        logs.Attempt > logs.LatestAttempt && logs is { Next: 0, Error: null, AttemptDropped: false };

    private static BadInputException NoSuchAttempt(GetLogsResponse logs) =>
        new($"There is no attempt {logs.Attempt}: the task's attempt count is {logs.LatestAttempt}.");

    private static void Write(TextWriter writer, GetLogsResponse logs)
    {
        if (logs.AttemptDropped) writer.WriteLine("(the log and error were dropped: only the first attempt and the latest four are kept)");
        if (logs.Dropped > 0) writer.WriteLine($"({logs.Dropped} earlier entries were discarded)");
        foreach (var entry in logs.Entries)
        {
            var prefix = $"{UtcTimestamp.Text(entry.UnixMs)} {Printable.Line(entry.Level),-6}";
            foreach (var line in Printable.Lines(entry.Text).Split('\n')) writer.WriteLine($"{prefix} {line}");
        }

        if (logs.Ended) writer.WriteLine(Printable.Line(DescribeOutcome(logs)));
    }

    private static string DescribeOutcome(GetLogsResponse logs) => logs switch
    {
        { Attempt: 0 } => $"never started: {EnumText.Of(logs.TaskState)}",
        { Error: { } error } => $"attempt {logs.Attempt} ended: {error.Code}: {error.Message}",
        { OutputJson.Length: > 0 } => $"attempt {logs.Attempt} succeeded: {logs.OutputJson}",
        { TaskState: TaskState.Succeeded } when logs.Attempt == logs.LatestAttempt => $"attempt {logs.Attempt} succeeded",
        _ => $"attempt {logs.Attempt} ended",
    };
}
