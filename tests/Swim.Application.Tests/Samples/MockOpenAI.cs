using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Recipes;

namespace Swim.Application.Tests.Samples;

/// <summary>
/// A chat completions server on loopback, together with a folder for the agent's database. Like the real service, it rejects a
/// conversation in which tool calls and results don't match. It derives the turn from the conversation, so a lost message shows.
/// </summary>
internal sealed class MockOpenAI(Func<int, (string Name, string Arguments)[]> callsOfTurn) : IAsyncDisposable
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("swim-agent-");
    private WebApplication _web = null!;
    private int _requestCount;

    /// <summary>Responses that replace the replies to the next requests.</summary>
    public ConcurrentQueue<Action<HttpResponse>> Failures { get; } = new();

    /// <summary>A message and a finish reason that replace the model's final answer.</summary>
    public (object Message, string FinishReason)? Answer { get; set; }

    public int RequestCount => _requestCount;

    public JsonNode LastRequest { get; private set; } = null!;

    public IEnumerable<JsonNode> LastMessages => LastRequest["messages"]!.AsArray().OfType<JsonNode>();

    public string DatabaseFile => Path.Combine(_data.FullName, "agent.db");

    /// <summary>Starts a model that makes one call in each turn, and then answers with the results that it can see.</summary>
    public static Task<MockOpenAI> StartAsync(params (string Name, string Arguments)[] calls) =>
        StartAsync(turn => turn < calls.Length ? [calls[turn]] : []);

    public static async Task<MockOpenAI> StartAsync(Func<int, (string Name, string Arguments)[]> callsOfTurn)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRoutingCore();
        var mock = new MockOpenAI(callsOfTurn) { _web = builder.Build() };
        mock._web.MapPost("/v1/chat/completions", mock.CompleteAsync);
        await mock._web.StartAsync();
        return mock;
    }

    /// <summary>Registers the agent with the real OpenAI client, which calls this server.</summary>
    public void AddAgent(SwimBuilder swim) => AgentRecipe.AddAgent(swim).Services.AddSingleton(new DataFolder(_data.FullName))
        .AddSingleton(_ => OpenAIChat.Create("test-key", "test-model", new Uri($"{_web.Urls.Single()}/v1")));

    public async ValueTask DisposeAsync()
    {
        await _web.DisposeAsync();
        _data.Delete(recursive: true);
    }

    private static bool AreCallsAnswered(IEnumerable<JsonNode> messages)
    {
        HashSet<string> unanswered = [];
        foreach (var message in messages)
        {
            if (message["tool_call_id"] is { } id ? !unanswered.Remove($"{id}") : unanswered.Count > 0) return false;
            unanswered.UnionWith(message["tool_calls"]?.AsArray().Select(static call => $"{call!["id"]}") ?? []);
        }

        return unanswered.Count == 0;
    }

    private async Task CompleteAsync(HttpContext http)
    {
        Interlocked.Increment(ref _requestCount);
        LastRequest = (await JsonNode.ParseAsync(http.Request.Body))!;
        if (Failures.TryDequeue(out var fail)) fail(http.Response);
        else if (http.Request.Headers.Authorization != "Bearer test-key") http.Response.StatusCode = 401;
        else if (!AreCallsAnswered(LastMessages)) http.Response.StatusCode = 400;
        await http.Response.WriteAsJsonAsync(
            http.Response.StatusCode == 200 ? Complete() : new { error = new { type = "mock_error", message = "The request failed." } });
    }

    // A call's ID has the form call_TURN_INDEX.
    private object Complete()
    {
        var results = LastMessages.Where(static message => $"{message["role"]}" == "tool").ToList();
        var turn = results is [.., var last] ? int.Parse($"{last["tool_call_id"]}".Split('_')[1], provider: null) + 1 : 0;
        var calls = callsOfTurn(turn).Select((call, index) =>
            new { id = $"call_{turn}_{index}", type = "function", function = new { name = call.Name, arguments = call.Arguments } })
            .ToList();
        var content = results.Count == 0 ? "Hello." : string.Join(' ', results.Select(static one => $"{one["content"]}".Split('\n')[0]));
        var (message, reason) = calls.Count > 0
            ? (new { role = "assistant", tool_calls = calls }, "tool_calls")
            : Answer ?? (new { role = "assistant", content }, "stop");
        var choice = new { index = 0, message, finish_reason = reason };
        return new { id = $"chat_{turn}", @object = "chat.completion", created = 1, model = "test-model", choices = new[] { choice } };
    }
}
