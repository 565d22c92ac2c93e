using System.Linq.Expressions;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Handlers.Lookup;

namespace Swim.Application.Tests.Jobs;

/// <summary>A client writes the document of a job once. What it sends must not depend on whether it has.</summary>
public sealed class JobTemplateTests
{
    public interface IOpen
    {
        [SwimTask("open:take")]
        void Take(Dictionary<string, int> values);
    }

    [Fact]
    public void A_kept_document_equals_a_new_one()
    {
        using var client = new SwimClient();
        var second = TimeSpan.FromSeconds(1);
        JobOptions[] allOptions =
        [
            new(), new() { Attempts = 2 }, new() { Backoff = second }, new() { MaxBackoff = second }, new() { Timeout = second },
            new() { Priority = SwimPriority.High }, new() { Delay = second }, new() { At = Clusters.Start },
            new() { ConcurrencyKey = "a" }, new() { ConcurrencyKey = "b" }, new() { ConcurrencyKey = "7" },
        ];
        string[][] allNames = [[], [""], ["a"], ["a", "b"], ["a,b"], ["b", "a"], ["swim-value"], ["swim-due"], ["swim-key"]];
        var random = new Random(1);

        for (var round = 0; round < 1_000; round++)
        {
            var options = allOptions[random.Next(allOptions.Length)];
            var values = allNames[random.Next(allNames.Length)].ToDictionary(static name => name, _ => round);
            Expression<Action<IOpen>> call = open => open.Take(values);

            Assert.Equal(Write(HandlerLookup.CreateEmpty(NullLogger.Instance)), Write(client.Handlers));

            V1.SubmitWorkflowRequest Write(HandlerLookup handlers) =>
                JobDocument.Write(JobCall.Read(call), options, client.Json.ForHandlers, handlers).Request;
        }
    }

    [Theory]
    [InlineData("42")]
    [InlineData("swim-key")]
    [InlineData("a\"b\\c <é😀>\n")]
    public async Task A_concurrency_key_is_stored_as_it_was_given(string key)
    {
        await using var cluster = Clusters.Mailing(out _);

        var job = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(7), new() { ConcurrencyKey = key });
        await job.ResultAsync();

        var stored = await cluster.Client.Caller.CallAsync(
            (to, call) => new V1.Workflows.WorkflowsClient(to).GetInputAsync(new() { WorkflowId = job.Id }, call), default, default);
        Assert.Equal(key, (string?)JsonNode.Parse(stored.DocumentJson)!["tasks"]![0]!["concurrency"]![0]!["key"]);
    }
}
