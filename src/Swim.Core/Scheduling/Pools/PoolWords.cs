using Swim.Core.Workflows;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Pools;

/// <summary>Says what is missing for a task that no worker can run.</summary>
public static class PoolWords
{
    private const int NamedMax = 16;

    /// <summary>One or two sentences; null where some of <paramref name="groups"/> take such tasks.</summary>
    public static string? Missing(TaskNeed need, IEnumerable<WorkerGroup> groups)
    {
        if (groups.Any(group => group.Slots > 0 && group.Meets(need))) return null;
        var present = groups.Where(static group => group.Workers > 0).ToList();
        var ofPool = present.FindAll(group => group.Pool == need.Pool);
        if (ofPool.Count == 0 && WorkerTool.IsMcp(need.Pool))
            return $"The MCP server '{ServerOf(need.Pool)}' is not connected. It may be starting; see the log of its node.";
        if (ofPool.Count == 0)
        {
            var meant = NearestName.Suggest(need.Pool, present.Select(static group => group.Pool).Distinct());
            return $"No worker serves the pool '{need.Pool}'.{(meant.Length > 0 ? meant : ToolCatalog.Suggest(need.Tool))}";
        }

        var ofTool = ofPool.FindAll(group => group.Has(need.Tool));
        if (ofTool.Count == 0) return Unknown(need, ofPool.SelectMany(static group => group.Tools));
        return ofTool.Exists(group => group.Meets(need))
            ? $"All workers of {need.Tool} are stopping or do not answer."
            : Lacking(need, ofTool);
    }

    /// <summary>That a pool has <paramref name="tools"/>, and not the one that is needed.</summary>
    public static string Unknown(TaskNeed need, IEnumerable<string> tools) => NoSuchTool(need, tools).ToString();

    /// <summary>The same, with what was probably meant.</summary>
    public static Wording NoSuchTool(TaskNeed need, IEnumerable<string> tools)
    {
        var prefix = need.Pool + ":";
        var names = tools.Select(tool => tool.Split(':')[^1]).Distinct().Order(StringComparer.Ordinal).ToList();
        var wrong = need.Tool[prefix.Length..];
        var known = string.Join(", ", names.Take(NamedMax)) + (names.Count > NamedMax ? $" and {names.Count - NamedMax} more" : "");
        var meant = NearestName.Of(wrong, names) is { } nearest ? prefix + nearest : "";
        return new Wording($"No worker of the pool '{need.Pool}' has the task '{wrong}'; they have {known}.", meant);
    }

    /// <summary>That an MCP server is needed which is none of <paramref name="pools"/>.</summary>
    public static string UnknownServer(TaskNeed need, IEnumerable<string> pools) => NoSuchServer(need, pools).ToString();

    /// <summary>The same, with what was probably meant.</summary>
    public static Wording NoSuchServer(TaskNeed need, IEnumerable<string> pools)
    {
        var servers = pools.Where(WorkerTool.IsMcp).Select(ServerOf).Order(StringComparer.Ordinal).ToList();
        var known = servers.Count == 0 ? ": start one with --mcp-servers" : $"; they have {string.Join(", ", servers.Take(NamedMax))}";
        return $"No reachable node has the MCP server '{ServerOf(need.Pool)}'{known}." + Wording.Near(ServerOf(need.Pool), servers);
    }

    private static string ServerOf(string pool) => pool[WorkerTool.McpPrefix.Length..];

    private static string Lacking(TaskNeed need, List<WorkerGroup> groups)
    {
        var offered = groups.SelectMany(static group => group.Capabilities).Distinct().ToList();
        return need.CapabilityList().Except(offered).FirstOrDefault() is { } lacking
            ? $"No worker of {need.Tool} has the capability '{lacking}'.{NearestName.Suggest(lacking, offered)}"
            : $"No worker of {need.Tool} has all of these capabilities: {string.Join(", ", need.CapabilityList())}.";
    }
}
