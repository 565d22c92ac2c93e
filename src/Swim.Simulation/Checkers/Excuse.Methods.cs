namespace Swim.Simulation.Checkers;

// These are the excuses of workflow methods.
internal sealed partial record Excuse
{
    public static Excuse QuorumLost { get; } = new(nameof(QuorumLost), "docs/guide/workflow-methods.md",
        "A history can fork if a node is removed while it still runs, or if the disks of most of its owners are lost.");

    public static Excuse StoppedStepTookEffect { get; } = new(nameof(StoppedStepTookEffect), "docs/guide/workflow-methods.md",
        "A step that was stopped or timed out may still take effect.");
}
