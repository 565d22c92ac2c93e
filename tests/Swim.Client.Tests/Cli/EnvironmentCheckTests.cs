using Swim.Cli;
using Swim.Client.Security;
using Xunit;

namespace Swim.Client.Tests.Cli;

/// <summary>A setting that is misnamed or quoted is rejected, instead of being ignored or used with its quotes.</summary>
public sealed class EnvironmentCheckTests
{
    // A value that stops a node before it starts, whether or not the check finds anything.
    private static readonly string[] Node = ["node", "--slots", "none"];

    [Theory]
    [InlineData("\uFEFFSWIM_TLS", @"\uFEFFSWIM_TLS")]
    [InlineData("\uFFFD\uFFFDSWIM_TLS", @"\uFFFD\uFFFDSWIM_TLS")]
    [InlineData("export SWIM_TLS", null), InlineData("swim_tls", null), InlineData("SWIM_TLS ", null), InlineData("\"SWIM_TLS", null)]
    public async Task A_damaged_name_fails_every_command(string name, string? shown)
    {
        foreach (var args in (string[][])[Node, ["completion", "bash"]])
        {
            var run = await RunAsync(args, (name, "on"));
            Assert.Equal((2, ""), (run.ExitCode, run.Out));
            Assert.Contains($"'{shown ?? name}' would be ignored. Name it exactly SWIM_TLS", run.Error, StringComparison.Ordinal);
        }

        Assert.Equal(0, (await RunAsync(["node", "--help"], (name, "on"))).ExitCode);
    }

    [Theory]
    [InlineData("SWIM_TSL", "SWIM_TLS"), InlineData("SWIM_KEY_FILE", "SWIM_KEYS_FILE"), InlineData("SWIM_RPC_PORT", "SWIM_GRPC_PORT")]
    public async Task A_typo_fails_only_a_node(string name, string meant)
    {
        Assert.Contains($"Name it exactly {meant},", (await RunAsync(Node, (name, "1"))).Error, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync(["completion", "bash"], (name, "1"))).ExitCode);
    }

    [Fact]
    public async Task Names_of_Kubernetes_and_scripts_are_allowed()
    {
        var run = await RunAsync(
            Node, ("SWIM_PORT", "tcp://10.96.0.7:7400"), ("SWIM_RPC_PORT", "tcp://10.96.0.7:7400"), ("SWIM_SERVICE_HOST", "10.96.0.7"),
            ("SWIM_HOME", "'a'"), ("MY_SWIM_TLS", "on"), ("SWIM__NODE__TLS", "on"), ("swim_zone", "a"), ("SWIM_ZONE", "b"));

        Assert.Equal("swim node: --slots 'none' is not a whole number: use digits only.", run.Error.TrimEnd());
    }

    [Theory]
    [InlineData("SWIM_DATA", " './secret'"), InlineData("SWIM_CLUSTER", "\"secret\" # ours"), InlineData("SWIM_ZONE", "„secret“")]
    [InlineData("SWIM_KEYS", "\"secret\""), InlineData("SWIM_SERVER", "\"\"")]
    public async Task A_quoted_variable_is_rejected_without_showing_it(string name, string value)
    {
        var run = await RunAsync(Node, (name, value));

        Assert.StartsWith($"swim: {name} starts with a quotation mark", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--zone", "node --slots none --zone='a'")]
    [InlineData("--server", "status --server '127.0.0.1:1'")]
    [InlineData("--cluster", "restore none.backup --data none --cluster 'shop'")]
    public async Task A_quoted_flag_is_rejected(string flag, string line) =>
        Assert.Contains($"{flag} starts with a quotation mark", (await RunAsync(line.Split(' '))).Error, StringComparison.Ordinal);

    [Theory]
    [InlineData("\"swimu_A\"", "starts with a quotation mark")]
    [InlineData("\uFEFFswimu_A", "contains U+FEFF")]
    [InlineData("s\0w\0", "contains U+0000")]
    public void A_token_with_foreign_characters_is_rejected_with_the_cause(string text, string cause) =>
        Assert.Contains(cause, ClusterToken.FindError(ClusterToken.Clean(text), ClusterToken.UserPrefix), StringComparison.Ordinal);

    private static async Task<CliRun> RunAsync(string[] args, params (string Name, string Value)[] variables)
    {
        await using var output = new StringWriter();
        await using var error = new StringWriter();
        var environment = variables.ToDictionary();
        var terminal = new Terminal(static () => Stream.Null, output, error, environment.GetValueOrDefault)
        {
            VariableNames = environment.Keys,
        };
        return new CliRun(await CommandLine.RunAsync(args, terminal, default), output.ToString(), error.ToString());
    }
}
