namespace Swim.Simulation.Checkers;

// These are the excuses of workflow methods.
internal sealed partial record Excuse
{
    public static Excuse QuorumLost { get; } = new(nameof(QuorumLost), "docs/guide/workflow-methods.md",
        "QUOTE1");

    public static Excuse StoppedStepTookEffect { get; } = new(nameof(StoppedStepTookEffect), "docs/guide/workflow-methods.md",
        "QUOTE2");
}
