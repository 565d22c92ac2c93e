using ModelContextProtocol;
using ModelContextProtocol.Server;

namespace Recipes;

/// <summary>The agent's MCP server. The node starts it as mcp.json says, and talks to it on standard input and output.</summary>
internal sealed class OrderServer
{
    private const int OnlyOrder = 7;

    private string _state = "lost in the mail";

    public static async Task RunAsync()
    {
        var orders = new OrderServer();
        var options = new McpServerOptions
        {
            ToolCollection =
            [
                McpServerTool.Create(orders.Find, new() { Name = "find", Description = "Tells the state of an order." }),
                McpServerTool.Create(orders.Refund, new() { Name = "refund", Description = "Pays an order back." }),
            ],
        };
        await using var server = McpServer.Create(new StdioServerTransport("orders"), options);
        await server.RunAsync();
    }

    private string Find(int order) =>
        order == OnlyOrder ? $"Order {order} is {_state}." : throw new McpException("There is no such order.");

    private string Refund(int order)
    {
        if (order == OnlyOrder) _state = "refunded";
        return Find(order);
    }
}
