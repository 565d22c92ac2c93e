using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Builds the messages that explain why no worker can run a task, such as a missing pool, handler, capability or MCP server. Where
/// possible, they suggest a similar name.
/// </summary>
internal static class PoolWords
{
    private const int NamedMax = 16;

    /// <summary>
    /// Describes in one or two sentences what is missing. Returns null if one of <paramref name="groups"/> can run the task.
    /// </summary>
    public static string? Missing(TaskNeed need, IEnumerable<WorkerGroup> groups)
    {
        if (groups.Any(group => group.Slots > 0 && group.Meets(need))) return null;
        var connected = groups.Where(static group => group.Workers > 0).ToList();
        var poolGroups = connected.FindAll(group => group.Pool == need.Pool);
        if (poolGroups.Count == 0 && WorkerTool.IsMcp(need.Pool))
            return $"The MCP server '{ServerOf(need.Pool)}' is not connected. It may be starting; see the log of its node.";
        if (poolGroups.Count == 0)
        {
            var suggestion = NearestName.Suggest(need.Pool, connected.Select(static group => group.Pool).Distinct());
            return $"No worker serves the pool '{need.Pool}'.{(suggestion.Length > 0 ? suggestion : ToolCatalog.Suggest(need.Tool))}";
        }

        var toolGroups = poolGroups.FindAll(group => group.Has(need.Tool));
        if (toolGroups.Count == 0) return Unknown(need, poolGroups.SelectMany(static group => group.Tools));
        return toolGroups.Exists(group => group.Meets(need))
            ? $"All workers of {need.Tool} are stopping or do not answer."
            : DescribeMissingCapability(need, toolGroups);
    }

    /// <summary>Returns a message that says that the pool has <paramref name="tools"/>, but not the required handler.</summary>
    public static string Unknown(TaskNeed need, IEnumerable<string> tools) => NoSuchTool(need, tools).ToString();

    /// <summary>Returns the same message as <c>Unknown</c>, with the suggested name as a separate value.</summary>
    public static Wording NoSuchTool(TaskNeed need, IEnumerable<string> tools)
    {
        var prefix = need.Pool + ":";
        var names = tools.Select(tool => tool.Split(':')[^1]).Distinct().Order(StringComparer.Ordinal).ToList();
        var missingName = need.Tool[prefix.Length..];
        var available = string.Join(", ", names.Take(NamedMax)) + (names.Count > NamedMax ? $" and {names.Count - NamedMax} more" : "");
        var suggestion = NearestName.Of(missingName, names) is { } nearest ? prefix + nearest : "";
        var others = names.Count > 0 ? $"; they have {available}" : "";
        return new Wording($"No worker of the pool '{need.Pool}' has the task '{missingName}'{others}.", suggestion);
    }

    /// <summary>Returns a message that says that the required MCP server isn't among <paramref name="pools"/>.</summary>
    public static string UnknownServer(TaskNeed need, IEnumerable<string> pools) => NoSuchServer(need, pools).ToString();

    /// <summary>Returns the same message as <c>UnknownServer</c>, with the suggested name as a separate value.</summary>
    public static Wording NoSuchServer(TaskNeed need, IEnumerable<string> pools)
    {
        var servers = pools.Where(WorkerTool.IsMcp).Select(ServerOf).Order(StringComparer.Ordinal).ToList();
        var available = servers.Count == 0 ? ": start one with --mcp-servers" : $"; they have {string.Join(", ", servers.Take(NamedMax))}";
        return $"No reachable node has the MCP server '{ServerOf(need.Pool)}'{available}." + Wording.Near(ServerOf(need.Pool), servers);
    }

    private static string ServerOf(string pool) => pool[WorkerTool.McpPrefix.Length..];

    private static string DescribeMissingCapability(TaskNeed need, List<WorkerGroup> groups)
    {
        var offered = groups.SelectMany(static group => group.Capabilities).Distinct().ToList();
        return need.CapabilityList().Except(offered).FirstOrDefault() is { } missing
            ? $"No worker of {need.Tool} has the capability '{missing}'.{NearestName.Suggest(missing, offered)}"
            : $"No worker of {need.Tool} has all of these capabilities: {string.Join(", ", need.CapabilityList())}.";
    }
}
