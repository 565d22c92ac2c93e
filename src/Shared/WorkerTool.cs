#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else
namespace Swim.Core.Workflows;
#endif

/// <summary>
/// Defines the syntax of the names of tools that workers run, as opposed to built-in tools. Such a name has the form <c>pool:task</c>.
/// Swim.Client compiles this file too.
/// </summary>
internal static class WorkerTool
{
    /// <summary>Describes a valid name of a pool, task or capability, for the end of an error message.</summary>
    public const string NameRule = "1 to 64 letters, digits, '_', '-' and '.'";

    /// <summary>The prefix of the pool that represents an MCP server.</summary>
    public const string McpPrefix = "mcp/";

    /// <summary>Describes a valid name of an MCP server's tool. Users can't rename such a tool, so the rule is more lenient.</summary>
    public const string McpNameRule = "1 to 128 letters, digits, '_', '-', '.' and '/'";

    /// <summary>The maximum number of capabilities of a worker or a task.</summary>
    public const int CapabilitiesMax = 32;

    /// <summary>The pool names that are reserved for built-in tools.</summary>
    public static readonly string[] Reserved = ["builtin", "shell", "http", "flow"];

    /// <summary>Returns true for a valid name of a task or capability.</summary>
    public static bool IsName(string name) => name.Length is > 0 and <= 64 && name.All(IsInName);

    /// <summary>Returns true for the pool of an MCP server, and for its tools.</summary>
    public static bool IsMcp(string name) => name.StartsWith(McpPrefix, StringComparison.Ordinal);

    /// <summary>Returns true for a valid pool name.</summary>
    public static bool IsPool(string name) =>
        IsMcp(name) ? IsName(name[McpPrefix.Length..]) : IsName(name) && !Reserved.Contains(name, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns true for a valid name of a worker's tool.</summary>
    public static bool Is(string tool) =>
        tool.Split(':') is [var pool, var task] && IsPool(pool) && (IsMcp(pool) ? IsMcpName(task) : IsName(task));

    /// <summary>Returns the pool, which is the part of a tool's name before the colon.</summary>
    public static string PoolOf(string tool) => tool[..tool.IndexOf(':', StringComparison.Ordinal)];

    private static bool IsInName(char unit) => char.IsLetterOrDigit(unit) || unit is '_' or '-' or '.';

    private static bool IsMcpName(string name) => name.Length is > 0 and <= 128 && name.All(static unit => IsInName(unit) || unit == '/');
}
