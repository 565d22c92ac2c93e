using Swim.Core.Workflows.Tools;

namespace Swim.Core.Workflows;

/// <summary>What a slot must offer to a task. Tasks with the same need wait for the same slots.</summary>
/// <param name="Tool">The tool's name.</param>
/// <param name="Capabilities">What the node or worker must have besides: words in ordinal order, separated by spaces.</param>
public sealed record TaskNeed(string Tool, string Capabilities = "")
{
    /// <summary>True where a worker runs it; false for the tools of the nodes themselves.</summary>
    public bool IsForWorker { get; } = WorkerTool.Is(Tool);

    /// <summary>True where the user's own code runs the task, and not a built-in tool or an MCP server.</summary>
    internal bool IsForHandler => IsForWorker && !WorkerTool.IsMcp(Tool);

    /// <summary>The language level that its node must understand, beyond that of the tool.</summary>
    internal int Level { get; init; }

    /// <summary>The part of the tool before the colon.</summary>
    public string Pool => WorkerTool.PoolOf(Tool);

    /// <summary>The words of <see cref="Capabilities"/>.</summary>
    public string[] CapabilityList() => Capabilities.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
