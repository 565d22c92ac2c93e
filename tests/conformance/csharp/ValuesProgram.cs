using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Jobs;

namespace Swim.Conformance;

/// <summary>Runs the values mode.</summary>
internal static class ValuesProgram
{
    private static readonly JobOptions Once = new() { Attempts = 1 };

    public static async Task RunAsync(string[] servers)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddConsole(static console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.Services.AddSwimWorker(servers).AddTasks<ValueHandlers>();
        using var host = builder.Build();
        await host.StartAsync();
        var client = host.Services.GetRequiredService<SwimClient>();
        while (Console.ReadLine() is { } line)
        {
            var command = JsonNode.Parse(line)!;
            var replies = command["names"]!.AsArray().Select(name => ReplyAsync(client, (string)command["to"]!, (string)name!));
            Console.WriteLine(new JsonArray(await Task.WhenAll(replies)).ToJsonString());
        }

        await host.StopAsync();
    }

    private static Task<JsonNode> ReplyAsync(SwimClient client, string pool, string name)
    {
        var sample = Values.SampleOf(name);
        return pool switch
        {
            "csharp" => CallAsync<ValueHandlers>(client, h => h.Take(sample), h => h.Give(name)),
            "typescript" => CallAsync<ITypeScriptValues>(client, h => h.Take(sample), h => h.Give(name)),
            "python" => CallAsync<IPythonValues>(client, h => h.Take(sample), h => h.Give(name)),
            _ => CallAsync<IPydanticValues>(client, h => h.Take(sample), h => h.Give(name)),
        };
    }

    private static async Task<JsonNode> CallAsync<T>(
        SwimClient client, Expression<Func<T, string>> take, Expression<Func<T, Values>> give) =>
        new JsonObject
        {
            ["argument"] = await OutcomeOfAsync(client, take, static verdict => verdict),
            ["result"] = await OutcomeOfAsync(client, give, static values => values.CompareWithSample()),
        };

    private static async Task<string?> OutcomeOfAsync<T, TResult>(
        SwimClient client, Expression<Func<T, TResult>> call, Func<TResult, string> compare)
    {
        try
        {
            return compare(await (await client.EnqueueAsync(call, Once)).ResultAsync());
        }
        catch (ArgumentException)
        {
            return "NOT_SENT";
        }
        catch (WorkflowFailedException failed)
        {
            return failed.Error?.Code;
        }
        catch (JsonException unreadable)
        {
            return unreadable.Message;
        }
    }
}
