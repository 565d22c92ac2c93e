using System.Text.RegularExpressions;
using Swim.Core.Workflows;
using Swim.V1;

namespace Swim.Node.Drawing;

/// <summary>Chooses the job key that a list row shows in the dashboard and the CLI.</summary>
internal static partial class RowKeys
{
    /// <summary>Returns an empty string for the keys that Swim generates for a schedule's runs and for failure reports.</summary>
    public static string Of(WorkflowSummary run) => IsOfSchedule(run) || FailureReport().IsMatch(run.Key) ? "" : run.Key;

    private static bool IsOfSchedule(WorkflowSummary run) =>
        run.Labels.TryGetValue("schedule", out var name) && run.Key.StartsWith(Timetables.RunKeyOf(name, ""), StringComparison.Ordinal);

    [GeneratedRegex(@"\Afailed/[0-9a-f]{32}/[0-9]+\z", RegexOptions.CultureInvariant)]
    private static partial Regex FailureReport();
}
