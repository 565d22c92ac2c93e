using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Tools;

/// <summary>The tools that this version runs, with their arguments; the same on every node.</summary>
public static class ToolCatalog
{
    /// <summary>Answers <c>value</c>.</summary>
    public const string Echo = "builtin:echo";

    /// <summary>Waits <c>ms</c>, then answers <c>value</c> (default null).</summary>
    public const string Delay = "builtin:delay";

    /// <summary>Fails with <c>message</c>, <c>code</c> (default TASK_FAILED), <c>retryable</c> (default true).</summary>
    public const string Fail = "builtin:fail";

    /// <summary>Answers the exact sum of <c>values</c>.</summary>
    public const string Sum = "builtin:sum";

    /// <summary>Answers the text of all <c>values</c> with <c>separator</c> (default empty) between them.</summary>
    public const string Concat = "builtin:concat";

    /// <summary>Runs a program; off unless the node allows it.</summary>
    public const string Shell = "shell:exec";

    /// <summary>Asks an HTTP server for something.</summary>
    public const string HttpGet = "http:get";

    /// <summary>Sends something to an HTTP server.</summary>
    public const string HttpPost = "http:post";

    /// <summary>Answers <c>value</c>, on nodes of the next language level: shows how a tool is added.</summary>
    internal const string Trial = "builtin:trial";

    /// <summary>What a node announces that runs <see cref="Shell"/>.</summary>
    public const string ShellCapability = "shell";

    /// <summary>What a node announces that runs <see cref="HttpGet"/> and <see cref="HttpPost"/>; nodes of earlier versions do not.</summary>
    public const string HttpCapability = "http";

    private static readonly ToolParameter[] HttpParameters = [new("url", ArgumentType.Address, true), new("headers", ArgumentType.TextMap, false), new("body", ArgumentType.Any, false)];

    private static readonly ValueShape ShellOutput = ValueShape.WithMembers(("exit_code", ValueShape.Number), ("stdout", ValueShape.Text), ("stderr", ValueShape.Text), ("stdout_base64", ValueShape.Text), ("stderr_base64", ValueShape.Text));

    private static readonly ValueShape HttpOutput = ValueShape.WithMembers(
        ("status", ValueShape.Number), ("headers", ValueShape.Headers), ("body", ValueShape.Text), ("body_base64", ValueShape.Text),
        ("body_encoding", ValueShape.Text), ("body_text", ValueShape.Text), ("json", ValueShape.Unknown));

    /// <summary>What <see cref="Shell"/> answers with <c>output: json</c>.</summary>
    internal static readonly ValueShape ShellOutputWithJson =
        ValueShape.WithMembers([.. ShellOutput.Names.Select(static name => (name, ShellOutput.Step(name)!)), ("json", ValueShape.Unknown)]);

    private static readonly ToolSignature[] All =
    [
        new(Echo, [new("value", ArgumentType.Any, true)]) { Output = null },
        new(Delay, [new("ms", ArgumentType.Milliseconds, true), new("value", ArgumentType.Any, false)]) { Output = null },
        new(Fail, [new("message", ArgumentType.Text, true), new("code", ArgumentType.Text, false), new("retryable", ArgumentType.Boolean, false)]),
        new(Sum, [new("values", ArgumentType.NumberList, true)]) { Output = ValueShape.Number },
        new(Concat, [new("values", ArgumentType.List, true), new("separator", ArgumentType.Text, false)]) { Output = ValueShape.Text },
        new(Shell, [
            new("argv", ArgumentType.TextList, true), new("stdin", ArgumentType.Text, false), new("env", ArgumentType.TextMap, false),
            new("cwd", ArgumentType.Text, false), new("output", ArgumentType.Text, false)]) { Output = ShellOutput },
        new(HttpGet, HttpParameters) { Output = HttpOutput },
        new(HttpPost, HttpParameters) { Output = HttpOutput },
        new(ControlTools.Fail, [new("message", ArgumentType.Text, true), new("code", ArgumentType.Text, false)]) { Level = TaskFlow.Level },
        new(Trial, [new("value", ArgumentType.Any, true)]) { Output = null, Level = LanguageLevel.Trial },
    ];

    /// <summary>All names, in the order of the documentation.</summary>
    public static IEnumerable<string> Names =>
        All.Where(static signature => signature.Level <= LanguageLevel.Spoken).Select(static signature => signature.Tool);

    /// <summary>The tool of that name, of whatever level; null when there is none.</summary>
    public static ToolSignature? Find(string tool) => Array.Find(All, signature => signature.Tool == tool);

    /// <summary>The capability that a node must announce to be given tasks of that tool; null when every node can run it.</summary>
    public static string? CapabilityFor(string tool) => tool switch
    {
        Shell => ShellCapability,
        HttpGet or HttpPost => HttpCapability,
        _ => null,
    };

    /// <summary>All capabilities that a node must announce for a task: that of its tool, and those that it names.</summary>
    public static string[] CapabilitiesFor(TaskNeed need) =>
        CapabilityFor(need.Tool) is { } ofTool ? [ofTool, .. need.CapabilityList()] : need.CapabilityList();

    /// <summary>True where the part behind the colon is that of a built-in tool, and the part before it nearly is.</summary>
    internal static bool IsMisspelt(string tool) =>
        WorkerTool.PoolOf(tool) is var pool && NearestName.Of(pool, WorkerTool.Reserved) is { } meant
        && Find(meant + tool[pool.Length..]) is not null;

    /// <summary>What somebody who wrote <paramref name="tool"/> probably meant, as a sentence; may be empty.</summary>
    public static string Suggest(string tool) => Near(tool).ToString();

    internal static Wording Near(string tool)
    {
        var name = tool[(tool.IndexOf(':', StringComparison.Ordinal) + 1)..];
        var sameName = Names.FirstOrDefault(known => known.EndsWith(":" + name, StringComparison.Ordinal));
        return Wording.Near(sameName ?? tool, Names);
    }
}
