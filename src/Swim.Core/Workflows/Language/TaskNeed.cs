namespace Swim.Core.Workflows;

/// <summary>
/// The requirements that a slot must meet to run a task: a tool and a set of capabilities. Tasks with equal requirements wait in the same
/// queue.
/// </summary>
/// <param name="Tool">The tool's name.</param>
/// <param name="Capabilities">The capabilities that the node or worker must also have, in ordinal order and separated by spaces.</param>
internal sealed record TaskNeed(string Tool, string Capabilities = "")
{
    /// <summary>True if a worker runs the tool, and false if it is built into the nodes.</summary>
    public bool IsForWorker { get; } = WorkerTool.Is(Tool);

    /// <summary>True if the user's own code runs the task, rather than a built-in tool or an MCP server.</summary>
    internal bool IsForHandler => IsForWorker && !WorkerTool.IsMcp(Tool);

    /// <summary>The worker pool, which is the part of the tool's name before the colon.</summary>
    public string Pool => WorkerTool.PoolOf(Tool);

    /// <summary>Returns <see cref="Capabilities"/> as an array.</summary>
    public string[] CapabilityList() => Capabilities.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
