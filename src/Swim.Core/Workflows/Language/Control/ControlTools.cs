namespace Swim.Core.Workflows;

/// <summary>
/// The names of the tools that implement control flow. A task with one of these tools is called a control task. The planner (the node that
/// schedules the workflow's tasks) completes it directly, so it needs no slot on an executor.
/// </summary>
internal static class ControlTools
{
    /// <summary>
    /// Runs a child workflow. It has at most one argument: <c>foreach</c>, <c>matrix</c>, <c>replicas</c> or <c>input</c>.
    /// </summary>
    public const string Run = "flow:run";

    /// <summary>Waits for an <c>event</c> (with an optional <c>timeout</c>), a <c>delay</c> or a <c>time</c>.</summary>
    public const string Wait = "flow:wait";

    /// <summary>Fails with the given <c>message</c> and <c>code</c>.</summary>
    public const string Fail = "flow:fail";

    /// <summary>Returns true if the tool is one of the control tools.</summary>
    public static bool Has(string tool) => tool is Run or Wait or Fail;
}
