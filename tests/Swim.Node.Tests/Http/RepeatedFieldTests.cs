using Xunit;

namespace Swim.Node.Tests.Http;

/// <summary>A request may give a field in two places, as long as they agree.</summary>
public sealed class RepeatedFieldTests(LiveNode node) : IClassFixture<LiveNode>
{
    private const string Yaml = "tasks: [{ id: a, wait_for: { event: go } }]";
    private const string Json = """{ "tasks": [{ "id": "a", "wait_for": { "event": "go" } }] }""";
    private const string Message = $$"""{ "document": "{{Yaml}}", "wait_ms": 1 }""";

    [Theory]
    [InlineData("workflows?format=yaml4", Yaml, 201)]
    [InlineData("workflows?format=json4", Json, 201)]
    [InlineData("validate?format=yaml4", Yaml, 200)]
    [InlineData("schedules/a?cron=@never&format=yaml4", Yaml, 200)]
    [InlineData("workflows?format=json4", Yaml, 400)]
    [InlineData("workflows?format=yamlish", Yaml, 400)]
    [InlineData("workflows?wait_ms=1", Message, 201)]
    [InlineData("workflows?wait_ms=2", Message, 400)]
    [InlineData("schedules/b?cron=@never&name=c", Yaml, 400)]
    public async Task Only_a_contradiction_is_rejected(string path, string body, int status)
    {
        using var response = await node.PostAsync($"/v1/{path}", body, body == Yaml ? "application/yaml" : "application/json");
        Assert.Equal(status, (int)response.StatusCode);
    }
}
