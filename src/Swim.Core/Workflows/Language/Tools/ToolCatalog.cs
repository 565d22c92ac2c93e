using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Lists the tools that are built into the nodes, with their parameters and the shapes of their outputs. Documents are validated against
/// this list, which is the same on every node of a version.
/// </summary>
internal static class ToolCatalog
{
    /// <summary>Returns <c>value</c>.</summary>
    public const string Echo = "builtin:echo";

    /// <summary>Waits for <c>ms</c> milliseconds, and then returns <c>value</c> (null by default).</summary>
    public const string Delay = "builtin:delay";

    /// <summary>Fails with <c>message</c>, <c>code</c> (TASK_FAILED by default) and <c>retryable</c> (true by default).</summary>
    public const string Fail = "builtin:fail";

    /// <summary>Returns the exact sum of <c>values</c>.</summary>
    public const string Sum = "builtin:sum";

    /// <summary>Joins <c>values</c> into one string, with <c>separator</c> (empty by default) between them.</summary>
    public const string Concat = "builtin:concat";

    /// <summary>Runs a program. It is disabled unless the node allows it.</summary>
    public const string Shell = "shell:exec";

    /// <summary>Sends an HTTP GET request.</summary>
    public const string HttpGet = "http:get";

    /// <summary>Sends an HTTP POST request.</summary>
    public const string HttpPost = "http:post";

    /// <summary>
    /// Returns <c>value</c>, but exists only on test nodes that support the next language level. It shows how a new tool is added.
    /// </summary>
    internal const string Trial = "builtin:trial";

    /// <summary>The capability that a node announces if it runs <see cref="Shell"/>.</summary>
    public const string ShellCapability = "shell";

    /// <summary>The capability that a node announces if it runs <see cref="HttpGet"/> and <see cref="HttpPost"/>.</summary>
    public const string HttpCapability = "http";

    // In the parameter lists below, the Boolean is true for a required argument. An `Output` of null means that the tool returns `value`.
    private static readonly ToolParameter[] HttpParameters =
        [new("url", ArgumentType.Address, true), new("headers", ArgumentType.TextMap, false), new("body", ArgumentType.Any, false)];

    private static readonly ValueShape ShellOutput = ValueShape.WithMembers(("exit_code", ValueShape.Number), ("stdout", ValueShape.Text),
        ("stderr", ValueShape.Text), ("stdout_base64", ValueShape.Text), ("stderr_base64", ValueShape.Text));

    private static readonly ValueShape HttpOutput = ValueShape.WithMembers(
        ("status", ValueShape.Number), ("headers", ValueShape.Headers), ("body", ValueShape.Text), ("body_base64", ValueShape.Text),
        ("body_encoding", ValueShape.Text), ("body_text", ValueShape.Text), ("json", ValueShape.Unknown));

    /// <summary>The shape of the output of <see cref="Shell"/> with <c>output: json</c>.</summary>
    internal static readonly ValueShape ShellOutputWithJson =
        ValueShape.WithMembers([.. ShellOutput.Names.Select(static name => (name, ShellOutput.Step(name)!)), ("json", ValueShape.Unknown)]);

    private static readonly ToolSignature[] All =
    [
        new(Echo, [new("value", ArgumentType.Any, true)]) { Output = null },
        new(Delay, [new("ms", ArgumentType.Milliseconds, true), new("value", ArgumentType.Any, false)]) { Output = null },
        new(Fail, [new("message", ArgumentType.Text, true), new("code", ArgumentType.Text, false),
            new("retryable", ArgumentType.Boolean, false)]),
        new(Sum, [new("values", ArgumentType.NumberList, true)]) { Output = ValueShape.Number },
        new(Concat, [new("values", ArgumentType.List, true), new("separator", ArgumentType.Text, false)]) { Output = ValueShape.Text },
        new(Shell, [
            new("argv", ArgumentType.TextList, true), new("stdin", ArgumentType.Text, false), new("env", ArgumentType.TextMap, false),
            new("cwd", ArgumentType.Text, false), new("output", ArgumentType.Text, false)]) { Output = ShellOutput },
        new(HttpGet, HttpParameters) { Output = HttpOutput },
        new(HttpPost, HttpParameters) { Output = HttpOutput },
        new(ControlTools.Fail, [new("message", ArgumentType.Text, true), new("code", ArgumentType.Text, false)])
        {
            Level = DocumentFormat.ControlFlow,
        },
        new(Trial, [new("value", ArgumentType.Any, true)]) { Output = null, Level = ClusterVersion.Trial },
    ];

    /// <summary>The names of the tools that this version supports, in the order of the documentation.</summary>
    public static IEnumerable<string> Names =>
        All.Where(static signature => signature.Level <= DocumentFormat.Latest).Select(static signature => signature.Tool);

    /// <summary>Returns the tool with this name, regardless of the format that it needs, or null if there is none.</summary>
    public static ToolSignature? Find(string tool) => Array.Find(All, signature => signature.Tool == tool);

    /// <summary>
    /// Returns the capability that a node must announce to receive tasks with this tool, or null if every node can run it.
    /// </summary>
    public static string? CapabilityFor(string tool) => tool switch
    {
        Shell => ShellCapability,
        HttpGet or HttpPost => HttpCapability,
        _ => null,
    };

    /// <summary>
    /// Returns all capabilities that a node must announce to run a task: that of the tool, and those that the task lists.
    /// </summary>
    public static string[] CapabilitiesFor(TaskNeed need) =>
        CapabilityFor(need.Tool) is { } ofTool ? [ofTool, .. need.CapabilityList()] : need.CapabilityList();

    /// <summary>Returns true if the name would be that of a built-in tool, apart from a typo in the part before the colon.</summary>
    internal static bool IsMisspelled(string tool) =>
        WorkerTool.PoolOf(tool) is var pool && NearestName.Of(pool, WorkerTool.Reserved) is { } meant
        && Find(meant + tool[pool.Length..]) is not null;

    /// <summary>
    /// Returns a sentence that suggests the built-in tool that <paramref name="tool"/> probably means, or an empty string.
    /// </summary>
    public static string Suggest(string tool) => Near(tool).ToString();

    internal static Wording Near(string tool)
    {
        var name = tool[(tool.IndexOf(':', StringComparison.Ordinal) + 1)..];
        var sameName = Names.FirstOrDefault(known => known.EndsWith(":" + name, StringComparison.Ordinal));
        return Wording.Near(sameName ?? tool, Names);
    }
}
