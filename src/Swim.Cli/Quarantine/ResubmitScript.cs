using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using static Swim.Cli.Output.ShellOption;

namespace Swim.Cli.Quarantine;

/// <summary>
/// Generates the shell script that submits an exported workflow or schedule again, for <c>swim log quarantined --export</c>. The script
/// passes its own arguments on to <c>swim</c>.
/// </summary>
internal static class ResubmitScript
{
    public const string DocumentFile = "document.json";
    public const string InputFile = "input.json";

    private const string Header = "#!/bin/sh\nset -e\ncd -- \"$(dirname -- \"$0\")\"\n";

    /// <summary>
    /// Returns the script for a workflow. The script first checks whether the cluster still has the original, because a key alone doesn't
    /// always prevent a duplicate.
    /// </summary>
    /// <remarks>
    /// A later run of a chain (a workflow method that continues as new runs) has the chain's state in its input, so it is submitted as the
    /// first run of a new chain. That would fork a chain that the cluster still has, so the script also checks for the first run, which is
    /// kept for as long as the newest run.
    /// </remarks>
    public static string OfWorkflow(WorkflowId id, DefinitionValue submission)
    {
        var firstRun = submission.Options?.FirstRun;
        var submissionOptions = firstRun is null
            ? submission.Options
            : submission.Options! with { After = null, EvenIfFailed = false, EvenIfCancelled = false };
        var namespaceOption = Option("namespace", submission.Namespace);
        var key = Option("key", submission.Key.Length > 0 ? submission.Key : $"quarantined-{firstRun ?? id}");
        string[] options = [namespaceOption, key, .. OptionsOf(submission.Input, submissionOptions)];
        return Header
            + ExitIfKnown(id, namespaceOption, $"Skipped {id}: the cluster already knows it.")
            + (firstRun is { } first ? ExitIfKnown(first, namespaceOption, $"Skipped {id}: the cluster knows its first run, {first}.") : "")
            + $"swim submit {DocumentFile} {string.Join(' ', options)} \"$@\"\n";
    }

    /// <summary>Returns the script for a schedule. The script fails instead of replacing a schedule that has the same name.</summary>
    public static string OfSchedule(string @namespace, StoredSchedule schedule, bool isPaused)
    {
        var namespaceOption = Option("namespace", @namespace);
        string[] options = [namespaceOption, .. OptionsOf(schedule.Timing), .. OptionsOf(schedule.Input, schedule.Options)];
        return Header
            + $"swim schedule create {string.Join(' ', options)} \"$@\" -- {Quoted(schedule.Name)} {DocumentFile}\n"
            + (isPaused ? $"swim schedule pause {namespaceOption} \"$@\" -- {Quoted(schedule.Name)}\n" : "");
    }

    private static string ExitIfKnown(WorkflowId id, string namespaceOption, string message) =>
        $"error=$(swim get {id} {namespaceOption} --output=json \"$@\" 2>&1 >/dev/null) || true\n"
        + "case $error in\n"
        + "  *'\"code\":\"NOT_FOUND\"'*) ;;\n"
        + $"  '' | *'\"code\":\"COLLECTED\"'*) echo {Quoted(message)} >&2; exit 0 ;;\n"
        + "  *) printf '%s\\n' \"$error\" >&2; exit 1 ;;\n"
        + "esac\n";

    private static IEnumerable<string> OptionsOf(ScheduleTiming timing)
    {
        yield return Option("cron", timing.Cron);
        yield return Option("zone", timing.Zone);
        yield return Option("overlap", EnumName.Lower(timing.Overlap));
        yield return Option("catch-up", EnumName.Lower(timing.CatchUp));
        if (timing.JitterMs > 0) yield return Option("jitter", FormattableString.Invariant($"{timing.JitterMs}ms"));
        if (timing.WindowMs > 0) yield return Option("catch-up-window", FormattableString.Invariant($"{timing.WindowMs}ms"));
    }

    private static IEnumerable<string> OptionsOf(Blob input, SubmissionOptions? submissionOptions)
    {
        if (input.Length > 0) yield return Option("input", "@" + InputFile);
        if (submissionOptions is null) yield break;
        if (submissionOptions.Policy is not (KeyPolicy.Once or KeyPolicy.Renewed))
            yield return Option("if-key-exists", EnumName.Lower(submissionOptions.Policy));
        if (!submissionOptions.Headers.IsEmpty) yield return Option("header", Encoding.UTF8.GetString(submissionOptions.Headers.Span));
        if (submissionOptions.FailureHandler.Length > 0) yield return Option("failure-handler", submissionOptions.FailureHandler);
        if (submissionOptions.After is { } parent) yield return Option("after", parent.ToString());
        if (submissionOptions.EvenIfFailed) yield return "--even-if-failed";
        if (submissionOptions.EvenIfCancelled) yield return "--even-if-cancelled";
        if (submissionOptions.MaxDelayMs > 0)
            yield return Option("max-delay", FormattableString.Invariant($"{submissionOptions.MaxDelayMs}ms"));
    }
}
