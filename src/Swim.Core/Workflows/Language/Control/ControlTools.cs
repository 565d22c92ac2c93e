namespace Swim.Core.Workflows.Control;

/// <summary>The tools of control tasks. The planner ends these itself, without a slot.</summary>
public static class ControlTools
{
    /// <summary>
    /// Runs a child workflow. Its one argument is <c>foreach</c>, <c>matrix</c>, <c>replicas</c> or <c>input</c>, if any.
    /// </summary>
    public const string Run = "flow:run";

    /// <summary>Waits for an <c>event</c> (with <c>timeout</c>), a <c>delay</c> or a <c>time</c>.</summary>
    public const string Wait = "flow:wait";

    /// <summary>Fails with <c>message</c> and <c>code</c>.</summary>
    public const string Fail = "flow:fail";

    /// <summary>True for these three.</summary>
    public static bool Has(string tool) => tool is Run or Wait or Fail;
}
