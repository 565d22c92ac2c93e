namespace Swim.Conformance.Tests;

public sealed class MessageBatchTests(ITestOutputHelper output) : ConformanceCases(output)
{
    private const int Attempts = 3;

    [Theory, CSharp, TypeScript, Python, Covers("Batch messages")]
    public async Task Each_assignment_of_a_batch_runs_and_reports_its_own_output(Language language)
    {
        var session = await StartWorkerAsync(language);
        var stream = session.Stream;
        Assert.True(stream.Hello.AcceptsBatches);
        stream.SupportsOutputs = true;
        await stream.RoundTripAsync();
        var assignments = Enumerable.Range(0, Attempts).Select(static number => new NodeMessage
        {
            Token = $"token-{number}",
            Assignment = Session.AssignmentOf("test:echo", new { value = number }),
        });

        stream.Send(new NodeMessage { Batch = new() { Messages = { assignments } } });

        for (var number = 0; number < Attempts; number++)
        {
            var token = $"token-{number}";
            var message = await stream.Received.WaitAsync($"the output of {token}", message => OutputOf(token, message) is not null);
            Assert.Equal($"{number}", OutputOf(token, message));
        }
    }

    private static string? OutputOf(string token, WorkerMessage message) => message.Token == token && message.HasOutputJson
        ? message.OutputJson
        : message.Outputs?.Outputs.SingleOrDefault(one => one.Token == token)?.OutputJson;
}
