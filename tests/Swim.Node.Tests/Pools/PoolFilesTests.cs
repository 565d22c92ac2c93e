using System.Text;
using Swim.Node.Configuration;
using Xunit;

namespace Swim.Node.Tests.Pools;

public sealed class PoolFilesTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swim-files-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_file_from_Windows_is_read_and_its_paths_start_at_its_folder()
    {
        var text = "pools:\r\n  a:\r\n    command: [run, 3.10]\r\n    cwd: bin\r\n    min: 2\r\n    env: { ON: true }\r\n";

        var pool = Assert.Single(new PoolFiles(new NodeOptions { PoolsFile = Write(text, Encoding.Unicode) }).Pools);

        Assert.Equal(["run", "3.10"], pool.Program.Argv);
        Assert.Equal((2, 2, "true"), (pool.Min, pool.Max, pool.Program.Variables["ON"]));
        Assert.Equal(Path.Combine(_folder.FullName, "bin"), pool.Program.Folder);
    }

    [Theory]
    [InlineData("# pools:\n", "It is empty")]
    [InlineData("pool: {}", "Did you mean 'pools'?")]
    [InlineData("pools: [a]", "'pools' must be an object")]
    [InlineData("pools: { a: {} }", "'command' is missing")]
    [InlineData("pools: { a b: { command: x } }", "'a b' cannot be a name")]
    [InlineData("pools: { a: { command: x, min: 0 } }", "'min' must be a whole number from 1")]
    [InlineData("pools: { a: { command: x, min: 3, max: 2 } }", "line 1, column 40 ($.pools.a.max): 'max' must be a whole number from 3")]
    [InlineData("pools: { a: { command: x, idle_timeout: 60 } }", "with its unit")]
    [InlineData("pools: { a: { command: x, env: [A=1] } }", "NAME: VALUE")]
    [InlineData("pools: { a: { command: [[x]] } }", "must be a string")]
    [InlineData("{ \"pools\": ", "line 1")]
    public void A_wrong_pool_is_named(string text, string fault) =>
        Assert.Contains(fault, Assert.Single(new NodeOptions { PoolsFile = Write(text) }.Validate()));

    [Theory]
    [InlineData("mcpServers")]
    [InlineData("servers")]
    public void The_file_of_another_client_is_read(string section)
    {
        var file = Write($$"""
            { "theme": "dark", "{{section}}": {
                "a": { "type": "stdio", "command": "x", "args": ["${env:PATH}", "${NOT_SET_HERE:-b}"], "autoApprove": [] },
                "b": { "serverUrl": "http://127.0.0.1/mcp", "headers": { "X-Key": "k\n" }, "includeTools": ["read"] },
                "not used": { "command": "${NOT_SET_HERE}", "disabled": true } } }
            """);

        var servers = new PoolFiles(new NodeOptions { McpServersFile = file }).Servers;

        Assert.Equal(["mcp/a", "mcp/b"], servers.Select(static server => server.Pool));
        Assert.Equal(["x", Environment.GetEnvironmentVariable("PATH")!, "b"], servers[0].Program!.Argv);
        Assert.Equal(("k", true, false), (servers[1].Headers["X-Key"], servers[1].Allows("read"), servers[1].Allows("write")));
    }

    [Theory]
    [InlineData("a: { command: x }", "has no 'mcpServers'")]
    [InlineData("mcpServers: { a: { comand: x } }", "either 'command' or 'url'")]
    [InlineData("mcpServers: { a: { url: 'localhost:80/secret' } }", "starts with http://")]
    [InlineData("mcpServers: { a: { url: 'http://localhost', headers: { A: \"secret\\nB: c\" } } }", "The header 'A'")]
    [InlineData("mcpServers: { a: { command: 'secret${NOT_SET_HERE}' } }", "'NOT_SET_HERE' is not set")]
    public void A_wrong_server_is_named_without_its_values(string text, string fault)
    {
        var message = Assert.Single(new NodeOptions { McpServersFile = Write(text) }.Validate());

        Assert.Contains(fault, message);
        Assert.DoesNotContain("secret", message);
    }

    [Fact]
    public void A_folder_is_no_file() =>
        Assert.Contains("is not a file", Assert.Single(new NodeOptions { PoolsFile = _folder.FullName }.Validate()));

    private string Write(string text, Encoding? encoding = null)
    {
        var path = Path.Combine(_folder.FullName, "settings");
        File.WriteAllText(path, text, encoding ?? Encoding.UTF8);
        return path;
    }
}
