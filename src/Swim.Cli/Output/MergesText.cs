using System.Globalization;
using Swim.V1;

namespace Swim.Cli.Output;

/// <summary>
/// Formats merge reports as text. A merge report lists the tasks that ran twice, such as on both sides of a network partition, which result
/// was kept, and which attempts used a result that was replaced. For a workflow method, it also shows a fork, in which the run's history
/// has split into conflicting branches.
/// </summary>
public static class MergesText
{
    /// <summary>Writes the report of each workflow. <paramref name="nameOf"/> returns the name for a node ID.</summary>
    public static void Write(TextWriter writer, ListMergesResponse merges, Func<string, string> nameOf)
    {
        if (merges.Workflows.Count == 0) writer.WriteLine("Nothing ran twice.");
        foreach (var workflow in merges.Workflows)
        {
            writer.WriteLine(Printable.Line($"workflow {workflow.WorkflowId}  {workflow.Name}  {EnumText.Of(workflow.State)}"));
            Write(writer, workflow.Merges ?? new MergeReport(), nameOf);
        }
    }

    /// <summary>
    /// Writes one report, with a line for each result of a task that ran twice, and for each attempt that used a replaced result.
    /// </summary>
    public static void Write(TextWriter writer, MergeReport merges, Func<string, string> nameOf)
    {
        if (merges.SupersededBy.Length > 0)
            writer.WriteLine(Printable.Line($"superseded by {merges.SupersededBy}, which has the same idempotency key"));
        if (merges.Fork is { } fork) WriteFork(writer, fork);
        WriteTasks(writer, merges, nameOf);
        WriteConsumers(writer, merges, nameOf);
    }

    // Lists the calls on the kept branch and on the lost ones. Step number 0 stands for the end of a branch.
    private static void WriteFork(TextWriter writer, ForkReport fork)
    {
        var table = new TextTable("FORKED", "STEP", "CALL", "SOURCE", "CHILD");
        foreach (var (branch, step) in fork.Kept.Select(static forkStep => ("kept", forkStep))
            .Concat(fork.Lost.Select(static forkStep => ("lost", forkStep))))
            table.Add(branch, step.Step == 0 ? "-" : FormatNumber(step.Step), step.Name, step.Source, step.ChildId);
        foreach (var child in fork.ForkedChildren) table.Add("in a child", "-", "", "", child);
        table.WriteTo(writer);
        if (fork.More) writer.WriteLine("and more steps");
    }

    private static void WriteTasks(TextWriter writer, MergeReport merges, Func<string, string> nameOf)
    {
        if (merges.Tasks.Count == 0) return;
        var table = new TextTable("ENDED TWICE", "ATTEMPT", "NODE", "COMMITTED", "END", "");
        foreach (var task in merges.Tasks)
        {
            foreach (var run in task.Runs)
            {
                var isWinner = ReferenceEquals(run, task.Runs[0]);
                table.Add(
                    isWinner ? TaskLabel(task.Task, task.Generation) : "", FormatNumber(run.Attempt), Executor(run, nameOf),
                    $"{UtcTimestamp.Text(run.CommittedUnixMs)} by {nameOf(run.CommittedBy)}",
                    run.Succeeded ? $"result {run.ResultHash}" : run.ErrorCode, isWinner ? $"wins: {DescribeWinReason(task)}" : "");
            }
        }

        table.WriteTo(writer);
        WriteOmittedCount(writer, merges.TaskCount - merges.Tasks.Count, "tasks that ran twice");
    }

    // Lists the attempts that were given a result that later lost the merge. The last column says what happened to each attempt as a
    // consequence, such as that it was accepted or that its task ran again.
    private static void WriteConsumers(TextWriter writer, MergeReport merges, Func<string, string> nameOf)
    {
        if (merges.Consumers.Count == 0) return;
        var table = new TextTable("WAS GIVEN", "ATTEMPT", "NODE", "RESULTS THAT LOST", "AND");
        foreach (var consumer in merges.Consumers)
            table.Add(TaskLabel(consumer.Task, consumer.Generation), FormatNumber(consumer.Attempt), consumer.Executor.Length == 0
                ? "-"
                : nameOf(consumer.Executor), string.Join(", ", consumer.Inputs), EnumText.Of(consumer.Answer));
        table.WriteTo(writer);
        WriteOmittedCount(writer, merges.ConsumerCount - merges.Consumers.Count, "attempts that used a replaced result");
    }

    private static void WriteOmittedCount(TextWriter writer, int omitted, string description)
    {
        if (omitted > 0) writer.WriteLine(string.Create(CultureInfo.InvariantCulture, $"and {omitted} more {description}"));
    }

    // The generation counts how often the task was reopened, such as by a manual retry.
    private static string TaskLabel(string task, int generation) =>
        generation == 0 ? task : string.Create(CultureInfo.InvariantCulture, $"{task} (generation {generation})");

    private static string Executor(TaskRun run, Func<string, string> nameOf) =>
        run.Executor.Length == 0 ? "-"
        : run.StolenFrom.Length == 0 ? nameOf(run.Executor) : $"{nameOf(run.Executor)}, taken from {nameOf(run.StolenFrom)}";

    private static string FormatNumber(int number) => number.ToString(CultureInfo.InvariantCulture);

    private static string DescribeWinReason(TaskMerge task) =>
        EnumText.Of(task.Why) + (task.SameResult && task.Runs.Count(static run => run.Succeeded) > 1 ? ", same result" : "");
}
