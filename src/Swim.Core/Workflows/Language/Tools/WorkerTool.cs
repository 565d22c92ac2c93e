#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else
namespace Swim.Core.Workflows.Tools;
#endif

/// <summary>Names of tools that users' own code runs: <c>pool:task</c>. Swim.Client compiles this file too.</summary>
internal static class WorkerTool
{
    /// <summary>The language level that has them.</summary>
    public const int Level = 1;

    /// <summary>What a pool, a task and a capability are made of, to end a message with.</summary>
    public const string NameRule = "1 to 64 letters, digits, '_', '-' and '.'";

    /// <summary>What the pool of an MCP server begins with.</summary>
    public const string McpPrefix = "mcp/";

    /// <summary>What the tool of an MCP server is made of. Its users cannot rename it, so the rule is wider.</summary>
    public const string McpNameRule = "1 to 128 letters, digits, '_', '-', '.' and '/'";

    /// <summary>Most capabilities of a worker or a task.</summary>
    public const int CapabilitiesMax = 32;

    /// <summary>Pools that belong to the orchestrator.</summary>
    public static readonly string[] Reserved = ["builtin", "shell", "http", "flow"];

    /// <summary>True for what may name a task or a capability.</summary>
    public static bool IsName(string name) => name.Length is > 0 and <= 64 && name.All(IsInName);

    /// <summary>True for the pool of an MCP server, and for its tools.</summary>
    public static bool IsMcp(string name) => name.StartsWith(McpPrefix, StringComparison.Ordinal);

    /// <summary>True for what may name a pool.</summary>
    public static bool IsPool(string name) =>
        IsMcp(name) ? IsName(name[McpPrefix.Length..]) : IsName(name) && !Reserved.Contains(name, StringComparer.OrdinalIgnoreCase);

    /// <summary>True for what may name a tool of workers.</summary>
    public static bool Is(string tool) =>
        tool.Split(':') is [var pool, var task] && IsPool(pool) && (IsMcp(pool) ? IsMcpName(task) : IsName(task));

    /// <summary>The part before the colon.</summary>
    public static string PoolOf(string tool) => tool[..tool.IndexOf(':', StringComparison.Ordinal)];

    private static bool IsInName(char unit) => char.IsLetterOrDigit(unit) || unit is '_' or '-' or '.';

    private static bool IsMcpName(string name) => name.Length is > 0 and <= 128 && name.All(static unit => IsInName(unit) || unit == '/');
}
